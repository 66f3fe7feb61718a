name: test

on:
  pull_request:
  push:
    branches: [main]

permissions:
  contents: read

concurrency:
  group: test-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

defaults:
  run:
    shell: bash

jobs:
  linux:
    strategy:
      fail-fast: false
      matrix:
        include:
        - {debian: 12, image: "python:3.15-bookworm", cc: clang-22, command: .ci/run}
        - {debian: 13, image: "gcc:16-trixie", cc: gcc, command: test/run.sh}
    runs-on: ubuntu-24.04
    container:
      image: ${{ matrix.image }}
      # The e2e suite creates namespaces, and tests wait for orphaned processes to be reaped.
      options: --privileged --init
    env:
      CC: ${{ matrix.cc }}
    timeout-minutes: 240
    steps:
    - uses: actions/checkout@v7
      with:
        fetch-depth: 0
        persist-credentials: false
    - uses: actions/setup-python@v7
      if: matrix.cc == 'gcc' # The other image has Python.
      with:
        python-version-file: .python-version
    - uses: actions/setup-go@v7
      with:
        go-version-file: test/e2e/go.mod
        cache: false
    - uses: actions/setup-node@v7
      with:
        node-version: 26
    - uses: mamba-org/setup-micromamba@v3
      with:
        init-shell: none
    - name: Test
      run: |
        git config --system --add safe.directory '*'
        ${{ matrix.command }}
    - uses: actions/upload-artifact@v6
      if: failure()
      with:
        name: logs-debian-${{ matrix.debian }}
        path: build-logs/*.log

  macos:
    runs-on: macos-15
    timeout-minutes: 30
    steps:
    - uses: actions/checkout@v7
      with:
        persist-credentials: false
    - name: Build the CLI as docs/reference/installation.md says
      run: |
        brew bundle --file deploy/Brewfile
        llvm=$(brew --prefix llvm) python=$(brew --prefix python@3.15)
        export CC="$llvm/bin/clang" PATH="$python/libexec/bin:$PATH"
        meson setup build -Ddaemon=false --prefix ~/.local --pkg-config-path "$(brew --prefix curl)/lib/pkgconfig"
        meson install -C build
    - name: Run it on the example cluster
      run: ~/.local/bin/shikirictl assess -f deploy/example/cluster.json
