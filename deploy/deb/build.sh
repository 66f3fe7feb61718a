#!/usr/bin/env bash
# usage: deploy/deb/build.sh OUTDIR
# Builds the Debian package from a copy of the working tree, without root.
# Needs Python 3.15, clang-22, debhelper and the packages in deploy/packages.txt. Honours DEB_BUILD_OPTIONS.
set -euo pipefail
umask 022

usage() {
	sed -n '2,4s/^# //p' "${BASH_SOURCE[0]}"
}

case $#:${1:-} in
1:-h | 1:--help) usage && exit 0 ;;
1:[!-]*) ;;
*) usage >&2 && exit 64 ;;
esac

top=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd -P)
if ! dpkg-checkbuilddeps "$top/deploy/deb/debian/control"; then
	echo "build.sh: run: deploy/install-packages.sh clang-22 debhelper \$(grep -v '#' deploy/packages.txt)" >&2
	exit 69
fi
venv=$("$top/deploy/venv.sh" build)
PATH=$venv:$PATH
mkdir -p "$1"
out=$(cd "$1" && pwd -P)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

mkdir "$work/shikiri"
cd "$work/shikiri"
cp -R "$top"/{cmd,deploy,deploy/deb/debian,docs,include,policies,src,meson*,CHANGELOG.md,NOTICE} .

epoch=$(date +%s)
if [[ -e $top/.git ]]; then
	export GIT_DIR=$top/.git # --version reports the commit
	epoch=$(git log -1 --format=%ct)
fi
version=$(sed -n "s/^  version: '\(.*\)',/\1/p" meson.build | tr - '~')
cat >debian/changelog <<TEXT
shikiri ($version-1) unstable; urgency=medium

  * New upstream release.

 -- $(sed -n 's/^Maintainer: //p' debian/control)  $(date --utc --rfc-email --date "@${SOURCE_DATE_EPOCH:-$epoch}")
TEXT

dpkg-buildpackage --build=binary --no-sign >&2
cd "$work"
cp shikiri_*.deb "$out"
echo "wrote $out/$(echo shikiri_*.deb)"
