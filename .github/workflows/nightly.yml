name: Nightly

on:
  schedule:
    - cron: "17 1 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  long:
    runs-on: ubuntu-latest
    # The tests use Debian's servers and Chromium.
    container: { image: "node:26-bookworm", options: --init }
    timeout-minutes: 360
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2]
    steps:
      - uses: actions/checkout@v7
      - run: apt-get -qq update && apt-get -qq install --no-install-recommends chromium
      - run: npm ci
      - run: npm run test:long -- --shard=${{ matrix.shard }}/2
      # It needs the packages that the conformance tests have installed.
      - run: npx tsc -p test/conformance/packages && npx tsc -p test/conformance/applications
        if: ${{ !cancelled() && matrix.shard == 1 }}

  site:
    runs-on: ubuntu-latest
    container: { image: "node:26-bookworm", options: --init }
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
      - run: apt-get -qq update && apt-get -qq install --no-install-recommends chromium
      - run: npm ci
      - run: npm run docs && TOUCHSTONE_ALL=true npm run docs:check

  # The command uses unstable parts of effect. This job notices when a new release changes them.
  newest-effect:
    runs-on: ubuntu-latest
    container: { image: "node:26-bookworm", options: --init }
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v7
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: npm ci && npm run tools
      - run: bash .ci/newest-effect
