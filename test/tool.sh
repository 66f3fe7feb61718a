#!/usr/bin/env bash
# usage: test/tool.sh NAME
# Prints the path of a program that the tests need in a newer version than Debian's. Prefers a recent
# enough one on PATH. Otherwise installs it into build-tools, with micromamba if present, or else with Go.
# Each version is the newest that could be installed from conda-forge.
set -euo pipefail

top=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd -P)
name=${1:-}
case $name in
helm)
	oldest=3.19.0 version=4.2.0 version_args=(version --short)
	conda_package=kubernetes-helm go_package=helm.sh/helm/v4/cmd/helm
	;;
kubectl)
	oldest=1.34.0 version=1.34.3 version_args=(version --client)
	conda_package=kubernetes-client go_package=
	;;
actionlint)
	oldest=1.7.7 version=1.7.12 version_args=(-version)
	conda_package=actionlint go_package=github.com/rhysd/actionlint/cmd/actionlint
	;;
kyverno)
	oldest=1.17.0 version=1.17.1 version_args=(version)
	conda_package=kyverno-cli go_package=
	;;
cppcheck)
	oldest=2.20.1 version=2.20.1 version_args=(--version)
	conda_package=cppcheck go_package=
	;;
shellcheck)
	oldest=0.11.0 version=0.11.0 version_args=(--version)
	conda_package=shellcheck go_package=
	;;
*) echo "tool.sh: unknown tool \"$name\"" >&2 && exit 64 ;;
esac

found=$("$name" "${version_args[@]}" 2>/dev/null | grep -oE '[0-9]+(\.[0-9]+)+' | head -n 1) || true
if [[ $found ]] && printf '%s\n' "$oldest" "$found" | sort -VC; then
	command -v "$name"
	exit
fi

prefix=$top/build-tools/$name-$version

install_prebuilt() {
	command -v micromamba >/dev/null &&
		micromamba create --quiet --yes --prefix "$prefix" --override-channels --channel conda-forge \
			"$conda_package=$version"
}

install_from_source() {
	[[ $go_package && $(command -v go) ]] || { echo "tool.sh: install $name $oldest or later, or micromamba" && exit 69; }
	GOBIN=$prefix/bin GOTOOLCHAIN=local CGO_ENABLED=0 go install -trimpath "$go_package@v$version"
}

mkdir -p "$top/build-tools"
exec 9>"$prefix.lock"
flock 9
if [[ ! -x $prefix/bin/$name ]]; then
	install_prebuilt >&2 || install_from_source >&2
fi
echo "$prefix/bin/$name"
