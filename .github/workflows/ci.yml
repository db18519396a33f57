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
  select:
    runs-on: ubuntu-latest
    outputs:
      stages: ${{ steps.select.outputs.stages }}
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0
      - id: select
        env:
          BASE: ${{ github.event.pull_request.base.sha || github.event.before }}
        run: |
          if [ "$GITHUB_EVENT_NAME" = schedule ]; then
            stages="stores rigs packaging runbooks search slow life"
          else
            stages="check quick full seeds releases $(.ci/triggered "$BASE" || echo stores rigs packaging runbooks)"
          fi
          echo "stages=$(jq --compact-output --null-input '$ARGS.positional' --args $stages)" >> "$GITHUB_OUTPUT"

  stage:
    needs: select
    name: ${{ matrix.stage }}
    runs-on: ubuntu-latest
    container:
      image: debian:12 # the stages install Debian's packages
      options: --init # reaps the servers that tests kill
    timeout-minutes: ${{ matrix.stage == 'slow' && 180 || 90 }}
    strategy:
      fail-fast: false
      matrix:
        stage: ${{ fromJSON(needs.select.outputs.stages) }}
    steps:
      - run: apt-get update -qq && apt-get install -y -qq git curl unzip openssl procps
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # the last release is built from the history
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 25
      - uses: actions/cache@v4
        with:
          path: /root/.m2/repository # Java ignores the container's HOME
          key: maven-${{ matrix.stage }}-${{ hashFiles('pom.xml', '*/pom.xml', '*/*/pom.xml') }}
          restore-keys: maven-${{ matrix.stage }}-
      - uses: actions/cache@v4
        if: matrix.stage == 'releases'
        with:
          path: target/releases
          key: releases-${{ hashFiles('.ci/stages/releases', 'docs/operations/UPGRADING.md') }}
      - run: git config --global --add safe.directory "$PWD"
      - run: .ci/run ${{ matrix.stage }}

  # The README's commands. The stages need Debian.
  laptop:
    name: ${{ matrix.os }}
    runs-on: ${{ matrix.os }}
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        os: [windows-latest, macos-latest]
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - run: ./mvnw --batch-mode --no-transfer-progress --fail-at-end verify
      - run: java -jar raft-examples/target/raft-examples.jar demo
