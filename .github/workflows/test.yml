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
        - {debian: 12, command: .ci/run}
        - {debian: 13, command: test/run.sh}
    runs-on: ubuntu-24.04
    container:
      image: debian:${{ matrix.debian }}
      # The e2e suite creates namespaces, and tests wait for orphaned processes to be reaped.
      options: --privileged --init
    timeout-minutes: 240
    steps:
    - name: Install git, so that the checkout has its history
      run: apt-get update && apt-get install -y --no-remove --no-install-recommends ca-certificates git
    - uses: actions/checkout@v5
      with:
        fetch-depth: 0
        persist-credentials: false
    - uses: azure/setup-kubectl@v5
      with:
        version: v1.34.3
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
    - uses: actions/checkout@v5
      with:
        persist-credentials: false
    - name: Build the CLI as docs/reference/installation.md says
      run: |
        brew bundle --file deploy/Brewfile
        meson setup build -Ddaemon=false --prefix ~/.local --pkg-config-path "$(brew --prefix curl)/lib/pkgconfig"
        meson install -C build
    - name: Run it on the example cluster
      run: ~/.local/bin/shikirictl assess -f deploy/example/cluster.json
