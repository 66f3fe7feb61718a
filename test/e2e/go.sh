#!/usr/bin/env bash
# usage: test/e2e/go.sh [VERSION]
# Prints the GOROOT of a Go of that series or newer. An older Go downloads that toolchain as a module.
set -euo pipefail

VERSION=${1:-go1.26.8}
top=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd -P)
export GOTOOLCHAIN=local GOFLAGS=
cd / # outside any module: an old Go cannot read a new go.mod

fail() {
	echo "The end-to-end tests need ${VERSION%.*} or newer, and $1." >&2
	echo "Install it (https://go.dev/doc/install), or skip them with: test/run.sh --skip e2e" >&2
	exit 1
}

installed=$(go env GOVERSION 2>/dev/null) || fail "there is no go on PATH"
if printf '%s\n' "${VERSION%.*}" "$installed" | sort -VC; then
	exec go env GOROOT
fi

root=$top/build-e2e/$VERSION
if [[ ! -d $root ]]; then
	module=golang.org/toolchain@v0.0.1-$VERSION.$(go env GOHOSTOS)-$(go env GOHOSTARCH)
	go mod download "$module" >&2 || fail "$installed could not download it"
	mkdir -p "$top/build-e2e"
	copy=$(mktemp -d "$root.XXXXXX")
	cp -RT --no-preserve=mode "$(go env GOMODCACHE)/$module" "$copy"
	# A module keeps neither execute permissions nor nested go.mod files.
	chmod -R +x "$copy/bin" "$copy/pkg/tool"
	while IFS= read -r -d '' file; do
		cp "$file" "${file%_go.mod}go.mod"
	done < <(find "$copy" -name _go.mod -print0)
	mv -T "$copy" "$root"
fi
echo "$root"
