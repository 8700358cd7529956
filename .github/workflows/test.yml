name: Test

on:
  workflow_call:
    inputs:
      part:
        description: A part of the release check. Without one, the merge check runs.
        type: string
        default: ""

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-latest
    timeout-minutes: 100
    container:
      image: golang:1.27-bookworm # .ci/run needs Debian and root
      options: --privileged --init --volume /tmp # the tests create namespaces, and FUSE and overlay mounts
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # the tests build earlier releases
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - uses: mamba-org/setup-micromamba@v2
      - uses: actions/cache@v4
        with:
          path: |
            /go/bin
            /go/pkg/mod
            ~/.cache/go-build
            ~/.cache/golangci-lint
            ~/.cache/rondo/released
          # The cache is saved once per key, so it holds mainly tools, dependencies and released binaries.
          key: go-${{ hashFiles('go.sum', 'scripts/env', 'scripts/lint', 'scripts/released/releases.go') }}
      - run: .ci/run ${PART:+--all "$PART"}
        shell: bash
        env:
          PART: ${{ inputs.part }}
