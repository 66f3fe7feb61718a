#!/bin/sh
# Tells a user whose system cannot build shikiri how to get one that can.
cat >&2 <<'TEXT'
shikiri builds on Debian 12 and 13, with Python 3.15 and with GCC 16 or Clang 22. The libraries of
Ubuntu 22.04 and RHEL 9 are too old, and macOS builds only the CLI.
To build in a container instead, delete the folder "build" if there is one. Then start this container
in the repository root, and repeat your command in it:
    docker run --rm -it -v "$PWD:/src" -w /src -e CC=clang-22 python:3.15-trixie bash
TEXT
