#!/bin/bash
# Runs the HTTP tests against the libmicrohttpd series that is not installed: 1.0 (Debian 13) on a
# machine with 0.9, and 0.9.75 (Debian 12) on a machine with 1.0. The packages come from the
# configured apt mirror and are unpacked under build-logs; nothing is installed.
#
#     SHIKIRI_BUILD=DIR test/api/libmicrohttpd.sh [PYTEST-ARGUMENT...]
set -euo pipefail

top=$(realpath "$(dirname "$0")/../..")
SHIKIRI_BUILD=$(realpath "${SHIKIRI_BUILD:-$top/build}")
export SHIKIRI_BUILD
cd "$top"

fail() {
	echo "libmicrohttpd.sh: $*" >&2
	exit 1
}

case $(pkg-config --modversion libmicrohttpd) in
0.*) suite=trixie package=libmicrohttpd12t64 series=1.0. ;;
*) suite=bookworm package=libmicrohttpd12 series=0.9. ;;
esac
root=$top/build-logs/libmicrohttpd-$suite

download() {
	local state=$root.apt mirror deb
	# shellcheck disable=SC2016 # apt expands these
	mirror=$(apt-get indextargets --no-release-info --format '$(RELEASE) $(REPO_URI)' |
		awk '$1 ~ /^(bookworm|trixie|stable|oldstable)$/ && !found++ { print $2 }')
	[ -n "$mirror" ] || fail "apt has no source for Debian 12 or 13"
	rm -rf "$state"
	mkdir -p "$state/lists/partial"
	echo "deb [target=Packages signed-by=/usr/share/keyrings/debian-archive-keyring.gpg]" \
		"$mirror $suite main" >"$state/sources.list"
	# #clear is a directive: the system's update hooks would change the system's caches.
	cat >"$state/apt.conf" <<-EOF
		#clear APT::Update;
		Dir::Etc::SourceList "$state/sources.list";
		Dir::Etc::SourceParts "/dev/null";
		Dir::State::Lists "$state/lists";
		Dir::State::status "/dev/null";
		Dir::Cache "$state";
	EOF
	(cd "$state" && apt-get -qq -c apt.conf update &&
		apt-get -qq -c apt.conf download "$package" libmicrohttpd-dev) ||
		fail "cannot download $package of Debian $suite"
	for deb in "$state"/*.deb; do
		dpkg-deb --extract "$deb" "$state/root"
	done
	mv "$state/root" "$root"
	rm -rf "$state"
}

[ -d "$root" ] || download
library=$(find "$root" -name libmicrohttpd.so.12)
[ -e "$library" ] || fail "$root is incomplete; remove it"
export LD_LIBRARY_PATH=${library%/*}${LD_LIBRARY_PATH:+:$LD_LIBRARY_PATH}

[[ $(ldd "$SHIKIRI_BUILD/cmd/shikirid/shikirid") == *"=> $library "* ]] ||
	fail "shikirid does not load $library"
version=$(python3 -c 'import ctypes, sys
version = ctypes.CDLL(sys.argv[1]).MHD_get_version
version.restype = ctypes.c_char_p
print(version().decode())' "$library")
[[ $version == "$series"* ]] || fail "expected version ${series}x, found $version"
echo "shikirid loads libmicrohttpd $version from $library"

grep -l '<microhttpd.h>' src/http/*.c |
	xargs "${CC:-cc}" -fsyntax-only -std=c23 -D_POSIX_C_SOURCE=200809L -Wall -Wextra -Wconversion \
		-Wcast-qual -Wswitch-enum -Werror -Iinclude -isystem "$root/usr/include" ||
	fail "src/http does not compile against the header of $version"

exec python3 -m pytest -q -rsf -p no:cacheprovider "$@" test/api/test_http_*.py \
	test/api/test_{tls,health,events,extender_wire,callers,live_callers,sessions,ui_files}.py
