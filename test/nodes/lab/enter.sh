#!/usr/bin/env bash
# usage: enter.sh CACHE STATE COMMAND...
# Starts the lab in namespaces whose root is an unprivileged user, runs the command there, and ends the lab.
# Inside, the checkout is /mnt/src, CACHE is /mnt/cache and STATE is /mnt/state. Only STATE is writable.
set -euo pipefail

[[ ${LAB_PRIVATE_MOUNTS:-} ]] || LAB_PRIVATE_MOUNTS=true exec unshare --mount "$0" "$@"

top=$(cd "$(dirname "${BASH_SOURCE[0]}")/../../.." && pwd -P)
# Mapping to the real root would hand the lab the host's files and cgroups.
first_id=1900000000 ids=131072
chown $first_id:$first_id "$2"

# The sources stay open, because they may be under /mnt.
exec 3<"$top" 4<"$1" 5<"$2"
mount -t tmpfs -o mode=755 tmpfs /mnt
mkdir /mnt/{src,cache,state}
mount --no-canonicalize --bind -o ro /proc/self/fd/3 /mnt/src
mount --no-canonicalize --bind -o ro /proc/self/fd/4 /mnt/cache
mount --no-canonicalize --bind /proc/self/fd/5 /mnt/state
exec 3<&- 4<&- 5<&-

coproc unshare --user sh -c 'echo $$; read -r _'
read -r holder <&"${COPROC[0]}"
echo "0 $first_id $ids" >"/proc/$holder/uid_map"
echo "0 $first_id $ids" >"/proc/$holder/gid_map"

# The caller's environment, with its proxies and kubeconfig, stays outside.
mapfile -t settings < <(env | grep '^SHIKIRI_NODES_')
cd /mnt/state
nsenter --target "$holder" --user env -i "${settings[@]}" LC_ALL=C.UTF-8 HOME=/mnt/state KUBECONFIG=/mnt/state/admin.conf \
	PATH=/mnt/state/bin:/mnt/cache/conda/bin:/mnt/cache/bin:/mnt/cache/deb/usr/bin:/usr/sbin:/usr/bin:/sbin:/bin \
	unshare --net --mount --pid --ipc --uts --cgroup --fork --kill-child --mount-proc \
	/mnt/src/test/nodes/lab/control.sh "${@:3}"
