# Runs each part of `scripts/test nightly` in a job of its own, with a new seed. A failed job prints the command that replays it.
# docs/internals/contributing.md says which failures block a release.
name: nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: nightly

jobs:
  list:
    runs-on: ubuntu-24.04
    outputs:
      parts: ${{ steps.list.outputs.parts }}
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - id: list
        run: |
          parts=$(scripts/test --list nightly)
          echo "parts=$(jq -Rnc '[inputs]' <<<"$parts")" >>"$GITHUB_OUTPUT"

  test:
    needs: list
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(needs.list.outputs.parts) }}
    runs-on: ubuntu-24.04
    timeout-minutes: 300
    container:
      image: debian:12
      options: --privileged --init
    steps:
      - name: Install what the checkout needs
        run: apt-get update -q && apt-get install -qy --no-install-recommends ca-certificates git curl bzip2 libatomic1 libicu72
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0 # the previous release is built from its commit
          persist-credentials: false
      - uses: actions/setup-dotnet@v5
        with:
          dotnet-version: 11.0.x
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      - uses: mamba-org/setup-micromamba@v2 # for MySQL, other Redis versions, zig, helm and actionlint
        with:
          init-shell: none
      - name: Continue with the inputs that the fuzzers have found
        if: matrix.part == 'fuzz'
        uses: actions/cache@v5
        with:
          path: build/asan/tests/model/fuzz/found
          key: fuzz-corpus-${{ github.run_id }}
          restore-keys: fuzz-corpus-
      - name: Test
        run: git config --global --add safe.directory "$PWD" && scripts/test "$PART"
        env:
          PART: ${{ matrix.part }}
          FAIL_ON_SKIP: 1
      - if: always()
        uses: actions/upload-artifact@v7
        with:
          name: logs-${{ matrix.part }}
          path: |
            build/logs
            build/asan/tests/model/fuzz/found
