#!/usr/bin/env bash
# usage: deploy/venv.sh SUITE...
# Installs the packages of requirements.txt that these suites need into the virtual environment
# build-venv, and prints the folder of its programs. The suite "build" needs only meson.
set -euo pipefail

top=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd -P)
cd "$top"
venv=$top/build-venv
wanted=$(<.python-version)

found=$(python3 -c 'import platform; print(platform.python_version())') || found=
if [[ -z $found ]] || ! printf '%s\n' "$wanted" "$found" | sort -VC; then
	echo "shikiri needs Python $wanted or later, but python3 is ${found:-missing}." \
		"Install it (https://www.python.org/downloads/), and put it first on your PATH." >&2
	deploy/suggest-container.sh
	exit 1
fi

packages=()
while read -ra words; do
	for pattern in "${words[@]:2}"; do
		for suite in "$@"; do
			# shellcheck disable=SC2053 # It is a pattern.
			[[ $suite != $pattern ]] || packages+=("${words[0]}")
		done
	done
done < <(grep -v '^#' requirements.txt)

exec 9<requirements.txt # The lock needs no file of its own.
flock 9
# An environment records absolute paths, and a container has the checkout and Python elsewhere.
origin="$top $(python3 -c 'import os, sys; print(os.path.realpath(sys.base_prefix), sys.version)')"
if [[ $(cat "$venv/origin" 2>/dev/null) != "$origin" ]]; then
	python3 -m venv --clear "$venv"
	echo "$origin" >"$venv/origin"
fi >&2
"$venv/bin/python3" -m pip install --quiet --disable-pip-version-check --constraint requirements.txt "${packages[@]}" >&2
echo "$venv/bin"
