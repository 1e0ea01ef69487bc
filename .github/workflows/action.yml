# Uses the action of this repository, as a user's workflow would.
name: action
on: [pull_request, workflow_dispatch]
permissions:
  contents: read
jobs:
  scenarios:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v4
      - run: (echo "$PATH"; go version) >"$RUNNER_TEMP/before"
      - uses: ./
        id: windtunnel
        with:
          scenarios: |
            smoke
            scenarios/controller-*.yaml
          runs: "2"
      - run: (echo "$PATH"; go version) | diff "$RUNNER_TEMP/before" -
      - run: test -s "$JUNIT"
        env:
          JUNIT: ${{ steps.windtunnel.outputs.junit }}
  check:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v4
      - uses: ./
        id: windtunnel
        continue-on-error: true # the sample has risks
        with:
          check: examples/shop
          flags: --risks-only
          artifact: windtunnel-check
      - run: test "$STATUS" = 1 && grep -q no-spare-replica "$SARIF"
        env:
          STATUS: ${{ steps.windtunnel.outputs.status }}
          SARIF: ${{ steps.windtunnel.outputs.sarif }}
