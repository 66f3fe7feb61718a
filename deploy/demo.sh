#!/usr/bin/env bash
# Build shikiri, start it on the simulated cluster in deploy/example, schedule ten pods and show the queue.
#
#   deploy/demo.sh           Run the demo, then stop shikirid and clean up
#   deploy/demo.sh --keep    Leave shikirid running afterwards, with simulated dcgm-exporters
#   deploy/demo.sh --large   Leave it running on 60 nodes with 15 tenants and 150 Pending pods instead
#   deploy/demo.sh --site    Leave it running on the guide's reference site instead, on ports 8443 and 8444
#
# Exit status 0 when every decision is as expected. An installed copy builds nothing.
set -euo pipefail

here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
top=$(dirname "$here")
build=${SHIKIRI_BUILD:-$top/build}
example=$here/example
keep=false
large=false
site=false
tenants=$example/tenants.yaml
daemon=
work=

usage() {
	sed -n '2,9s/^# \{0,1\}//p' "${BASH_SOURCE[0]}"
}

fail() {
	echo "demo: $*" >&2
	exit 1
}

cannot_build() {
	echo "demo: $*" >&2
	"$here/suggest-container.sh"
	exit 1
}

note() {
	echo "demo: $*"
}

clean_up() {
	if [ -n "$daemon" ]; then
		kill "$daemon" 2>/dev/null || true
		wait "$daemon" 2>/dev/null || true
	fi
	if [ -n "$work" ]; then
		rm -rf "$work"
	fi
}

# --- build -------------------------------------------------------------------------------------

build_programs() {
	local log=$work/build.log
	if grep -qs -e -std=c17 "$build/build.ninja"; then
		fail "$build was set up for C17; delete it, and run the demo again"
	fi
	if [ ! -f "$build/build.ninja" ]; then
		note "setting up $build (release, without the tests)"
		meson setup "$build" "$top" --buildtype=release -Dtests=false >"$log" 2>&1 ||
			{ tail -n 30 "$log" >&2; cannot_build "meson setup failed"; }
	fi
	note "building; the first time takes about two minutes"
	ninja -C "$build" cmd/shikirid/shikirid cmd/shikirictl/shikirictl >"$log" 2>&1 ||
		{ tail -n 30 "$log" >&2; cannot_build "the build failed"; }
}

# Sets shikirid, shikirictl and shown, the path of this directory in hints.
find_programs() {
	local search packages venv
	if [ -f "$top/meson.build" ]; then
		[ "$(uname)" = Linux ] || cannot_build "shikirid needs Linux"
		cd "$top"
		venv=$(deploy/venv.sh build)
		PATH=$venv:$PATH
		mapfile -t packages < <(grep -v '^#' deploy/packages.txt)
		[ "${CC:-}" != clang-22 ] || packages+=(clang-22)
		if $site; then
			command -v curl >/dev/null || packages+=(curl) # The README's calls need it.
		fi
		deploy/install-packages.sh "${packages[@]}" || fail "packages are missing"
		if $large; then
			deploy/install-packages.sh libfaketime || true # only the history needs it
		fi
		build_programs
		search=$build/cmd/shikirid:$build/cmd/shikirictl shown=deploy
	else # installed in PREFIX/share/shikiri
		search=${top%/*}/sbin:${top%/*}/bin:$PATH shown=$here
	fi
	shikirid=$(PATH=$search command -v shikirid) || fail "cannot find shikirid"
	shikirictl=$(PATH=$search command -v shikirictl) || fail "cannot find shikirictl"
	command -v python3 >/dev/null || fail "the demo needs python3"
}

# --- daemon ------------------------------------------------------------------------------------

# Writes the snapshot, with pods whose ages count from now. Sets tenants.
make_cluster() {
	if $large; then
		note "simulating the large cluster's past"
		python3 -B "$example/large_demo.py" prepare "$shikirid" "$work"
		tenants=$work/tenants.json
	else
		python3 "$example/make_cluster.py" --now >"$work/cluster.json"
	fi
}

start_example() {
	local telemetry=()
	: >"$work/ready"
	if $keep; then
		read -ra telemetry < <(exec nohup python3 "$example/exporters.py" "$work/cluster.json" \
			"$work/ready" </dev/null 2>"$work/exporters.log") || fail "cannot start the simulated exporters"
	fi
	start_daemon --snapshot "$work/cluster.json" --apply "$tenants" \
		--listen 127.0.0.1:0 --admin-listen 127.0.0.1:0 "${telemetry[@]}"
}

start_site() {
	local folder=$example/site hour edits=()
	# The file has a pod for each hour of a fixed morning. Here, their ages count from now.
	for hour in {1..8}; do
		edits+=(-e "s/2026-01-01T0$hour:00:00Z/$(date -u -d "$((9 - hour))0 minutes ago" +%FT%TZ)/")
	done
	sed "${edits[@]}" "$folder/rename-off/pods.yaml" >"$work/pods.yaml"
	start_daemon --snapshot "$folder/nodes.yaml" --snapshot "$folder/rename-off/nodes.yaml" \
		--snapshot "$folder/cluster.yaml" --snapshot "$work/pods.yaml" \
		--apply "$folder/rename-off/tenants.yaml"
}

# Sets daemon, extender and admin.
start_daemon() { # FLAG...
	local line= i
	: >"$work/ready"
	nohup "$shikirid" "$@" --ledger "$work/ledger.db" --log-format json \
		</dev/null >"$work/ready" 2>"$work/shikirid.log" &
	daemon=$!
	for ((i = 0; i < 200; i++)); do
		line=$(head -n 1 "$work/ready")
		case $line in ready\ *) break ;; esac
		kill -0 "$daemon" 2>/dev/null || break
		sleep 0.1
	done
	case $line in
	ready\ extender=*\ admin=*) ;;
	*)
		tail -n 20 "$work/shikirid.log" >&2
		! $site || note "if an earlier simulation uses the ports, find it with 'pidof shikirid' and stop it" >&2
		fail "shikirid did not become ready"
		;;
	esac
	extender=${line#ready extender=}
	extender=${extender%% *}
	admin=${line##* admin=}
	note "shikirid serves the extender at $extender and the admin API at $admin"
}

# --- afterwards --------------------------------------------------------------------------------

leave_running() {
	echo
	echo "shikirid keeps running (ledger and log are in $work). To stop it:"
	printf '  kill %s && rm -rf %q\n' "$daemon" "$work"
	daemon=
	work=
}

say_next() {
	local ctl=${shikirictl#"$top/"}
	echo
	echo "Next, from $PWD:"
	if $site; then
		echo "  $admin/ui/        # the dashboard"
		echo "  $ctl dry-run -n team-b -f $shown/example/site/rename-off/notebook.yaml"
	elif $keep; then
		echo "  $admin/ui/        # the dashboard"
		echo "  export SHIKIRI_SERVER=$admin"
		if $large; then
			echo "  $ctl top"
			echo "  $ctl usage --from \"\$(date -d '30 days ago' -Iseconds)\""
		else
			echo "  $ctl dry-run -f $shown/example/workloads/sweep-job.yaml"
		fi
		echo "  $ctl get waiting -o wide"
		echo "  $ctl describe node gpu-l40s-01"
		echo "  $ctl top pods        # simulated exporters: all GPU activity is invented"
		echo "  $ctl waste           # its first rows take a few seconds"
		echo "  $ctl explain reason TrustBoundary"
	else
		echo "  $ctl dry-run --snapshot $shown/example/cluster.json \\"
		echo "      --apply $shown/example/tenants.yaml -f $shown/example/workloads/sweep-job.yaml"
		echo "  $ctl explain reason TrustBoundary"
		echo "  $shown/demo.sh --site        # start the cluster for the README's curl calls"
		echo "  $shown/demo.sh --keep        # keep shikirid running to explore the dashboard"
		echo "  $shown/demo.sh --large       # the dashboard on 60 nodes"
	fi
}

main() {
	local status=0
	for argument in "$@"; do
		case $argument in
		--keep) keep=true ;;
		--large) keep=true large=true ;;
		--site) site=true ;;
		-h | --help)
			usage
			exit 0
			;;
		*)
			echo "demo: unknown flag $argument (see --help)" >&2
			exit 64
			;;
		esac
	done
	if $site && $large; then
		echo "demo: choose either --site or --large" >&2
		exit 64
	fi
	work=$(mktemp -d "${TMPDIR:-/tmp}/shikiri-demo.XXXXXX")
	trap clean_up EXIT
	trap 'exit 130' INT
	trap 'exit 143' TERM
	find_programs
	if $site; then
		start_site
		say_next
		leave_running
		exit 0
	fi
	make_cluster
	start_example
	if $large; then
		python3 -B "$example/large_demo.py" filter "$extender" "$work"
		"$shikirictl" --server "$admin" top
	else
		timeout 60 python3 "$here/demo.py" --extender "$extender" --admin "$admin" \
			--ctl "$shikirictl" --snapshot "$work/cluster.json" \
			--expected "$example/expected.json" || status=$?
	fi
	if [ "$status" -ne 0 ]; then
		note "the results differ from $shown/example/expected.json" >&2
	fi
	say_next
	if $keep; then
		leave_running
	fi
	exit "$status"
}

main "$@"
