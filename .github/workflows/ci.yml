name: CI

on:
  push:
  pull_request:

permissions:
  contents: read

jobs:
  ci:
    runs-on: ubuntu-latest
    # .ci/run installs Debian's Chromium.
    container: node:24-bookworm
    timeout-minutes: 40
    steps:
      - uses: actions/checkout@v4
      - run: bash .ci/run

  # The conformance tests of other people's servers and packages run each night.
  package-and-servers:
    runs-on: ubuntu-latest
    container: node:24-bookworm
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v4
      - run: npm ci
      - run: npm run test:package
      - run: npx vitest run --project conformance conformance/whole
        if: ${{ !cancelled() }}
