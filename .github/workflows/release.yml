# A tag vX.Y.Z publishes the image and the chart to the registry in the repository variable
# REGISTRY, and attaches them, the SBOMs and the Debian package to a GitHub release. See CONTRIBUTING.md.
name: release

on:
  push:
    tags: ["v[0-9]+.[0-9]+.[0-9]+*"]

permissions:
  contents: read

defaults:
  run:
    shell: bash

env:
  REGISTRY: ${{ vars.REGISTRY }}

jobs:
  build:
    runs-on: ubuntu-24.04
    container:
      image: python:3.15-slim-bookworm # Debian 12 for the package; the image gets Debian 13's libraries on any build machine
      options: --init
    env:
      CC: clang-22
    timeout-minutes: 90
    steps:
    - name: Install git, so that the checkout has its history
      run: apt-get update && apt-get install -y --no-remove --no-install-recommends debhelper git
    - uses: actions/checkout@v7
      with:
        fetch-depth: 0
        persist-credentials: false
    - name: Check the registry and the versions
      run: |
        : "${REGISTRY:?set the repository variable REGISTRY to HOST/OWNER}"
        git config --global --add safe.directory "$PWD"
        version=${GITHUB_REF_NAME#v}
        set -x
        grep -Fx "  version: '$version'," meson.build
        grep -Fx "version: $version" deploy/chart/Chart.yaml
        grep -Fx "appVersion: $version" deploy/chart/Chart.yaml
    - name: Install the build tools and test
      run: test/run.sh --quick && test/run.sh --suite arm64
    - name: Build the package and the image
      run: |
        deploy/deb/build.sh dist
        deploy/image/build.sh dist/shikiri-image.tar --sbom dist --source "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY"
    - name: Run the example from the installed package
      run: apt-get install -y --no-remove ./dist/*.deb && /usr/share/shikiri/demo.sh
    - uses: actions/upload-artifact@v6
      with:
        name: dist
        path: dist
        if-no-files-found: error

  publish:
    needs: build
    runs-on: ubuntu-24.04 # has gh, helm, skopeo and yq
    timeout-minutes: 15
    permissions:
      contents: write
    steps:
    - uses: actions/checkout@v7
      with:
        persist-credentials: false
    - uses: actions/download-artifact@v7
      with:
        name: dist
        path: dist
    - name: Log in to the registry
      env:
        USERNAME: ${{ vars.REGISTRY_USER }}
        PASSWORD: ${{ secrets.REGISTRY_PASSWORD }}
      run: |
        skopeo login --username "$USERNAME" --password-stdin "${REGISTRY%%/*}" <<<"$PASSWORD"
        helm registry login --username "$USERNAME" --password-stdin "${REGISTRY%%/*}" <<<"$PASSWORD"
    - name: Push the image, and a chart that defaults to it
      run: |
        skopeo copy --all oci-archive:dist/shikiri-image.tar "docker://$REGISTRY/shikiri:${GITHUB_REF_NAME#v}"
        yq --inplace '.image.repository = strenv(REGISTRY) + "/shikiri"' deploy/chart/values.yaml
        helm package deploy/chart --destination dist
        helm push dist/shikiri-*.tgz "oci://$REGISTRY/charts"
    - name: Create the release
      env:
        GH_TOKEN: ${{ github.token }}
        PRERELEASE: ${{ contains(github.ref_name, '-') }}
      working-directory: dist
      run: |
        # GitHub would replace the "~" in a release candidate's name, after the checksums are made.
        for file in ./*~*; do [[ ! -e $file ]] || mv "$file" "${file//\~/.}"; done
        sha256sum shikiri* >SHA256SUMS
        gh release create "$GITHUB_REF_NAME" --verify-tag --generate-notes --prerelease="$PRERELEASE" ./*
