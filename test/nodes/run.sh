#!/usr/bin/env bash
# usage: test/nodes/run.sh [PYTEST-ARGUMENT...]
# Runs the tests in a new lab, with the programs from the meson directory SHIKIRI_BUILD. See README.md.
set -euo pipefail
export LC_ALL=C.UTF-8
umask 022

here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd -P)
top=${here%/test/nodes}
build=$(realpath -m "${SHIKIRI_BUILD:-$top/build-release}")
cache=${XDG_CACHE_HOME:-$HOME/.cache}/shikiri/nodes
state=$top/build-nodes

missing_prerequisites() {
	local program
	((EUID == 0)) || echo "root, to map the lab's user IDs"
	[[ $(uname -m) == x86_64 ]] || echo "an x86-64 machine"
	unshare --user true 2>/dev/null || echo "user namespaces"
	for program in apt-get gcc git go ip iptables micromamba nsenter openssl psql sysctl umoci; do
		PATH=$PATH:/usr/sbin command -v $program >/dev/null || echo "the program $program"
	done
	for program in shikirid shikirictl; do
		[[ -x $build/cmd/$program/$program ]] || echo "$program in $build (set SHIKIRI_BUILD)"
	done
}

# Prints the totals from pytest's report. A run that fails outside the tests counts as one failure.
finish() {
	local status=$? total=0 failed=0 report=$state/log/junit.xml
	if [[ ${started:-} && -f $report ]]; then
		total=$(grep -o '<testcase ' "$report" | wc -l) || true
		failed=$(grep -oE '<(failure|error) ' "$report" | wc -l) || true
	fi
	[[ -z ${started:-} ]] || find "$state" -mindepth 1 -maxdepth 1 ! -name log -exec rm -rf {} +
	echo "$((total > failed ? total - failed : 0)) passed, $((status && !failed ? 1 : failed)) failed"
}
trap finish EXIT
trap 'exit 130' INT TERM

missing=$(missing_prerequisites | sed 's/^/the nodes suite needs /')
[[ -z $missing ]] || { echo "$missing" >&2 && exit 69; }

venv=$("$top/deploy/venv.sh" nodes)
PATH=$venv:$PATH
mkdir -p "$cache" "$state"
exec 9<"$top/test/nodes"
flock --nonblock 9 || { echo "the nodes suite is already running in this checkout" >&2 && exit 75; }
flock "$cache" "$here/lab/prepare.sh" "$cache"

rm -rf "$state"
started=true
install -D "$build/cmd/shikirictl/shikirictl" "$state/bin/shikirictl"
"$top/deploy/image/build.sh" "$state/shikiri.tar" --build "$build"
"$here/lab/enter.sh" "$cache" "$state" env PYTHONUSERBASE=/mnt/src/build-venv \
	python3 -B -m pytest -v --tb=short -p no:cacheprovider --junitxml /mnt/state/log/junit.xml "$@"
