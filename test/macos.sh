#!/usr/bin/env bash
# Compiles and links the CLI alone for macOS with zig, in build-macos, and prints TAP. It cannot run
# the result. Each library is stood in for by Debian's headers and a stub with the same symbols.
set -euo pipefail
export LC_ALL=C

# All that the CLI may depend on. The same libraries are in deploy/Brewfile.
LIBRARIES=(gnutls jansson libcurl libpcre2-8 nettle yaml-0.1)
top=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd -P)
mkdir -p "$top/build-macos"
cd "$top/build-macos"

venv=$("$top/deploy/venv.sh" macos)
PATH=$venv:$PATH
zig=$(python3 -c 'import ziglang; print(ziglang.__path__[0])')/zig

stand_in() { # PKG-CONFIG-MODULE
	local package name
	package=$(dpkg-query --search "*/pkgconfig/$1.pc" | sed 's/: .*//')
	dpkg-query --listfiles "$package" | sed -nE 's|^/usr/include/([^/]*-linux-gnu/)?(.*\.h)$|& \2|p' |
		while read -r header name; do install -Dp -m 644 "$header" "include/$name"; done
	name=$(pkg-config --libs-only-l "$1" | sed 's/^-l//; s/ .*//')
	nm --dynamic --defined-only --without-symbol-versions "$(gcc -print-file-name="lib$name.so")" |
		awk '$2 != "A" && !seen[$3]++ {print "void *" $3 " = 0;"}' >"lib/$name.c"
	"$zig" cc -target aarch64-macos -c "lib/$name.c" -o "lib/$name.o"
	"$zig" ar rcs --format=darwin "lib/lib$name.a" "lib/$name.o"
	printf '%s\n' "Name: $1" "Description: stub" "Version: $(pkg-config --modversion "$1")" \
		"Cflags: -isystem $PWD/include" "Libs: -L$PWD/lib -l$name" >"lib/$1.pc"
}

rm -rf include lib meson
mkdir lib
for library in "${LIBRARIES[@]}"; do
	stand_in "$library"
done
cat >cross.ini <<EOF
[binaries]
c = ['$zig', 'cc', '-target', 'aarch64-macos']
ar = ['$zig', 'ar']
pkg-config = 'pkg-config'
[properties]
pkg_config_libdir = '$PWD/lib'
[host_machine]
system = 'darwin'
cpu_family = 'aarch64'
cpu = 'aarch64'
endian = 'little'
EOF

echo 1..1
# Without the flag, zig adds UBSan to an unoptimized build.
meson setup meson "$top" --cross-file cross.ini --buildtype=plain -Ddaemon=false \
	-Dc_args='-O0 -fno-sanitize=undefined'
ninja -C meson -k 0 -j "$(nproc)"
echo "ok 1 shikirictl links for aarch64-macos"
