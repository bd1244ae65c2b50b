name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
    inputs:
      full:
        description: Run the long campaigns of .ci/full instead
        type: boolean

permissions:
  contents: read

jobs:
  plan:
    runs-on: ubuntu-24.04
    outputs:
      commands: ${{ steps.list.outputs.commands }}
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - id: list
        name: List the commands
        env:
          FULL: ${{ inputs.full || github.event_name == 'schedule' }}
        run: |
          if [ "$FULL" = true ]; then .ci/full --list | sed 's|^|.ci/full |'; else echo .ci/run; fi |
            jq -Rnr '"commands=" + ([inputs] | tojson)' >>"$GITHUB_OUTPUT"

  test:
    needs: plan
    strategy:
      fail-fast: false
      matrix:
        command: ${{ fromJSON(needs.plan.outputs.commands) }}
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v4
        with:
          # The upgrade check builds the earlier releases.
          fetch-depth: 0
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@v2
      - name: Run the checks
        # They install Debian packages and create namespaces, so they run as root in a Debian container.
        env:
          SCRIPT: ${{ matrix.command }}
        run: |
          docker run --rm --init --privileged --volume /dev:/dev --volume "$PWD:/src" --workdir /src \
            --volume "$MAMBA_EXE:/usr/local/bin/micromamba:ro" --env SCRIPT debian:12 bash -ec '
              apt-get update -qq
              apt-get install -y -qq openjdk-17-jdk-headless maven git gcc >/dev/null
              git config --global --add safe.directory /src
              eval "$SCRIPT"'
