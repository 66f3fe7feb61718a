#!/usr/bin/env bash
# Builds the container image on Debian, without a container engine.
set -euo pipefail
export LC_ALL=C

usage() {
	cat <<'TEXT'
usage: deploy/image/build.sh [OUT.tar] [--push REF [--insecure]] [--arch ARCH | --build DIR]
                             [--sbom DIR] [--source URL]

Builds an image index for amd64 and arm64, with the current libraries of Debian 13.

  OUT.tar       Write the image as an OCI archive.
  --push REF    Upload it, as in registry.example.com/shikiri. The default tag is shikiri's version.
                Log in first with `skopeo login`.
  --insecure    Allow a registry without valid TLS.
  --arch ARCH   Build only for amd64 or arm64.
  --build DIR   Pack the programs of this meson directory with this machine's libraries, for this
                machine's architecture. Warns if the libraries have updates.
  --sbom DIR    Also write each architecture's SBOM to this directory.
  --source URL  The repository, for the label org.opencontainers.image.source. Default: the Git
                remote "origin", if it is an https URL without credentials.

Runs on Debian 12 or 13 with Python 3.15, and installs missing tools as root or with sudo. The same
commit and package versions give the same bytes. SOURCE_DATE_EPOCH overrides the commit's time.
TEXT
}

fail() { # STATUS MESSAGE
	echo "build.sh: $2" >&2
	exit "$1"
}

here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd -P)
out='' ref='' build='' arch='' sbom='' source='' push_flags=()
while (($#)); do
	case $1 in
	--push) ref=${2:?--push needs an image name} && shift ;;
	--build) build=${2:?--build needs a directory} && shift ;;
	--arch) arch=${2:?--arch needs amd64 or arm64} && shift ;;
	--sbom) sbom=${2:?--sbom needs a directory} && shift ;;
	--source) source=${2:?--source needs a URL} && shift ;;
	--insecure) push_flags=(--dest-tls-verify=false) ;;
	-h | --help) usage && exit 0 ;;
	*)
		[[ $1 != -* && -z $out ]] || fail 64 "unexpected argument $1; see --help"
		out=$1
		;;
	esac
	shift
done
[[ $out || $ref ]] || fail 64 "give OUT.tar or --push REF; see --help"
[[ $arch =~ ^(amd64|arm64|)$ ]] || fail 64 "--arch is amd64 or arm64, not $arch"
[[ -z $arch || -z $build ]] || fail 64 "--build packs this machine's architecture; leave out --arch"
[[ -d ${sbom:-.} ]] || fail 73 "the directory $sbom does not exist"
[[ -d $(dirname "${out:-.}") ]] || fail 73 "the directory of $out does not exist"
command -v dpkg-query >/dev/null || fail 69 "this is not Debian; use deploy/image/Containerfile"
for tool in umoci ${ref:+skopeo}; do
	command -v "$tool" >/dev/null || "$here/../install-packages.sh" "$tool" >&2
done

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
epoch=${SOURCE_DATE_EPOCH:-$(git -C "$here" log -1 --format=%ct 2>/dev/null || echo 0)}
created=$(date --utc --date "@$epoch" +%FT%TZ)
version=$(sed -n "s/^  version: '\(.*\)',/\1/p" "$here/../../meson.build")
revision=$(git -C "$here" rev-parse HEAD 2>/dev/null) || revision=
[[ $source ]] || source=$(git -C "$here" remote get-url origin 2>/dev/null | grep -x 'https://[^@?]*') || true

archive() {
	tar --create --format=gnu --sort=name --mtime="@$epoch" --owner=0 --group=0 --numeric-owner "$@"
}

add_image() { # TAG ARCH BUILD [SYSROOT]
	local image=$work/oci:$1 root=$work/$2 label labels=()
	"$here/rootfs.sh" "$root" "${@:3}" >&2
	[[ -z $sbom ]] || cp "$root/usr/share/doc/shikiri/sbom.cdx.json" "$sbom/shikiri-$2.cdx.json"
	for label in title=shikiri licenses=Apache-2.0 "version=$version" \
		${revision:+"revision=$revision"} ${source:+"source=$source"}; do
		labels+=(--config.label "org.opencontainers.image.$label")
	done
	archive -C "$root" . >"$work/layer.tar"
	umoci new --image "$image"
	umoci raw add-layer --image "$image" --history.created "$created" "$work/layer.tar"
	umoci config --image "$image" --no-history --created "$created" --architecture "$2" "${labels[@]}" \
		--config.user 65532:65532 --config.env PATH=/usr/bin --config.entrypoint shikirid
}

compile_image() { # TAG ARCH
	local dir=$here/../../build-image/$2
	"$here/compile.sh" "$2" "$dir" >&2
	add_image "$1" "$2" "$dir/meson" "$dir/sysroot"
}

umoci init --layout "$work/oci"
if [[ $build ]]; then
	add_image "$version" "$(dpkg --print-architecture)" "$build"
elif [[ $arch ]]; then
	compile_image "$version" "$arch"
else
	compile_image amd64 amd64
	compile_image arm64 arm64
	python3 "$here/index.py" "$work/oci" "$version"
fi
umoci gc --layout "$work/oci"

if [[ $out ]]; then
	archive --mode=u=rwX,go=rX -C "$work/oci" oci-layout index.json blobs >"$out"
	echo "wrote $out"
fi
if [[ $ref ]]; then
	[[ ${ref##*/} == *:* ]] || ref+=:$version
	skopeo copy --quiet --all "${push_flags[@]}" --digestfile "$work/digest" \
		"oci:$work/oci:$version" "docker://$ref"
	echo "pushed $ref@$(<"$work/digest")"
fi
