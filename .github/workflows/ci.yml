name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "0 2 * * 0"

permissions:
  contents: read

jobs:
  stage:
    name: ${{ matrix.stage }}
    runs-on: ubuntu-latest
    container:
      image: debian:12 # the stages install Debian's packages
      options: --init # reaps the servers that tests kill
    timeout-minutes: ${{ matrix.stage == 'soak' && 300 || 90 }}
    strategy:
      fail-fast: false
      matrix:
        stage: ${{ fromJSON(github.event_name == 'schedule' && '["soak"]' || '["check", "quick", "full", "bundle", "seeds", "releases"]') }}
    steps:
      - run: apt-get update -qq && apt-get install -y -qq git curl unzip openssl procps
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # releases are built from the history
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: | # the last one is the default
            25
            17
      - run: git config --global --add safe.directory "$PWD"
      - run: .ci/run ${{ matrix.stage }}
