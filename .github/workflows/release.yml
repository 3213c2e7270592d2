# For a tag such as v1.2.3: makes the files of a release, tests them, and attaches them to a draft.
# docs/internals/contributing.md has the steps around it.
name: release

on:
  push:
    tags: ["v[0-9]*"]

permissions:
  contents: read

jobs:
  make:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    container:
      image: debian:12
      # For the Docker engine that builds the image, and the bare systems of the tests.
      options: --privileged --init
    env:
      CONTACT: ${{ vars.PACKAGE_CONTACT }}
    steps:
      - name: Install what the checkout needs
        run: apt-get update -q && apt-get install -qy --no-install-recommends ca-certificates git curl libicu72 xz-utils
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: azure/setup-helm@v5
      - uses: actions/setup-dotnet@v5
        with:
          dotnet-version: 11.0.x
      - uses: mlugg/setup-zig@v2
        with:
          version: 0.15.2
      - name: Install the tools
        run: git config --global --add safe.directory "$PWD" && scripts/setup release
      - name: Make the files
        run: scripts/release --tag "$GITHUB_REF_NAME" --contact "$CONTACT" --out build/dist/files packages amd64 arm64 image chart nuget
      - name: Test the files
        run: python3 tests/release/test_files.py --complete build/dist/files
      - uses: actions/upload-artifact@v7
        with:
          name: files
          path: build/dist/files
          if-no-files-found: error

  draft:
    needs: make
    runs-on: ubuntu-24.04
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: files
      - name: Attach the files to a draft
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: sha256sum --check SHA256SUMS && gh release create "$GITHUB_REF_NAME" --draft --verify-tag --title "$GITHUB_REF_NAME" --notes "See CHANGELOG.md." ./*
