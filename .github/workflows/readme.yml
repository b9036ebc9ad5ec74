# Runs the commands of the README and the main manuals on each system, with the oldest supported Node.js.
# `.ci/run` has the whole test suite.
name: README

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  readme:
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 20
          cache: npm
      # One command per step, because PowerShell reports only the exit code of the last one.
      - run: npm start
      - run: npx mqlab lab run backlog --set keys=5000 --set produce-rate=0 --sweep "hot-key=0,10%,50%"
      - run: npm install --no-save kafkajs
      - run: npx mqlab lab new my-service.mjs --from kafkajs
      - run: npx mqlab lab run my-service.mjs --target sim
      - run: npx mqlab bench run --rate 5MB/s --duration 3s --sweep compression.type=none,lz4
      - run: npx mqlab check --example
      - run: npx mqlab capacity --ingress 100MB/s --retention 7d --optimize
      - run: npx mqlab backlog --records 14.5M --messages-per-second 110 --consumer-ms-per-record 180 --partitions 3
      - run: npx mqlab exercise start early-commit shipping --language node
      - run: npx mqlab course start my-queue --language python
      - name: Install the package
        shell: bash
        run: npm pack && npm install --global ./mqlab-*.tgz
      - run: mqlab check --example
        working-directory: ${{ runner.temp }}
      - run: git clean -fd
      - run: npm test
