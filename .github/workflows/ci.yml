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
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v7
        with:
          # Some tests load earlier releases from the history.
          fetch-depth: 0
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: .ci/run

  image:
    if: github.event_name != 'schedule'
    runs-on: ubuntu-latest
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v7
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
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 24
      - run: npm ci
      - run: npm run check:model -- --engine docker

  # The nightly tier, with all programs that its tests need. tools/nightly/shards.ts has the number of shards.
  nightly:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17, 18, 19, 20, 21, 22]
    runs-on: ubuntu-latest
    # For the emulated machine, mmdebstrap needs Debian's keys, and mounts file systems. QEMU uses /dev/kvm.
    container:
      image: node:24-bookworm
      options: --init --privileged
    timeout-minutes: 90
    env:
      ZOOCHECK_APACHE: required
      ZOOCHECK_CVC5: required
      ZOOCHECK_EMULATION: required
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - name: Install Debian's packages
        run: |
          apt-get update
          apt-get install --yes --no-install-recommends default-jdk-headless maven zookeeper libslf4j-java \
            python3-kazoo python3-pip python3-pytest python3-pytest-timeout python3-mock python3-objgraph python3-eventlet python3-gevent \
            qemu-system-x86 qemu-user mmdebstrap fakeroot e2fsprogs nftables iproute2
      # The programs of Kubernetes come from conda-forge.
      - uses: mamba-org/setup-micromamba@v2
      - uses: dtolnay/rust-toolchain@stable
      - uses: actions/setup-go@v6
        with:
          go-version-file: examples/etcd-raft/go.mod
      # The solver cvc5 confirms the proofs. Debian's version is too weak for them.
      - run: "python3 -m pip install --break-system-packages --only-binary :all: cvc5==1.4.2"
      - run: npm ci
      - run: for release in 3.9.4 3.6.4 3.5.10 3.4.14; do npm run setup:apache -- $release; done
      - run: npm run test:nightly -- --shard ${{ matrix.shard }}

  # Explorations, and the models that .ci/run leaves out.
  searches:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-latest
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 24
      - run: npm ci
      - run: npm run check:model -- --engine embedded
      - run: npm run explore -- elections
      - run: npm run explore -- zab --bound sync-crash
      - run: npm run setup:tlc
      - name: A model of each kind on TLC without Docker, and liveness
        run: npm run check:model -- --engine tlc --model vote-order,crash,live,mutant-stale-vote-epoch,zab-cut,sync-crash,recovery-sync,session-moves

  # The tests check the content of the package. This job also lets npm build and install it, from a fresh clone.
  installations:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-latest
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      - uses: actions/setup-node@v7
        with:
          node-version: 20
      - run: npm pack
      - name: Install the package file and the repository, and run a check in each
        run: |
          check='npx zoocheck check-model --engine embedded --module VoteOrder'
          cd "$(mktemp -d)" && npm install --ignore-scripts "$GITHUB_WORKSPACE"/zoocheck-*.tgz
          $check
          cd "$(mktemp -d)" && npm install --allow-git=root "git+file://$GITHUB_WORKSPACE"
          $check

  # Each night has a new seed. A violation fails the job, and the output ends with the command that repeats it.
  campaigns:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-latest
    timeout-minutes: 150
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 24
      - run: npm ci
      - run: npm run campaign -- all --minutes 120
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: corpus
          path: properties/corpus
