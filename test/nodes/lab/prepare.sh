#!/usr/bin/env bash
# usage: prepare.sh CACHE
# Downloads and builds the lab's programs and images. Installs nothing on the machine.
# shellcheck disable=SC2317 # `step` calls the functions
set -euo pipefail

# These are the newest versions that could be installed from conda-forge. The lab has a Python of its
# own, because its user may be unable to read the caller's.
KUBERNETES=1.34.3
CONDA=("kubernetes-"{server,node,client}"=$KUBERNETES" kubernetes-helm=4.2.0 etcd=3.4.16 coredns=1.8.4 runc=1.4.1
	python=3.15)
DEBIAN=(containerd containernetworking-plugins busybox-static)
PLUGIN=github.com/NVIDIA/k8s-device-plugin PLUGIN_VERSION=v0.20.2
DRA=sigs.k8s.io/dra-driver-nvidia-gpu DRA_VERSION=v0.0.0-20260501153326-b77ab3ca37c7
# The libraries that the device plugin uses, so that Go reuses most of its build for the DRA driver.
DRA_KUBERNETES=36.3
# The release that the upgrade test starts from.
RELEASED=82a12c87

here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd -P)
top=${here%/test/nodes/lab}
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$1"

export GOTOOLCHAIN=local CGO_ENABLED=1
# go-nvml resolves NVML's symbols lazily, after dlopen.
export CGO_LDFLAGS='-Wl,--unresolved-symbols=ignore-in-object-files -Wl,-z,lazy'

step() { # FUNCTION INPUT...: runs the function, unless it has completed with these inputs
	[[ $(cat "done/$1" 2>/dev/null) != "${*:2}" ]] || return 0
	echo "preparing: $1"
	rm -f "done/$1"
	"$1"
	echo "${*:2}" >"done/$1"
}

module_directory() { go mod download -json "$1" | sed -n 's/.*"Dir": "\(.*\)",/\1/p'; }

conda_packages() {
	rm -rf conda
	micromamba create --quiet --yes --prefix "$PWD/conda" --relocate-prefix /mnt/cache/conda \
		--override-channels --channel conda-forge "${CONDA[@]}"
}

debian_packages() {
	rm -rf deb
	(cd "$work" && apt-get -qq download "${DEBIAN[@]}")
	for package in "$work"/*.deb; do dpkg-deb --extract "$package" deb; done
}

device_plugin() {
	GOBIN=$PWD/bin go install -trimpath -ldflags '-s -w' \
		"$PLUGIN/cmd/"{nvidia-device-plugin,gpu-feature-discovery,config-manager}"@$PLUGIN_VERSION"
	rm -rf nvidia-chart
	cp -r --no-preserve=mode "$(module_directory $PLUGIN@$PLUGIN_VERSION)/deployments/helm/nvidia-device-plugin" nvidia-chart
}

dra_driver() {
	mkdir "$work/dra"
	{
		printf 'module lab\ngo 1.27\n'
		printf 'require %s\n' "$PLUGIN $PLUGIN_VERSION" "$DRA $DRA_VERSION" "k8s.io/kubernetes v1.$DRA_KUBERNETES" \
			k8s.io/{component-base,dynamic-resource-allocation,kubelet,mount-utils}" v0.$DRA_KUBERNETES"
		awk -v to=v0.$DRA_KUBERNETES '/=> .\/staging/ {print "replace", $1, "v0.0.0 =>", $1, to}' \
			"$(module_directory k8s.io/kubernetes@v1.$DRA_KUBERNETES)/go.mod"
	} >"$work/dra/go.mod"
	# The driver panics without a version.
	go build -C "$work/dra" -mod=mod -trimpath -ldflags "-s -w -X $DRA/internal/info.version=v26.4.0" -o "$PWD/bin" \
		$DRA/cmd/gpu-kubelet-plugin
}

mock_nvml() {
	local headers
	headers=$(module_directory "$(go version -m bin/nvidia-device-plugin | awk '$2 ~ /go-nvml$/ {print $2 "@" $3}')")/pkg/nvml
	# Every function that nvml.c leaves out returns NVML_ERROR_NOT_SUPPORTED.
	grep -oE 'DECLDIR +nvml\w+' "$headers/nvml.h" |
		awk '!seen[$2]++ {print "__attribute__((weak)) int " $2 "(void) { return 3; }"}' >"$work/stubs.c"
	gcc -Wall -Werror -O1 -fno-strict-aliasing -shared -fPIC -I"$headers" -o libnvidia-ml.so.1 "$here/nvml.c" "$work/stubs.c"
}

add_shell() { # ROOT
	install -D deb/bin/busybox "$1/bin/busybox"
	deb/bin/busybox --list | grep -vx busybox | while read -r applet; do ln -s busybox "$1/bin/$applet"; done
	install -d -m 1777 "$1/tmp"
}

add_libraries() { # ROOT PROGRAM
	ldd "$2" | grep -oE '/[^ ]+\.so[^ :]*' | while read -r library; do install -D "$library" "$1$library"; done
}

pack_image() { # ROOT REPOSITORY TAG [UMOCI-CONFIG-FLAG...]
	local image=$1.oci:$3
	tar -C "$1" -cf "$1.tar" .
	umoci init --layout "$1.oci"
	umoci new --image "$image"
	umoci raw add-layer --image "$image" "$1.tar"
	umoci config --image "$image" --config.env PATH=/usr/local/bin:/usr/bin:/bin "${@:4}"
	mkdir -p "oci/${2%/*}"
	tar -C "$1.oci" -cf "oci/$2.tar" oci-layout index.json blobs
}

# Also the sandbox image. Its command stands in for pause.
shell_image() {
	add_shell "$work/shell"
	pack_image "$work/shell" lab.invalid/shell 1 --config.cmd sh --config.cmd -c --config.cmd 'trap exit TERM; sleep 1d & wait'
}

# Like NVIDIA's CUDA images, it asks the container toolkit for every GPU.
cuda_image() {
	add_shell "$work/cuda"
	pack_image "$work/cuda" lab.invalid/cuda 1 --config.env NVIDIA_VISIBLE_DEVICES=all
}

# The next two have the names that the charts ask for, so that nothing is pulled.
scheduler_image() {
	install -D conda/bin/kube-scheduler "$work/scheduler/usr/local/bin/kube-scheduler"
	add_libraries "$work/scheduler" /bin/true # ldd calls kube-scheduler static, but it needs the loader
	pack_image "$work/scheduler" registry.k8s.io/kube-scheduler v$KUBERNETES
}

nvidia_image() {
	local root=$work/nvidia
	add_shell "$root"
	add_libraries "$root" bin/nvidia-device-plugin
	install -D -t "$root/usr/lib/x86_64-linux-gnu" libnvidia-ml.so.1
	install -D -t "$root/usr/bin" bin/{gpu-feature-discovery,config-manager}
	install -D -t "$root/opt" bin/nvidia-device-plugin
	install "$here/device-plugin.sh" "$root/usr/bin/nvidia-device-plugin"
	pack_image "$root" nvcr.io/nvidia/k8s-device-plugin $PLUGIN_VERSION
}

released_shikiri() {
	git -C "$top" cat-file -e $RELEASED ||
		{ echo "the nodes suite needs the commit $RELEASED; run: git fetch --unshallow" >&2 && exit 69; }
	rm -rf released
	mkdir released
	git clone --quiet --shared --no-checkout "$top" "$work/released"
	git -C "$work/released" checkout --quiet --detach $RELEASED
	meson setup "$work/released"{/build,} -Doptimization=0 -Ddebug=false -Dtests=false >/dev/null
	ninja --quiet -C "$work/released/build" cmd/shikirid/shikirid cmd/shikirictl/shikirictl
	"$work/released/deploy/image/build.sh" released/shikiri.tar --build "$work/released/build"
	cp -r "$work/released/deploy/chart" released
}

# The images are cheap, so any change to their sources rebuilds them.
sources=$(cat "$here"/{prepare.sh,nvml.c,device-plugin.sh} | sha256sum)
mkdir -p bin "done"
step conda_packages "${CONDA[@]}"
step debian_packages "${DEBIAN[@]}"
step device_plugin $PLUGIN_VERSION
step dra_driver $PLUGIN_VERSION $DRA_VERSION $DRA_KUBERNETES
step mock_nvml "$sources"
step shell_image "$sources"
step cuda_image "$sources"
step scheduler_image "$sources"
step nvidia_image "$sources"
step released_shikiri $RELEASED
