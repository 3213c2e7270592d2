# Runs scripts/soak, which resumes from the previous night's results. A failed run keeps the log of each failure, and prints how
# to replay it.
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
  soak:
    runs-on: ubuntu-24.04
    timeout-minutes: 360 # the steps that have begun after four hours still finish
    container:
      image: debian:12
      options: --privileged --init
    steps:
      - name: Install what the checkout needs
        run: apt-get update -q && apt-get install -qy --no-install-recommends ca-certificates git curl bzip2 libatomic1 libicu72
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0 # the released versions are built from their commits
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
      - uses: actions/cache/restore@v5
        with:
          path: |
            build/soak
            build/asan/tests/model/fuzz/found
          key: soak-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: soak-
      - name: Soak
        run: git config --global --add safe.directory "$PWD" && scripts/soak --minutes 240
        env:
          FAIL_ON_SKIP: 1
      - if: always()
        uses: actions/cache/save@v5
        with:
          path: |
            build/soak
            build/asan/tests/model/fuzz/found
          key: soak-${{ github.run_id }}-${{ github.run_attempt }}
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: soak-${{ github.sha }}
          path: |
            build/soak
            build/asan/tests/model/fuzz/found
