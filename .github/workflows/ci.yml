# Runs the tests of .ci/run for each push to main and each pull request.
name: ci

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: true

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    container:
      image: debian:12
      # The tests make namespaces and mounts. --init collects the processes that they kill.
      options: --privileged --init
    steps:
      - name: Install what the checkout needs
        run: apt-get update -q && apt-get install -qy --no-install-recommends ca-certificates git
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0 # the checks compare with earlier commits
          persist-credentials: false
      - name: Test
        run: git config --global --add safe.directory "$PWD" && .ci/run
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: logs
          path: build/logs
