#!/usr/bin/env bash
# usage: test/arm64.sh [ARGUMENT of test/scenario/run.py]...
# Builds the container image for both architectures, and runs the scenarios on the programs and
# libraries of its arm64 half, under qemu. qemu does not show arm64's weaker memory ordering.
set -euo pipefail

top=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd -P)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

"$top/deploy/image/build.sh" "$work/image.tar"
for arch in amd64 arm64; do
	skopeo --override-arch $arch copy --quiet "oci-archive:$work/image.tar" "oci:$work/oci:$arch"
	umoci raw unpack --rootless --image "$work/oci:$arch" "$work/$arch"
	grep -x 'VERSION_ID="13"' "$work/$arch/etc/os-release"
	if readelf --dynamic "$work/$arch"/usr/bin/* | grep -E 'RUNPATH|RPATH|\[lib(gcc|atomic|clang|unwind)'; then
		echo "the $arch programs need a library of the compiler" >&2
		exit 1
	fi
done

wrap() { # ARCH CPU PROGRAM: qemu looks for each absolute path in the image first
	mkdir -p "$work/$1-build/cmd/$3"
	printf '#!/usr/bin/env bash\nexec qemu-%s -L %q %q "$@"\n' "$2" "$work/$1" "$work/$1/usr/bin/$3" \
		>"$work/$1-build/cmd/$3/$3"
	chmod +x "$work/$1-build/cmd/$3/$3"
	"$work/$1-build/cmd/$3/$3" --version
}

for program in shikirid shikirictl; do
	wrap amd64 x86_64 $program
	wrap arm64 aarch64 $program
done
# Graviton2's core. qemu's default has pointer authentication, which is slow to emulate.
QEMU_CPU=neoverse-n1 SHIKIRI_BUILD=$work/arm64-build python3 "$top/test/scenario/run.py" "$@"
