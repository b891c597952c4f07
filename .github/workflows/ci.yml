name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  checks:
    if: github.event_name != 'schedule'
    runs-on: ubuntu-latest
    # .ci/run installs Debian's packages of Apache ZooKeeper and its clients, for which it must be root.
    container:
      image: node:24-bookworm
      options: --init
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v4
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: .ci/run

  image:
    if: github.event_name != 'schedule'
    runs-on: ubuntu-latest
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v4
      - run: docker build --tag zoocheck .
      - name: Start a server, and write a node
        run: |
          docker run --detach --name server zoocheck
          timeout 60 sh -c 'until docker exec server zkServer.sh health; do sleep 1; done'
          docker exec server zkCli.sh create /checked yes

  models:
    if: github.event_name != 'schedule'
    runs-on: ubuntu-latest
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: 24
      - run: npm ci
      - run: npm run check:model -- --engine docker

  # Each night has a new seed. A violation fails the job, and the output ends with the command that repeats it.
  campaigns:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-latest
    timeout-minutes: 150
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: 24
      - run: npm ci
      - run: npm run campaign -- all --minutes 120
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: corpus
          path: properties/corpus
