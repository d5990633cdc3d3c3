# The checks that are too long for each change. Before a release, start them by hand, under "Actions".
name: Long checks

on:
  schedule:
    - cron: '17 3 * * 1' # Mondays at 03:17 UTC
  workflow_dispatch:

permissions:
  contents: read

jobs:
  all:
    strategy:
      fail-fast: false
      matrix:
        job: [lints, native, site]
        # With the newest Rust, lints and sizes are only warnings in the log.
        toolchain: [rust-version, stable]
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: ./.github/actions/setup
        with:
          job: ${{ matrix.job }}
          toolchain: ${{ matrix.toolchain }}
      - name: Install micromamba, which gets Quarto and PHP for the recipes
        if: matrix.job == 'site'
        run: |
          "$CONDA/bin/conda" create --yes --prefix "$RUNNER_TEMP/micromamba" --override-channels --channel conda-forge micromamba
          # The folder also has programs of other packages, which must not hide the system's.
          sudo ln -s "$RUNNER_TEMP/micromamba/bin/micromamba" /usr/local/bin/
      - run: cargo xtask test --all --job ${{ matrix.job }}
      - name: Keep the reports, the screenshots and the cases of what failed
        if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: failures-${{ matrix.job }}-${{ matrix.toolchain }}
          path: |
            crates/dev/test_support/found.txt
            target/platforms/pictures
            target/xtask/*.json
            web/e2e/test-results
          retention-days: 14
          overwrite: true
