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
    # This image has Chromium, Firefox and Python.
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
          echo "::notice title=Sample $sample::To repeat it: SAMPLE=$sample cargo xtask test --only crates --only slow"
      - run: cargo xtask test --job ${{ matrix.job }}
      - name: Keep the reports and the screenshots of what failed
        if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: failures-${{ matrix.job }}
          path: |
            crates/dev/test_support/found.txt
            target/xtask/*.json
            web/e2e/test-results
          if-no-files-found: ignore
          retention-days: 14
          overwrite: true

  # Plain Cargo and Trunk, on the other systems that the command is released for.
  plain:
    name: plain (${{ matrix.runner }})
    strategy:
      fail-fast: false
      matrix:
        include:
          - { runner: macos-26, trunk: trunk-aarch64-apple-darwin.tar.gz }
          - { runner: windows-2025, trunk: trunk-x86_64-pc-windows-msvc.zip }
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 90
    env:
      # Each run builds once, so incremental builds would only fill the disk.
      CARGO_INCREMENTAL: 0
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: ./.github/actions/rust
      # Trunk fetches wasm-bindgen itself, and its hook needs only Cargo.
      - name: Install Trunk and the target of the page
        id: trunk
        shell: bash
        working-directory: ${{ runner.temp }}
        env:
          ARCHIVE: ${{ matrix.trunk }}
        run: |
          rustup target add wasm32-unknown-unknown
          curl --fail --location --retry 3 --remote-name "https://github.com/trunk-rs/trunk/releases/download/v0.22.1/$ARCHIVE"
          mkdir tools
          if [ "$RUNNER_OS" = Windows ]; then
            7z x -otools "$ARCHIVE"
          else
            tar -xzf "$ARCHIVE" -C tools
          fi
          echo "$RUNNER_TEMP/tools" >> "$GITHUB_PATH"
      # These two run in the system's own shell, as they do for its users.
      - run: cargo test --locked --no-fail-fast
      - run: trunk build
        if: ${{ !cancelled() && steps.trunk.outcome == 'success' }}
