#!/usr/bin/env bash
# usage: deploy/image/rootfs.sh ROOT BUILD [SYSROOT]
# Creates the directory ROOT with the image's files, for build.sh and the Containerfile: the programs
# of the meson directory BUILD, and the libraries of SYSROOT or else of this machine.
set -euo pipefail
export LC_ALL=C
umask 022

top=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd -P)
root=${1:?usage: rootfs.sh ROOT BUILD [SYSROOT]}
build=${2:?usage: rootfs.sh ROOT BUILD [SYSROOT]}
sysroot=${3:+$(realpath "$3")}
programs=("$build"/cmd/{shikirid/shikirid,shikirictl/shikirictl})

query() {
	dpkg-query --admindir="$sysroot/var/lib/dpkg" "$@"
}

# The packages that installed the files. dpkg may know a file with or without /usr.
packages_of() {
	local file owners files=()
	for file; do
		file=$(realpath "$sysroot$file")
		files+=("${file#"$sysroot"}")
	done
	owners=$(query --search "${files[@]}" "${files[@]#/usr}" 2>/dev/null) || true
	for file in "${files[@]#/usr}"; do
		sed -n "s|^\([^ ]*\): \(/usr\)\?$file\$|\1|p" <<<"$owners" | grep . ||
			{ echo "rootfs.sh: no package owns $file" >&2 && return 1; }
	done
}

# Vulnerability scanners read status.d, as in distroless images.
record_package() {
	local name=${1%:*}
	query --status "$1" >"$root/var/lib/dpkg/status.d/$name"
	install -D -m 644 {"$sysroot","$root"}"/usr/share/doc/$name/copyright"
}

# Copies what an ELF file loads, recursively. ldd cannot read another architecture's files.
add_libraries_of() {
	local needed library
	needed=$(readelf --wide --program-headers --dynamic "$1" |
		sed -n "s|.*interpreter: \(.*\)]|\1|p; s|.*(NEEDED).*\[\(.*\)]|/lib/$triplet/\1|p")
	for library in $needed; do
		[[ ! -e $root$library ]] || continue
		install -D "$sysroot$library" "$root$library"
		libraries+=("$library")
		add_libraries_of "$root$library"
	done
}

# As far as apt knew at its last update.
warn_of_updates() {
	local stale
	stale=$(cd "$root/var/lib/dpkg/status.d" && apt-cache policy -- * | awk '
		/^[^ ]/ {name = $1}
		$1 == "Installed:" {installed = $2}
		$1 == "Candidate:" && $2 != installed {print "    " name, installed, "->", $2}')
	[[ -z $stale ]] || printf '%s\n' "warning: the image has packages of this machine that have updates:" \
		"$stale" "fix: run apt-get update && apt-get upgrade, and build again" >&2
}

# shellcheck disable=SC2016 # dpkg expands it
arch=$(query --show --showformat='${Architecture}' base-files)
triplet=$(dpkg-architecture --host-arch "$arch" --query DEB_HOST_MULTIARCH 2>/dev/null)

mkdir "$root"
mkdir -p "$root"/{dev,etc/ssl/certs,proc,usr/bin,var/lib/dpkg/status.d,var/lib/shikiri}
install --strip --strip-program="$triplet-strip" "${programs[@]}" "$root/usr/bin"
install -D -m 644 -t "$root/usr/share/doc/shikiri" "$top"/{LICENSE,NOTICE}
libraries=()
for program in "${programs[@]}"; do
	add_libraries_of "$program"
done
packages_of "${libraries[@]}" | sort -u | while read -r package; do
	record_package "$package"
done

record_package base-files
install -m 644 "$sysroot"/etc/{os-release,debian_version} "$root/etc"
install -D -m 644 -t "$root/usr/share/common-licenses" "$sysroot"/usr/share/common-licenses/*

# Debian's own CAs, without those that were added to the build machine.
record_package ca-certificates
cat "$sysroot"/usr/share/ca-certificates/mozilla/*.crt >"$root/etc/ssl/certs/ca-certificates.crt"

echo 'hosts: files dns' >"$root/etc/nsswitch.conf"
echo 'shikiri:x:65532:65532::/var/lib/shikiri:/sbin/nologin' >"$root/etc/passwd"
echo 'shikiri:x:65532:' >"$root/etc/group"
# Any user ID can write the ledger to a volume that inherits this mode.
chmod 1777 "$root/var/lib/shikiri"

python3 "$top/deploy/image/sbom.py" "$root" "$(sed -n "s/^  version: '\(.*\)',/\1/p" "$top/meson.build")"
[[ $sysroot ]] || warn_of_updates
