name: Nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  long-suites:
    strategy:
      fail-fast: false
      matrix:
        suite: [unit, race, simulation, process, browser, packages, chaos, process-race, seeds, dates, faults, fuzz]
    uses: ./.github/workflows/test.yml
    with:
      suite: ${{ matrix.suite }}

  govulncheck:
    runs-on: ubuntu-latest
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-go@v6
        with:
          go-version: "1.27"
          check-latest: true
      - run: go run golang.org/x/vuln/cmd/govulncheck@v1.11.0 ./cmd/rondo
