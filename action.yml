name: Windtunnel
description: Run Kafka failure scenarios in a deterministic simulator, and publish their reports and JUnit results.
branding: { icon: wind, color: blue }

inputs:
  scenarios:
    description: Scenario files, glob patterns or names of built-in scenarios, one on each line.
    required: true
  runs:
    description: How many seeds to run of each scenario, or "all" for the scenario's own number.
    default: "1"
  seed:
    description: The first seed. By default it is the scenario's.
    default: ""
  out:
    description: The directory for the reports.
    default: windtunnel-report
  artifact:
    description: The name of the artifact with the reports and junit.xml. Jobs of one workflow need different names. Empty uploads nothing.
    default: windtunnel-report

outputs:
  status:
    description: The exit status of simrun (0 passed, 1 failed, 2 bad input, 3 inconclusive).
    value: ${{ steps.run.outputs.status }}
  junit:
    description: The path of the JUnit file that holds all runs.
    value: ${{ steps.run.outputs.junit }}

runs:
  using: composite
  steps:
    - uses: actions/setup-go@v5
      with:
        go-version-file: ${{ github.action_path }}/go.mod
        cache: false
    - name: Build simrun
      shell: bash
      run: go build -C "$GITHUB_ACTION_PATH" -buildvcs=false -o "$RUNNER_TEMP/windtunnel/" ./cmd/simrun
    - name: Run the scenarios
      id: run
      shell: bash
      env:
        SCENARIOS: ${{ inputs.scenarios }}
        RUNS: ${{ inputs.runs }}
        SEED: ${{ inputs.seed }}
        OUT: ${{ inputs.out }}
      run: SIMRUN="$RUNNER_TEMP/windtunnel/simrun" bash "$GITHUB_ACTION_PATH/deploy/action.sh"
    - name: Publish the reports
      if: ${{ !cancelled() && inputs.artifact != '' }}
      uses: actions/upload-artifact@v4
      with:
        name: ${{ inputs.artifact }}
        path: ${{ inputs.out }}
        if-no-files-found: ignore
