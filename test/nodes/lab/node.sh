#!/usr/bin/env bash
# usage: node.sh NAME NUMBER
# Process 1 of a node: containerd, kube-proxy, kubelet and a stand-in for Node Feature Discovery.
set -euo pipefail
[[ $$ == 1 && $(awk '{print $2}' /proc/self/uid_map) != 0 ]] || { echo "run this through enter.sh" >&2 && exit 1; }

node=$1 number=$2 config=/mnt/src/test/nodes/lab

start_network() {
	ip link set lo up
	ip addr add "10.77.0.$number/24" dev eth0
	ip link set eth0 up
	ip route add default via 10.77.0.1
	for peer in {2..9}; do ((peer == number)) || ip route add "10.244.$peer.0/24" via "10.77.0.$peer"; done
	sysctl -qw net.ipv4.ip_forward=1
}

mount_private_directories() {
	mkdir -p lib/kubelet etc/cni/net.d etc.work mock
	: >etc/resolv.conf
	echo "127.0.0.1 localhost" >etc/hosts
	printf '%032x\n' "$number" >etc/machine-id
	echo "$number" >mock/id
	cat >etc/cni/net.d/lab.conflist <<-JSON
		{"cniVersion": "0.4.0", "name": "lab", "plugins": [{"type": "ptp",
		  "ipam": {"type": "host-local", "subnet": "10.244.$number.0/24", "routes": [{"dst": "0.0.0.0/0"}]}}]}
	JSON
	mount -t overlay overlay -o "lowerdir=/etc,upperdir=$PWD/etc,workdir=$PWD/etc.work,userxattr" /etc
	mount -t tmpfs tmpfs /run
	mkdir -p /run/nvidia/mps/shm /run/mock
	mount --bind mock /run/mock
	mount --bind lib /var/lib
	mount --bind "../log/$node" /var/log
	# Small, so that a test can cause disk pressure.
	mount -t tmpfs -o size=64m tmpfs /var/lib/kubelet
}

mount_devices() {
	mkdir -p dev/{pts,shm}
	for device in null zero full random urandom tty; do touch dev/$device && mount --bind /dev/$device dev/$device; done
	mount -t devpts -o newinstance,ptmxmode=0666 devpts dev/pts
	ln -s pts/ptmx /proc/self/fd dev
	mount --rbind dev /dev
}

# Read-only, and every controller: kubelet's cAdvisor exits if one is missing.
mount_cgroups() {
	local controller
	mount -t sysfs -o ro sysfs /sys
	mount -t tmpfs tmpfs /sys/fs/cgroup
	grep -qE '[:,]cpu[:,]' /proc/self/cgroup || { mount -t cgroup2 -o ro cgroup2 /sys/fs/cgroup && return; }
	cut -d: -f2 /proc/self/cgroup | grep -E '^[^=]+$' | while read -r controller; do
		mkdir "/sys/fs/cgroup/$controller"
		mount -t cgroup -o "ro,$controller" cgroup "/sys/fs/cgroup/$controller"
	done
}

import_images() {
	import() { ctr -n k8s.io images import --base-name "$1" "${2:-/mnt/cache/oci/$1.tar}"; }
	timeout 300 sh -c 'until ctr version >/dev/null 2>&1; do sleep 0.5; done'
	import lab.invalid/shell
	if [[ $node == gpu-* ]]; then
		import lab.invalid/cuda
		import nvcr.io/nvidia/k8s-device-plugin
		ctr -n k8s.io images tag lab.invalid/shell:{1,2}
	else
		import registry.k8s.io/kube-scheduler
		import lab.invalid/shikiri /mnt/state/shikiri.tar
		import lab.invalid/shikiri-released /mnt/cache/released/shikiri.tar
	fi
}

# kubelet restarts when it exits, as under systemd, unless the file hold-kubelet exists.
supervise_kubelet() {
	local flags=()
	[[ $node != gpu-* ]] || flags=(--node-labels nvidia.com/gpu.present=true --register-with-taints nvidia.com/gpu=present:NoSchedule)
	while sleep 0.5; do
		[[ ! -e hold-kubelet ]] || continue
		kubelet --config $config/kubelet.yaml --kubeconfig "../$node.conf" --node-ip "10.77.0.$number" -v 2 "${flags[@]}" \
			&>>/var/log/kubelet || true
	done
}

# Copies GPU Feature Discovery's file to the node's labels, unless the file hold-labels exists.
# The file labels has what was last copied.
publish_labels() {
	local features=/etc/kubernetes/node-feature-discovery/features.d/gfd changes
	: >labels
	while sleep 0.5; do
		[[ -s $features && ! -e hold-labels && $(<$features) != "$(<labels)" ]] || continue
		cp $features labels.new || continue
		mapfile -t changes < <(cat labels.new && cut -d= -f1 labels | grep -vxFf <(cut -d= -f1 labels.new) | sed 's/$/-/')
		if kubectl label --overwrite node "$node" "${changes[@]}"; then mv labels.new labels; fi
	done
}

cd "$node"
hostname "$node"
start_network
mount_private_directories
mount_devices
mount_cgroups
mount --make-rshared /
containerd --config $config/containerd.toml &>/var/log/containerd &
import_images
kube-proxy --config $config/kube-proxy.yaml &>/var/log/kube-proxy &
[[ $node != gpu-* ]] || publish_labels &
supervise_kubelet
