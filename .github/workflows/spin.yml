# Checks the Promela models when one changes. They run no code of the product, so no other change can affect the result.
name: spin

on:
  push:
    branches: [main]
    paths: ["tests/model/spin/**"]
  pull_request:
    paths: ["tests/model/spin/**"]

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    container: debian:12
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - run: scripts/test spin
