# What every change must pass. `release.yml` calls it too.
name: Test

on:
  pull_request:
  push:
    branches: [main]
  workflow_call:

permissions:
  contents: read

# A push to a pull request stops the run for the push before it.
concurrency:
  group: test-${{ github.event.pull_request.number || github.run_id }}
  cancel-in-progress: true

jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        job: [lints, native, site]
    # This image has Chromium, Firefox, Node.js and Python.
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: ./.github/actions/setup
        with:
          job: ${{ matrix.job }}
      - name: Choose the sample of the sweeps from the commit
        if: matrix.job == 'native'
        run: |
          sample=$((16#${GITHUB_SHA:0:8}))
          echo "SAMPLE=$sample" >> "$GITHUB_ENV"
          echo "::notice title=Sample $sample::To repeat it: SAMPLE=$sample cargo test"
      - run: cargo xtask test --job ${{ matrix.job }}
      - name: Keep the reports and the screenshots of what failed
        if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: failures-${{ matrix.job }}
          path: |
            crates/trials/found.txt
            target/xtask/*.json
            web/e2e/test-results
          if-no-files-found: ignore
          retention-days: 14
          overwrite: true
