#!/usr/bin/env bash
# Installs what the tests need, builds shikiri and runs the test suites.
set -euo pipefail
export LC_ALL=C.UTF-8

usage() {
	cat <<'TEXT'
usage: test/run.sh [--quick | --ci | --full] [--suite NAME]... [--skip NAME]... [--fuzz-seconds N] [--list]

Without a flag, makes one build and runs the unit, property and scenario tests, the simulator's kept
scenes, and tests of the daemon and the CLI over HTTP.

  --quick           Run only unit, prop-quick, scenario and lint.
  --ci              Also run the simulator's random scenes, the ledger's faults, sanitizers, all API
                    tests, the other libmicrohttpd series, PostgreSQL, a real control plane, the
                    dashboard and the linters.
  --full            Also run random fuzzing, coverage, the long tests, other Kubernetes versions,
                    real kubelets, arm64 and a build for macOS.
                    Reuses each suite that --full has passed for the same sources, unless the
                    variable CI is set. Delete build-logs/passed to start over.
  --suite NAME      Run only this suite. bench and mutation run only when they are named.
  --skip NAME       Skip this suite. "--skip e2e" skips all Kubernetes versions.
  --fuzz-seconds N  Time for each fuzz target. Default: 20
  --list            Print the selected suites and exit.

Prints its progress, one line per suite, the ten slowest tests, each suite's CPU time, the failures, and then
"N passed, N failed, N skipped". Exits with 1 if a test failed.
Known faults of the simulator's scenes count as skipped, and are listed above that line.
Compiler warnings are errors with --quick, --ci and --full, in a plain run that reuses their build,
and if the variable CI is set.
Installs the packages that the selected suites need with apt-get (root or sudo), and with pip into build-venv.
Needs Python 3.15, and GCC 16 or Clang 22 (CC=clang-22). --ci also needs Go 1.27, Node.js 26 and micromamba.
Builds are in build-*, logs in build-logs, and caches in ~/.cache.
TEXT
}

TOP="$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd -P)"
cd "$TOP"
LOGS="$TOP/build-logs"
MODE=plain
SKIP=()
LIST=false
ONLY=()
FUZZ_SECONDS=20
IN_CI=${CI:-} # below, CI is a list of suites

while (($#)); do
	case "$1" in
	--quick | --ci | --full) MODE=${1#--} ;;
	--skip) SKIP+=("${2:?--skip needs a name}") && shift ;;
	--list) LIST=true ;;
	--suite) ONLY+=("${2:?--suite needs a name}") && shift ;;
	--fuzz-seconds) FUZZ_SECONDS="${2:?--fuzz-seconds needs a number}" && shift ;;
	-h | --help) usage && exit 0 ;;
	*) echo "run.sh: unknown argument $1; see --help" >&2 && exit 64 ;;
	esac
	shift
done

# --- what the machine has to have ---------------------------------------------------------------

# This comes before any syntax that the bash of macOS lacks.
if [[ $(uname) != Linux ]]; then
	echo "run.sh: the tests need Linux" >&2
	deploy/suggest-container.sh
	exit 1
fi

is_selected() { # PATTERN...: whether one of them matches a selected suite
	local pattern suite
	for pattern in "$@"; do
		for suite in "${SUITES[@]}"; do
			[[ $suite != $pattern ]] || return 0
		done
	done
	return 1
}

needed_packages() {
	local -a words
	grep -v '^#' deploy/packages.txt
	grep -v '^#' test/packages.txt | while read -ra words; do
		! is_selected "${words[@]:2}" || echo "${words[0]}"
	done
	! is_selected nodes || grep -v '^#' test/nodes/packages.txt
	[[ ${CC:-} != clang-22 ]] || echo clang-22
}

install_packages() {
	local -a packages
	mapfile -t packages < <(needed_packages | sort -u)
	deploy/install-packages.sh "${packages[@]}"
}

require() { # NAME OLDEST WHERE-TO-GET-IT COMMAND...: the command prints the version
	local found
	found=$("${@:4}" 2>/dev/null | grep -oE '[0-9]+(\.[0-9]+)+' | head -n 1) || true
	printf '%s\n' "$2" "$found" | sort -VC && return
	echo "run.sh: these suites need $1 $2 or later, but found ${found:-none}. Install it from $3" >&2
	exit 1
}

prepare_tools() {
	local venv
	venv=$(deploy/venv.sh "${SUITES[@]}")
	export PATH="$venv:$PATH"
	! is_selected 'e2e*' nodes || require Go 1.27 https://go.dev/dl go version
	! is_selected 'api*' coverage linters || require Node.js 26 https://nodejs.org node --version
	install_packages
}

# --- running one thing and telling of it --------------------------------------------------------

# Suites run in several processes. Each appends "PASSED FAILED SKIPPED" to $RUN/$SUITE/counts, and each of
# its commands appends "NAME USER-SECONDS SYSTEM-SECONDS" to $RUN/cpu.
RUN=
SUITE=

seconds_since() {
	local now=${EPOCHREALTIME/./} then=${1/./}
	printf '%d.%d' $(((now - then) / 1000000)) $(((now - then) / 100000 % 10))
}

# NAME LOG COMMAND...: runs the command with its output in the log, from which show_progress reads.
run_logged() {
	local marker="$RUN/running/$1" log=$2 status=0 TIMEFORMAT="$1 %U %S"
	ln -sf "$log" "$marker"
	{ time "${@:3}" >"$log" 2>&1 </dev/null || status=$?; } 2>>"$RUN/cpu"
	rm -f "$marker"
	return "$status"
}

# Prints what is running every 20 s, until its input ends. The counts are ninja's, meson's and pytest's.
show_progress() {
	local marker count line
	while read -rt 20 || (($? > 128)); do
		line=
		for marker in "$RUN"/running/*; do
			[[ -L $marker ]] || continue
			count=$(tail -c 2000 "$marker" 2>/dev/null | grep -aoE '^[[ ]*[0-9]+/[0-9]+|[0-9]+%]$' | tail -n 1 |
				tr -d '[] ') || true
			line+="${line:+,} ${marker##*/}${count:+ $count}"
		done
		printf '[%d:%02d] running:%s\n' $((SECONDS / 60)) $((SECONDS % 60)) "${line:- the next suite}"
	done
}

# Prints the first and the last messages of each Go test that failed, and a panic with its test.
go_reasons() { # LOG
	awk '/^=== (RUN|NAME|CONT) / {name = $3}
		/^ +[a-z0-9_]+\.go:[0-9]+: / {said[name, ++n[name]] = $0}
		/^panic: / {print "    " name ": " $0}
		/^ *--- FAIL: / {for (i = 1; i <= n[$3]; i++) if (i <= 2 || i > n[$3] - 4) print said[$3, i]}' "$1"
}

# The end of the run repeats the names and reasons, because a CI service may keep only the end.
tell_failure() { # NAME LOG
	{
		echo "$1 … FAILED, log: $2"
		grep -hE '^ *(--- FAIL: |FAILED |not ok |\[  FAILED  \] |_+ test_)' "$2" | sort -u | head -n 20 | sed 's/^ */    /' || true
		grep -m 20 '^E  ' "$2" | cut -c -200 | sed 's/^/    /' || true # pytest's reasons
		go_reasons "$2" | head -n 20 | cut -c -200 || true
	} | tee -a "$RUN/$SUITE/failures"
	grep -v '^[[:space:]]*$' "$2" | tail -n "${3:-12}" | sed 's/^/    /' || true
}

# NAME PASSED FAILED SKIPPED STATUS LOG STARTED
tell() {
	local name=$1 passed=$2 failed=$3 skipped=$4 status=$5 log=$6 started=$7 note="" word=tests
	if ((status != 0 && failed == 0)); then
		failed=1
	elif ((passed + failed + skipped == 0)); then
		failed=1
		echo "the suite ran no test" >>"$log"
	fi
	echo "$passed $failed $skipped" >>"$RUN/$SUITE/counts"
	grep '^KNOWN ' "$log" >>"$RUN/$SUITE/known" || true
	((skipped == 0)) || note=", $skipped skipped"
	((passed != 1)) || word=test
	if ((failed)); then
		tell_failure "$name ($failed of $((passed + failed)) tests)" "$log" 30
	else
		echo "$name … ok ($passed $word$note, $(seconds_since "$started") s)"
	fi
	((skipped == 0)) || grep -hE '^skipped: |^SKIPPED |^ *--- SKIP' "$log" | sort -u | sed 's/^/    /' || true
}

tell_known_faults() {
	local -a faults
	mapfile -t faults < <(find "$RUN" -name known -exec cat {} + | sort -V)
	((${#faults[@]})) || return 0
	echo "known faults, which ran and failed, account for ${#faults[@]} of the skipped tests (test/sim/README.md#known-faults):"
	printf '    %s\n' "${faults[@]#KNOWN }"
}

tell_cpu_time() {
	echo "CPU time of each suite and build:"
	awk 'NF == 3 {sum[$1] += $2 + $3} END {for (name in sum) printf "%8.0f s  %s\n", sum[name], name}' "$RUN/cpu" |
		sort -rn | awk -v wall="$SECONDS" -v cores="$(nproc)" '{print; all += $1}
			END {printf "%8d s  in all, of %d s on each of %d cores\n", all, wall, cores}'
}

record_durations() { # NAME LOG
	[[ ! -f $2 ]] || python3 test/durations.py "$2" | sed "s/ / s  $1: /" >"$RUN/$1.durations"
}

# NAME TIMEOUT COMMAND...: counts what the command prints.
run_counted() {
	local name=$1 limit=$(($2 * PATIENCE)) log="$LOGS/$1.log" started=$EPOCHREALTIME status=0
	shift 2
	run_logged "$name" "$log" timeout --kill-after=10 "$limit" "$@" || status=$?
	((status != 124 && status != 137)) || echo "stopped after $limit s" >>"$log"
	local -a counts
	read -r -a counts < <(python3 test/tally.py --text "$log" "$status")
	record_durations "$name" "$log"
	tell "$name" "${counts[@]}" "$status" "$log" "$started"
}

# NAME KIND PREFIX...: builds and runs the meson tests that test/targets.py selects.
run_meson() {
	local name=$1 kind=$2 build="build-$2" limit=$((3600 * PATIENCE)) log="$LOGS/$1.log" status=0
	shift 2
	local -a targets tests
	build "$kind" build.ninja || return 0
	mapfile -t targets < <(python3 test/targets.py files "$build" "$@")
	mapfile -t tests < <(python3 test/targets.py names "$build" "$@")
	build "$kind" "${targets[@]}" || return 0
	local started=$EPOCHREALTIME
	local json="$build/meson-logs/$name.json"
	rm -f "$json"
	run_logged "$name" "$log" timeout --kill-after=10 "$limit" meson test -C "$build" --no-rebuild \
		--print-errorlogs --logbase "$name" --num-processes "$JOBS" -t 30 "${tests[@]}" || status=$?
	((status != 124 && status != 137)) || echo "stopped after $limit s" >>"$log"
	local -a counts=(0 0 0)
	[[ ! -f $json ]] || read -r -a counts < <(python3 test/tally.py "$json" 2>>"$log")
	record_durations "$name" "$json"
	tell "$name" "${counts[@]}" "$status" "$log" "$started"
}

# --- builds -------------------------------------------------------------------------------------

# The sanitized builds take longer to compile than their tests take to run.
SANITIZE=(-Doptimization=g -Db_lundef=false)
PROGRAMS=(cmd/shikirid/shikirid cmd/shikirictl/shikirictl)

setup_options() {
	case "$1" in
	test) printf '%s\n' -Doptimization=1 -Ddebug=false -Dfailpoints=true ;; # quick to compile
	release) printf '%s\n' --buildtype=release -Dfailpoints=true ;;
	asan) printf '%s\n' "${SANITIZE[@]}" -Db_sanitize=address,undefined '-Dc_args=-g1 -fno-sanitize-recover=all' ;;
	tsan) printf '%s\n' "${SANITIZE[@]}" -Db_sanitize=thread -Dc_args=-g1 ;;
	clang) printf '%s\n' -Doptimization=2 -Db_lundef=false -Dfuzz=true ;;
	coverage) printf '%s\n' --buildtype=debug -Db_coverage=true ;;
	esac
}

# Sets WERROR for build-test. A newer compiler's or library's warning must not fail a user's plain run.
# A change recompiles everything, so a plain run keeps the setting of the last run that could build.
choose_werror() {
	WERROR=true
	[[ $MODE != plain || $IN_CI ]] || WERROR=$(cat build-test/werror 2>/dev/null) || WERROR=false
}

make_build() { # KIND TARGET...
	local kind=$1 folder="build-$1" compiler=${CC:-cc} werror=true
	local -a options
	mapfile -t options < <(setup_options "$kind")
	[[ $kind != clang ]] || compiler=clang-22
	[[ $kind != test ]] || werror=$WERROR
	[[ $kind != coverage ]] || compiler=gcc
	# gcov's notes name the build directory, so they must not come from another checkout.
	[[ $kind == coverage ]] || ! command -v ccache >/dev/null || compiler="ccache $compiler"
	# meson records absolute paths, and a container mounts the checkout elsewhere.
	if [[ $(cat "$folder/options" 2>/dev/null) != "$TOP $compiler ${options[*]}" ]]; then
		rm -rf "$folder"
		CC=$compiler meson setup "$folder" -Dwerror="$werror" "${options[@]}" || return
		echo "$TOP $compiler ${options[*]}" >"$folder/options"
	elif [[ $(cat "$folder/werror" 2>/dev/null) != "$werror" ]]; then
		meson configure "$folder" -Dwerror="$werror" || return
	fi
	echo "$werror" >"$folder/werror"
	nice ninja -C "$folder" -k 0 -j "$(nproc)" "${@:2}"
}

build() { # KIND TARGET...: one process at a time builds in a folder
	local log="$LOGS/build-$1.log"
	# The report is under the lock too, because the next build overwrites the log.
	(
		flock 9 && run_logged "build-$1" "$log" make_build "$@" && exit
		echo "0 1 0" >>"$RUN/$SUITE/counts"
		touch "$RUN/build-$1.failed"
		tell_failure "build $1" "$log" 5
		grep -E 'error:|ERROR:|undefined reference|warning:' "$log" | head -n 20 | sed 's/^/    /' || true
		exit 1
	) 9>"$RUN/$1.lock"
}

# --- suites that aren't simply meson's ----------------------------------------------------------

fuzz_targets() {
	find test/fuzz -maxdepth 1 -name 'fuzz_*.c' -printf '%f\n' 2>/dev/null | sed 's/^fuzz_//; s/\.c$//' | sort
}

fuzz_one() { # NAME
	local target="fuzz_$1" corpus="test/fuzz/corpus/$1" work="$LOGS/fuzz/$1" log="$LOGS/fuzz-$1.log"
	mkdir -p "$work"
	local -a inputs=("$work")
	[[ ! -d $corpus ]] || inputs+=("$corpus")
	if timeout --kill-after=10 $((FUZZ_SECONDS + 120)) "build-clang/test/fuzz/$target" \
		-max_total_time="$FUZZ_SECONDS" -timeout=20 -rss_limit_mb=2048 -print_final_stats=1 \
		-artifact_prefix="$work/found-" "${inputs[@]}" >"$log" 2>&1 </dev/null; then
		echo "ok $target: $(grep -oE 'executed_units: +[0-9]+' "$log")"
	else
		echo "not ok $target, input in $work, log $log"
		tail -n 20 "$log" | sed 's/^/# /'
	fi
}

# All targets, as many at a time as there are processors. What they find new stays in build-logs.
fuzz_all() {
	local name
	for name in $(fuzz_targets); do
		while (($(jobs -rp | wc -l) >= $(nproc))); do wait -n || true; done
		fuzz_one "$name" &
	done
	wait
}

run_fuzz() {
	local log="$LOGS/fuzz.log" started=$EPOCHREALTIME
	local -a targets
	mapfile -t targets < <(fuzz_targets | sed 's|^|test/fuzz/fuzz_|')
	build clang "${targets[@]}" || return 0
	run_logged fuzz "$log" fuzz_all
	tell fuzz "$(grep -c '^ok ' "$log")" "$(grep -c '^not ok ' "$log")" 0 0 "$log" "$started"
}

# The pure files of dryrun count as core, and its other files as wire.
declare -A GATED_WITH=([src/core]='src/dryrun/(plan|manifest)' [src/wire]='src/dryrun/(?!plan|manifest)')

# FOLDER PERCENT: branches covered by all tests of the coverage build. Asserts don't count: their
# other branch is a programmer's mistake.
gate() {
	echo "branches of $1, wanted $2 %:"
	gcovr --root . --filter "$1/" --filter "${GATED_WITH[$1]:-$1/}" --txt-metric branch --exclude-unreachable-branches \
		--exclude-branches-by-pattern '.*\bassert\(.*' --fail-under-branch "$2" build-coverage
}

run_coverage() {
	local log="$LOGS/coverage.log" started=$EPOCHREALTIME folder wanted passed=0 failed=0 summary=""
	build coverage build.ninja || return 0
	find build-coverage -name '*.gcda' -delete
	SHIKIRI_TEST_FULL=1 run_meson coverage-tests coverage unit/ prop/ scenario sim/kept
	run_counted coverage-jobs 1800 build-coverage/test/sim/sim --first 2000001 --seeds 50
	run_counted coverage-dra 1800 build-coverage/test/sim/sim --first 3000001 --seeds 50
	run_with coverage coverage-api 4500 python3 "${PYTEST[@]}" -n "$((2 * JOBS))" test/api
	: >"$log"
	while read -r folder wanted; do
		[[ -n "$(find "$folder" -name '*.c' -print -quit 2>/dev/null)" ]] || continue
		if gate "$folder" "$wanted" >"$LOGS/coverage-part.log" 2>&1; then
			passed=$((passed + 1))
		else
			failed=$((failed + 1))
			echo "$folder is below $wanted %" >>"$LOGS/coverage-part.log"
		fi
		cat "$LOGS/coverage-part.log" >>"$log"
		summary+=" ${folder#src/} $(awk '/^TOTAL/ {print $4}' "$LOGS/coverage-part.log")"
	done <<<$'src/core 95\nsrc/wire 85\nsrc/ledger 85'
	echo "branches:$summary" >>"$log"
	tell "coverage:$summary" "$passed" "$failed" 0 0 "$log" "$started"
}

# --- the plan -----------------------------------------------------------------------------------

export ASAN_OPTIONS="detect_leaks=1:strict_string_checks=1:detect_stack_use_after_return=1"
export UBSAN_OPTIONS="print_stacktrace=1:halt_on_error=1"
export PYTHONDONTWRITEBYTECODE=1
export CCACHE_NOHASHDIR=1 # other checkouts reuse the objects
export CCACHE_DEPEND=1    # a miss does not run the preprocessor twice
[[ $MODE != full ]] || export SHIKIRI_TEST_FULL=1 SHIKIRI_E2E_CHURN="${SHIKIRI_E2E_CHURN:-2m}"
# Multiplies the time limits, which only end a suite that hangs. The long tests need more time.
PATIENCE=1
[[ $MODE != full ]] || PATIENCE=2
export TSAN_OPTIONS="halt_on_error=1:second_deadlock_stack=1"

QUICK=(unit prop-quick scenario lint)
# Longest first, so that the workers finish together.
PLAIN=(http unit prop-quick scenario sim-kept)
CI=(e2e api clang-tidy unit-asan tsan ui cppcheck http-asan libmicrohttpd sim sim-asan postgres model crash prop ledger-faults
	"${PLAIN[@]}" fuzz-replay linters lint)
FULL=(nodes "${CI[@]}" api-asan ledger-asan scenario-asan prop-asan coverage arm64 e2e-1.34.4 e2e-1.37.3 e2e-1.38.0-rc.0 fuzz macos)
# The API tests that show the main features, and need no other program.
HTTP=(test/api/test_{admin_reads,apply,cli,cli_demo,dry_run,extender_captures,guarantees,health,ledger_upgrade}.py
	test/api/test_live_{bind,pod_groups,preempt,reclaim}.py test/api/test_{ceiling_evictions,mig_strategies,moves,own_victims,patient_evictions}.py)
# Those, and the tests of what the listeners and the parsers accept.
HTTP_ASAN=("${HTTP[@]}" test/api/test_http_*.py test/api/test_{extender_wire,input_files,live_hostile,tls}.py)
# The unit tests that inject a fault at each step.
LEDGER_FAULTS=(unit/ledger/{faults,damage,lost_statements})
PYTEST=(-m pytest -q -rfEs --durations=30 -p no:cacheprovider)

run_with() { # KIND NAME TIMEOUT COMMAND...: a suite that needs the two programs
	build "$1" "${PROGRAMS[@]}" || return 0
	[[ $2 != *api* && $2 != http* ]] || build "$1" test/bench/{make,compact}_ledger test/crash/make_history || return 0
	SHIKIRI_BUILD="$TOP/build-$1" run_counted "${@:2}"
}

run_suite() {
	case "$1" in
	unit) run_meson "$1" test unit '!unit/ledger/postgres/' "${LEDGER_FAULTS[@]/#/!}" ;;
	prop) run_meson "$1" release prop '!prop/ledger/postgres/' ;;
	prop-quick) SHK_PROP_CASES=200 run_meson "$1" test prop '!prop/ledger/postgres/' '!prop/'{packing,sharing,trace} ;;
	ledger-faults) run_meson "$1" test "${LEDGER_FAULTS[@]}" ;;
	postgres) run_meson "$1" test {unit,prop}/ledger/postgres/ ;;
	scenario | lint) run_meson "$1" test "$1" ;;
	crash) run_meson "$1" release "$1" ;;
	sim-asan) if build asan test/sim/sim; then
		run_counted sim-asan 3600 build-asan/test/sim/sim --first 1000001 --seeds 100
	fi ;;
	unit-asan) run_meson "$1" asan unit '!unit/ledger/' ;;
	ledger-asan) run_meson "$1" asan unit/ledger/ ;;
	scenario-asan | prop-asan) run_meson "$1" asan "${1%-asan}" ;;
	fuzz-replay) run_meson "$1" asan fuzz/ ;;
	tsan)
		run_meson tsan tsan unit/{base,kube,mirror,state,telemetry,app,http}/
		# No unit test starts the publisher or the search for a user's tenants.
		build tsan cmd/shikirid/shikirid || return 0
		SHIKIRI_BUILD="$TOP/build-tsan" run_counted tsan-api 3600 python3 "${PYTEST[@]}" -n "$JOBS" \
			test/api/test_{gpu_quota,live_callers}.py
		;;
	# An API test waits for about two thirds of its time.
	api) run_with release api 4500 python3 "${PYTEST[@]}" -n "$((2 * JOBS))" "${HTTP[@]/#/--ignore=}" test/api ;;
	api-asan) run_with asan "$1" 4500 python3 "${PYTEST[@]}" -n "$((2 * JOBS))" "${HTTP_ASAN[@]/#/--ignore=}" test/api ;;
	http-asan) run_with asan "$1" 3600 python3 "${PYTEST[@]}" -n "$JOBS" "${HTTP_ASAN[@]}" ;;
	http) run_with test http 3600 python3 "${PYTEST[@]}" -n "$((2 * JOBS))" "${HTTP[@]}" ;;
	libmicrohttpd) run_with asan "$1" 3600 test/api/libmicrohttpd.sh -n "$((2 * JOBS))" ;;
	ui) run_with release ui 3600 python3 "${PYTEST[@]}" -n "$JOBS" test/ui ;;
	model) run_with release model 3600 python3 test/model/differential.py ;;
	# Go stops the tests sooner. The rest is for building a control plane on a busy machine.
	e2e) run_with release e2e 7200 test/e2e/run.sh ;;
	e2e-*) # the long tests run on the default version only
		run_with release "$1" 7200 env -u SHIKIRI_TEST_FULL -u SHIKIRI_E2E_CHURN \
			SHIKIRI_E2E_KUBERNETES="${1#e2e-}" test/e2e/run.sh
		;;
	sim-kept) if build test test/sim/sim; then run_counted sim-kept 600 build-test/test/sim/sim --kept; fi ;;
	sim) if build release test/sim/sim; then
		run_counted sim-predictions 600 build-release/test/sim/sim --first 7000001 --seeds 100
		run_counted sim-jobs 600 build-release/test/sim/sim --first 2000001 --seeds 200
		run_counted sim-dra 600 build-release/test/sim/sim --first 3000001 --seeds 200
		run_counted sim-refusals 600 build-release/test/sim/sim --first 3900001 --seeds 100
		run_counted sim-mixed 600 build-release/test/sim/sim --first 4000001 --seeds 60
		run_counted sim-operators 600 build-release/test/sim/sim --first 5000001 --seeds 150
		run_counted sim-shares 600 build-release/test/sim/sim --first 6000001 --seeds 45
		run_counted sim-whole 600 build-release/test/sim/sim --first 11000001 --seeds 150
		run_counted sim-whole-busy 600 build-release/test/sim/sim --first 11900001 --seeds 10 --max-faulty 4
		run_counted sim-guide 600 build-release/test/sim/sim --guide --first 50001 --seeds 100
		run_counted sim-small 600 build-release/test/sim/sim --first 10000001 --seeds 500
		run_counted sim-rollouts 600 build-release/test/sim/sim --first 12000001 --seeds 200 --max-faulty 2
		run_counted sim-busy 1800 build-release/test/sim/sim --first 8100001 --seeds 60 --max-faulty 4
		SHIKIRI_BUILD="$TOP/build-release" run_counted sim-checkpoint 600 python3 "${PYTEST[@]}" test/sim
		[[ $MODE != full ]] || run_counted sim-circles 1800 build-release/test/sim/sim --search 200
		run_counted sim 21600 build-release/test/sim/sim
	fi ;;
	nodes) run_with release nodes 5400 test/nodes/run.sh ;;
	arm64) run_counted arm64 7200 test/arm64.sh -j "$JOBS" ;;
	macos) run_counted macos 3600 test/macos.sh ;;
	linters) run_counted linters 3600 python3 "${PYTEST[@]}" test/lint ;;
	cppcheck | clang-tidy)
		build clang version.h || return 0
		run_counted "$1" 7200 nice python3 "test/lint/run_${1/-/_}.py" build-clang
		;;
	fuzz) run_fuzz ;;
	coverage) run_coverage ;;
	mutation) run_counted mutation 21600 python3 test/mutation/run.py ;;
	bench) if build release meson-benchmark-prereq; then
		meson test -C build-release --benchmark --no-rebuild --verbose
	fi ;;
	esac
}

select_suites() {
	local -n of_mode=${MODE^^}
	local name
	for name in "${ONLY[@]}" "${SKIP[@]}"; do
		[[ " ${FULL[*]} bench mutation " != *" $name "* ]] || continue
		echo "run.sh: no suite $name; there are: ${FULL[*]} bench mutation" >&2
		exit 64
	done
	local -a wanted=("${ONLY[@]}")
	((${#ONLY[@]})) || wanted=("${of_mode[@]}")
	SUITES=()
	for name in "${wanted[@]}"; do
		if [[ " ${SKIP[*]} " == *" $name "* || " ${SKIP[*]} " == *" ${name%-1.*} "* ]]; then
			echo "$name … skipped by --skip" >&2
		else
			SUITES+=("$name")
		fi
	done
}

# Names the suites that only a higher tier runs.
tell_left_out() {
	local tier name left seen
	local -n of_mode=${MODE^^}
	seen=" ${of_mode[*]} "
	for tier in ci full; do
		local -n of_tier=${tier^^}
		left=
		for name in "${of_tier[@]}"; do
			[[ $seen == *" $name "* ]] || left+=" $name" seen+="$name "
		done
		[[ -z $left ]] || echo "left out, and run by --$tier:$left"
		unset -n of_tier
	done
}

# The folder for the results of these sources and settings. Fails outside a Git checkout.
records_folder() {
	local digest
	digest=$({
		echo "$FUZZ_SECONDS"
		env | grep -E '^(SHIKIRI|SHK)_' | sort
		git ls-files -z --cached --others --exclude-standard | sort -z |
			find -files0-from - -maxdepth 0 -printf '%m %l %p\n' -type f -exec sha256sum {} + 2>&1 || true
		git rev-parse --is-inside-work-tree
	} 2>/dev/null | sha256sum) || return
	echo "$LOGS/passed/${digest:0:32}"
}

# Reuses the result of $SUITE, or else runs it and records a pass.
resume_suite() {
	local record=$RECORDS/$SUITE result=$RUN/$SUITE
	if [[ -f $record/counts ]]; then
		cp "$record/known" "$record/counts" "$result"
		sed "s/ … ok / … reused from $(date -r "$record/counts" '+%F %R') /" "$record/report"
		echo "$SUITE" >>"$RUN/reused"
		return
	fi
	run_suite "$SUITE" | tee "$result/report"
	# Sources that were edited meanwhile are not the ones that were tested.
	if ! grep -qv '^[0-9]* 0 ' "$result/counts" && [[ $(records_folder) == "$RECORDS" ]]; then
		mkdir -p "$record"
		cp "$result/report" "$result/known" "$result/counts" "$record"
	fi
}

# Takes each suite that no other worker has taken.
worker() {
	for SUITE in "${SUITES[@]}"; do
		mkdir "$RUN/$SUITE" 2>/dev/null || continue
		touch "$RUN/$SUITE"/{counts,known}
		if [[ $RECORDS && $SUITE != bench ]]; then resume_suite; else run_suite "$SUITE"; fi
	done >&3
}

main() {
	select_suites
	if $LIST; then
		printf '%s\n' "${SUITES[@]}"
		exit 0
	fi
	mkdir -p "$LOGS"
	prepare_tools
	choose_werror
	JOBS=$(nproc)
	RUN=$(mktemp -d)
	trap 'rm -rf "$RUN"' EXIT
	: >"$RUN/cpu"
	mkdir "$RUN/running"
	RECORDS=
	[[ $MODE != full || $IN_CI ]] || RECORDS=$(records_folder) || echo "no Git checkout, so this run cannot resume"
	echo "suites: ${SUITES[*]}"
	# Many tests mostly wait, so four suites run at once. Builds and analysers take the time that they leave.
	# A pipeline keeps the workers in the foreground, where Ctrl-C reaches them.
	{ { worker | worker | worker | worker; } | show_progress; } 3>&1
	find "$RUN" -name '*.durations' -exec cat {} + | sort -rn | awk 'NR == 1 {print "slowest tests:"} NR <= 10 {print "    " $0}'
	tell_cpu_time
	[[ ! -f $RUN/reused ]] || echo "reused, because they passed for the same sources: $(xargs <"$RUN/reused")"
	((${#ONLY[@]})) || tell_left_out
	if [[ -f $RUN/build-test.failed ]]; then
		rm -f build-test/werror
		$WERROR || deploy/suggest-container.sh
	fi
	tell_known_faults
	find "$RUN" -name failures -exec cat {} +
	find "$RUN" -name counts -exec cat {} + |
		awk '{p += $1; f += $2; s += $3} END {printf "%d passed, %d failed, %d skipped\n", p, f, s; exit f > 0}'
}

main
