#!/bin/sh
# Tells a user whose system cannot build shikiri how to get one that can.
cat >&2 <<'TEXT'
shikiri builds on Debian 12 and 13. Ubuntu 22.04 and RHEL 9 are too old, and macOS builds only the CLI.
On another system, delete the folder "build" if there is one. Then start this container in the
repository root, and repeat your command in it:
    docker run --rm -it -v "$PWD:/src" -w /src debian:13
TEXT
