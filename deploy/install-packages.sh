#!/usr/bin/env bash
# usage: deploy/install-packages.sh PACKAGE...
# Installs those of the Debian packages that are missing, as root or with sudo. Without apt, it only
# prints the names.
# It never removes a package: a conflict with an installed one is an error.
set -euo pipefail

if ! command -v apt-get >/dev/null || ! command -v dpkg-query >/dev/null; then
	echo "This system has no apt. If a step fails, install its equivalents of these Debian packages:"
	printf '%s\n' "$@" | paste -sd ' ' | fold -sw 100 | sed 's/^/    /'
	exit 0
fi >&2

is_installed() {
	[[ $(dpkg-query -W -f '${db:Status-Status}\n' "$1" 2>/dev/null) =~ (^|$'\n')installed ]]
}

# shikiri works with either flavour of libcurl, and their development packages conflict.
is_satisfied() {
	is_installed "$1" || { [[ $1 == libcurl4-gnutls-dev ]] && is_installed libcurl4-openssl-dev; }
}

missing=()
for package in "$@"; do
	is_satisfied "$package" || missing+=("$package")
done
((${#missing[@]})) || exit 0
echo "installing ${#missing[@]} missing packages: ${missing[*]}"
apt=(env DEBIAN_FRONTEND=noninteractive apt-get -q -o DPkg::Lock::Timeout=300)
if ((EUID != 0)); then
	# sudo asks for a password only at a terminal, and fails at once without one.
	if ! command -v sudo >/dev/null || ! sudo true; then
		echo "Cannot use sudo. Run as root: apt-get install --no-remove --no-install-recommends ${missing[*]}" >&2
		exit 1
	fi
	apt=(sudo "${apt[@]}")
fi

log=$(mktemp)
trap 'rm -f "$log"' EXIT
# An unreachable source fails the update, but the other sources may have every package.
"${apt[@]}" update >"$log" 2>&1 || true
if ! "${apt[@]}" install -y --no-remove --no-install-recommends "${missing[@]}" >>"$log" 2>&1 </dev/null; then
	tail -n 15 "$log" >&2
	echo "apt-get could not install: ${missing[*]}" >&2
	exit 1
fi
