name: Windtunnel
description: Find what breaks your Kafka configuration, or run failure scenarios, in a deterministic simulator.
branding: { icon: wind, color: blue }

inputs:
  check:
    description: Files and directories for simrun check, one on each line. Give either this or scenarios.
    default: ""
  flags:
    description: More flags for simrun check, one on each line, such as --risks-only. simrun finds .windtunnel.yaml by itself.
    default: ""
  baseline:
    description: The directory of an earlier check. The step then fails only for what is new or worse.
    default: ""
  scenarios:
    description: Scenario files, glob patterns or names of built-in scenarios, one on each line.
    default: ""
  runs:
    description: How many seeds to run of each scenario, or "all" for the scenario's own number. By default 1, and 3 for each drill of a check.
    default: ""
  seed:
    description: The first seed. By default it is the scenario's.
    default: ""
  out:
    description: The directory for the reports.
    default: windtunnel-report
  artifact:
    description: The name of the artifact with the reports and junit.xml. Each use in one workflow needs its own name. Empty uploads nothing.
    default: windtunnel-report

outputs:
  status:
    description: The exit status of simrun (0 passed, 1 failed, 2 bad input, 3 inconclusive).
    value: ${{ steps.run.outputs.status }}
  junit:
    description: The path of the JUnit file that holds all runs.
    value: ${{ steps.run.outputs.junit }}
  sarif:
    description: The path of the SARIF file of a check, for github/codeql-action/upload-sarif.
    value: ${{ steps.run.outputs.sarif }}

runs:
  using: composite
  steps:
    - name: Build simrun
      shell: bash
      run: bash "$GITHUB_ACTION_PATH/deploy/action-build.sh" "$RUNNER_TEMP/windtunnel"
    - name: Run simrun
      id: run
      shell: bash
      env:
        CHECK: ${{ inputs.check }}
        FLAGS: ${{ inputs.flags }}
        BASELINE: ${{ inputs.baseline }}
        SCENARIOS: ${{ inputs.scenarios }}
        RUNS: ${{ inputs.runs }}
        SEED: ${{ inputs.seed }}
        OUT: ${{ inputs.out }}
      # A run on real Go clients builds their drivers, so this step alone has the Action's Go.
      run: |
        built=$(cd "$RUNNER_TEMP/windtunnel" && pwd)
        unset GOROOT
        PATH="$built/go/bin:$PATH" SIMRUN="$built/simrun" bash "$GITHUB_ACTION_PATH/deploy/action.sh"
    - name: Publish the reports
      if: ${{ !cancelled() && inputs.artifact != '' }}
      uses: actions/upload-artifact@v4
      with:
        name: ${{ inputs.artifact }}
        path: ${{ inputs.out }}
        if-no-files-found: ignore
