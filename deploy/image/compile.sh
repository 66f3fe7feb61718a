#!/usr/bin/env bash
# usage: deploy/image/compile.sh ARCH DIR
# Compiles both programs for ARCH (amd64 or arm64) against today's libraries of Debian 13, which it
# unpacks into DIR/sysroot. They come from the mirrors that this machine's apt uses. The meson
# directory is DIR/meson, and is reused until a library changes.
set -euo pipefail
export LC_ALL=C
umask 022

SUITE=trixie
top=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd -P)
arch=${1:?usage: compile.sh ARCH DIR}
case $arch in
amd64) cpu=x86_64 ;;
arm64) cpu=aarch64 ;;
*) echo "compile.sh: the architecture is amd64 or arm64, not $arch" >&2 && exit 64 ;;
esac
triplet=$cpu-linux-gnu
mkdir -p "${2:?usage: compile.sh ARCH DIR}"
dir=$(realpath "$2")
sysroot=$dir/sysroot
if [[ $dir == *[,:\'\"\\]* ]]; then
	echo "compile.sh: the build tools cannot use a path with a comma, colon, quote or backslash: $dir." \
		"Move the checkout to another folder" >&2
	exit 64
fi

install_tools() {
	local -a packages
	local venv
	venv=$("$top/deploy/venv.sh" build)
	PATH=$venv:$PATH
	mapfile -t packages < <(grep -v '^#\|-dev$' "$top/deploy/packages.txt")
	"$top/deploy/install-packages.sh" "${packages[@]}" clang-22 lld-22 "binutils-${triplet/_/-}"
}

# The first source of this machine whose Release file has the label.
mirror_of() {
	# shellcheck disable=SC2016 # apt expands it
	apt-get indextargets --format '$(REPO_URI)' 'Origin: Debian' "Label: $1" | sed -n 1p
}

# apt with its own sources and state, and the machine's proxy and credentials.
configure_apt() {
	local main security options='[target=Packages signed-by=/usr/share/keyrings/debian-archive-keyring.gpg]'
	main=$(mirror_of Debian) security=$(mirror_of Debian-Security)
	if [[ -z $main ]]; then
		echo "compile.sh: apt knows no Debian mirror. On Debian, run apt-get update." \
			"On Ubuntu and other systems, use deploy/image/Containerfile" >&2
		exit 69
	fi
	mkdir -p "$dir"/apt/{lists,archives}/partial "$dir/apt/empty"
	echo "deb $options $main $SUITE main" >"$dir/apt/sources.list"
	if [[ $security ]]; then
		echo "deb $options $security $SUITE-security main" >>"$dir/apt/sources.list"
	else
		echo "warning: apt has no source for Debian's security updates, so the image may lack some" >&2
	fi
	# #clear is a directive: the system's update hooks would change the system's caches.
	cat >"$dir/apt/apt.conf" <<-EOF
		#clear APT::Update;
		#clear APT::Architectures;
		APT { Architecture "$arch"; Default-Release ""; Sandbox::User "$(id -un)"; };
		Dir { State "$dir/apt"; State::status "/dev/null"; Cache "$dir/apt"; };
		Dir::Etc { SourceList "$dir/apt/sources.list"; SourceParts "$dir/apt/empty"; };
		Dir::Etc { Preferences "/dev/null"; PreferencesParts "$dir/apt/empty"; };
		Debug::NoLocking "true";
	EOF
}

get() {
	apt-get -qq -c "$dir/apt/apt.conf" --no-install-recommends "$@"
}

# No script of a package runs. The records are for dpkg-query, in rootfs.sh.
unpack() {
	local deb database=$sysroot/var/lib/dpkg
	mkdir -p "$database/info"
	for deb in "$dir"/apt/archives/*.deb; do
		dpkg-deb --vextract "$deb" "$sysroot" | sed 's|^\./$|/.|; s|^\.||; s|/$||' \
			>"$database/info/$(dpkg-deb --field "$deb" Package).list"
		{ dpkg-deb --field "$deb" && printf 'Status: install ok installed\n\n'; } >>"$database/status"
	done
}

# The compiler is Clang, because Debian 12 and 13 have no GCC 16. sys_root is relative to the meson
# directory, because pkg-config garbles a space or an accent in it.
write_cross_file() {
	local lib=$sysroot/usr/lib/$triplet
	cat >"$dir/cross.ini" <<-EOF
		[binaries]
		c = ['clang-22', '--target=$triplet', '--sysroot=$sysroot']
		c_ld = 'lld-22'
		ar = '$triplet-ar'
		strip = '$triplet-strip'
		pkg-config = 'pkg-config'
		[properties]
		needs_exe_wrapper = true
		sys_root = '../sysroot'
		pkg_config_libdir = ['$lib/pkgconfig', '$sysroot/usr/share/pkgconfig']
		[host_machine]
		system = 'linux'
		cpu_family = '$cpu'
		cpu = '$cpu'
		endian = 'little'
	EOF
}

install_tools
configure_apt
get update --error-on=any
mapfile -t packages < <(grep -- '^[^#].*-dev$' "$top/deploy/packages.txt")
packages+=(base-files ca-certificates libc6-dev libgcc-14-dev) # The last has the start-up files.
wanted=$(get install --simulate "${packages[@]}" | awk '$1 == "Inst" {print $2, $3}' | sort)
if [[ $wanted != "$(cat "$dir/unpacked" 2>/dev/null)" ]]; then
	rm -rf "$dir"/{unpacked,sysroot,meson} "$dir"/apt/archives/*.deb
	get install --download-only "${packages[@]}"
	unpack
	echo "$wanted" >"$dir/unpacked"
fi

if [[ ! -f $dir/meson/build.ninja ]]; then
	write_cross_file
	meson setup "$dir/meson" "$top" --cross-file "$dir/cross.ini" --buildtype=release -Dtests=false
fi
ninja -C "$dir/meson" cmd/shikirid/shikirid cmd/shikirictl/shikirictl
