#!/usr/bin/env bash
# Builds the control plane of one Kubernetes release, and runs shikiri with them.
set -euo pipefail

usage() {
	cat <<'TEXT'
usage: test/e2e/run.sh [GO TEST FLAG]...      such as -run TestChurn

  SHIKIRI_BUILD            build folder of meson, set up with -Dfailpoints=true (build-release)
  SHIKIRI_E2E_KUBERNETES   release to run with (1.36.8); --full adds 1.34.4, 1.37.3 and 1.38.0-rc.0
  SHIKIRI_E2E_LAG          longest random delay of the API server's responses and watch events to shikirid, such as 200ms (none)
  SHIKIRI_E2E_CHURN        duration of the churn test (30s)
  SHIKIRI_E2E_PODS         backlog of the benchmarks TestAThousandPods (1000), TestDeepQueueDelay (2000) and TestDeepQueueOrder (10000)
  SHIKIRI_E2E_ROUNDS       rounds of TestRolloutsWithRoomEvictNobody (1), TestAThousandPods (9), TestSinglePodsBesideGroups (6), TestDeepQueueDelay (at most 8) and TestAgainstQuotasAndKueue (5)
  SHIKIRI_E2E_ROWS         regular expression that selects a benchmark's rows by name (all)
  SHIKIRI_E2E_SEED         seed of the first round of TestAgainstQuotasAndKueue (1)
  SHIKIRI_E2E_DELAY        how long its jobs hold their GPUs before and after their work, except under Kueue (1s)
  SHIKIRI_E2E_TRACE        absolute path of a trace's directory, which that benchmark replays instead
  SHIKIRI_E2E_TENANTS      absolute path of that trace's tenants (its tenants.csv)
  SHIKIRI_E2E_DAY          day of that trace (0)
  SHIKIRI_E2E_BASELINE     absolute path of another build folder, for the row "baseline"
  SHIKIRI_E2E_PREVIOUS     checkout of the previous release, built in its folder build, for the upgrade test
  SHIKIRI_TEST_FULL        1 also runs the long tests, and builds Kueue and four operators for them

The tests mostly wait, so they are divided between three control planes, unless flags are given.
The last line is "N passed, N failed, N skipped". Programs and logs are in build-e2e.
TEXT
}

[[ ${1:-} != -h && ${1:-} != --help ]] || { usage && exit 0; }

TOP="$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd -P)"
PINNED=1.36.8
KUEUE=v0.17.8
RELEASE="${SHIKIRI_E2E_KUBERNETES:-$PINNED}"
OUT="$TOP/build-e2e/$RELEASE"
TIMEOUT=70m
[[ ${SHIKIRI_TEST_FULL:-} != 1 ]] || TIMEOUT=140m
[[ $* != *TestAgainstQuotasAndKueue* ]] || TIMEOUT=0 # each of its replays has a limit

export GOTOOLCHAIN=local GOFLAGS="-buildvcs=false -trimpath"
export SHIKIRI_SOURCE="$TOP"
export SHIKIRI_BUILD="${SHIKIRI_BUILD:-$TOP/build-release}"
export SHIKIRI_E2E_CONTROLPLANE="$OUT/controlplane"
export SHIKIRI_E2E_FOLDER="$OUT/run"

# Another release than the pinned one is built from a copy with requirements of its own.
source_folder() {
	local pinned="$TOP/test/e2e/controlplane" copy="$OUT/source"
	[[ $RELEASE != "$PINNED" ]] || { echo "$pinned" && return; }
	mkdir -p "$copy"
	if [[ ! $copy/go.sum -nt $pinned/pin.sh ]] || ! cmp -s "$pinned/main.go" "$copy/main.go"; then
		cp "$pinned/main.go" "$copy"
		"$pinned/pin.sh" "$RELEASE" "$copy" >&2
	fi
	echo "$copy"
}

build_control_plane() {
	local base=k8s.io/component-base/version minor=${RELEASE#1.}
	# Go caches packages but not executables, so other checkouts would link it again.
	local cached=${XDG_CACHE_HOME:-$HOME/.cache}/shikiri/controlplane-$RELEASE
	mkdir -p "${cached%/*}"
	exec 9>"$cached.lock"
	flock 9
	cd "$(source_folder)"
	# GOGC trades the compiler's memory for its time.
	GOGC=400 CGO_ENABLED=0 go build -o "$cached" -ldflags "-s -w -X $base.gitVersion=v$RELEASE \
		-X $base.gitMajor=${RELEASE%%.*} -X $base.gitMinor=${minor%%.*}" .
	cp --remove-destination "$cached" "$SHIKIRI_E2E_CONTROLPLANE"
}

build_kueue() {
	local bin=${XDG_CACHE_HOME:-$HOME/.cache}/shikiri/kueue-$KUEUE
	echo "building Kueue $KUEUE"
	GOBIN=$bin CGO_ENABLED=0 go install "sigs.k8s.io/kueue/cmd/kueue@$KUEUE"
	SHIKIRI_E2E_KUEUE_SOURCE=$(go env GOMODCACHE)/sigs.k8s.io/kueue@$KUEUE
	export SHIKIRI_E2E_KUEUE=$bin/kueue SHIKIRI_E2E_KUEUE_SOURCE
}

# Their versions are in operators/go.mod.
build_operators() {
	local bin=${XDG_CACHE_HOME:-$HOME/.cache}/shikiri/operators module=$TOP/test/e2e/operators
	echo "building the operators of LeaderWorkerSet, JobSet, MPIJob and PyTorchJob"
	mkdir -p "$bin"
	CGO_ENABLED=0 flock "$bin.lock" go build -C "$module" -o "$bin/" -ldflags "-s -w" tool
	SHIKIRI_E2E_OPERATOR_SOURCES=$(go list -C "$module" -m -f '{{.Dir}}' \
		sigs.k8s.io/lws sigs.k8s.io/jobset github.com/kubeflow/mpi-operator github.com/kubeflow/training-operator)
	export SHIKIRI_E2E_OPERATORS=$bin SHIKIRI_E2E_OPERATOR_SOURCES
}

# INDEX COUNT: runs every COUNT-th test of the suite, on a control plane of its own.
run_shard() {
	local names
	names=$("$OUT/suite.test" -test.list '^Test' | awk -v i="$1" -v n="$2" 'NR % n == i' | paste -sd '|')
	mkdir "$SHIKIRI_E2E_FOLDER/$1"
	SHIKIRI_E2E_FOLDER=$SHIKIRI_E2E_FOLDER/$1 "$OUT/suite.test" -test.v -test.timeout "$TIMEOUT" -test.run "^($names)\$"
}

# A pipeline keeps the shards in the foreground, where Ctrl-C reaches them.
run_shards() {
	local status=0
	go test -c -o "$OUT/suite.test" ./suite || return
	cd suite
	{ run_shard 0 3 >"$OUT/shard-0.log" 2>&1 | run_shard 1 3 >"$OUT/shard-1.log" 2>&1 | run_shard 2 3 >&3; } 3>&1 || status=$?
	cat "$OUT"/shard-[01].log
	return "$status"
}

# Go counts packages; whoever reads the last line wants tests.
count() {
	awk '/^ *--- PASS/ {p++} /^ *--- FAIL/ {f++} /^ *--- SKIP/ {s++}
		END {printf "%d passed, %d failed, %d skipped\n", p, f, s}' "$1"
}

venv=$("$TOP/deploy/venv.sh" e2e)
export PATH="$venv:$PATH" PYTHONDONTWRITEBYTECODE=1
mkdir -p "$OUT"
rm -rf "$SHIKIRI_E2E_FOLDER"
mkdir -p "$SHIKIRI_E2E_FOLDER"
echo "building the control plane of Kubernetes $RELEASE; the first time takes about ten minutes"
(build_control_plane)
[[ ${SHIKIRI_TEST_FULL:-} != 1 && $* != *TestAgainstQuotasAndKueue* ]] || build_kueue
[[ ${SHIKIRI_TEST_FULL:-} != 1 ]] || build_operators

cd "$TOP/test/e2e"
unformatted=$(gofmt -l .)
[[ -z $unformatted ]] || { echo "not as gofmt writes it: $unformatted" && exit 1; }
go vet -tags bench ./...
mapfile -t tools < <(go list ./... | grep -v '/suite$')
status=0
{
	# The suite comes by itself, or Go would keep its words back until all is over.
	go test -count=1 -v -timeout 10m "$@" "${tools[@]}" || status=$?
	if (($#)); then
		go test -count=1 -v -timeout "$TIMEOUT" "$@" ./suite || status=$?
	else
		run_shards || status=$?
	fi
	exit "$status"
} 2>&1 | tee "$OUT/test.log" || status=$?
count "$OUT/test.log"
exit "$status"
