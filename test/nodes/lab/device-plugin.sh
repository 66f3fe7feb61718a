#!/bin/sh
# Starts NVIDIA's device plugin in its container. For MIG it reads a file of the kernel driver,
# and runc refuses volumes under /proc.
set -e
mount -t tmpfs mock /proc/driver
mkdir /proc/driver/nvidia-caps
awk 'BEGIN {
	for (gpu = 0; gpu < 16; gpu++)
		for (gi = 0; gi < 7; gi++) {
			print "gpu" gpu "/gi" gi "/access", ++minor
			for (ci = 0; ci < 7; ci++)
				print "gpu" gpu "/gi" gi "/ci" ci "/access", ++minor
		}
}' >/proc/driver/nvidia-caps/mig-minors
# config-manager finds the process by this name.
PATH=/opt exec nvidia-device-plugin "$@"
