name: Set up the tests
description: Prepares an Ubuntu runner for `cargo xtask test`, which installs the other tools itself.

inputs:
  job:
    description: The name for `cargo xtask test --job`. The jobs build different things, so each has its own cache.
    required: true
  toolchain:
    description: The Rust to install, if it is not the `rust-version` of `Cargo.toml`. It gets no cache, which would crowd out the others.
    default: rust-version

runs:
  using: composite
  steps:
    - uses: ./.github/actions/rust
      id: rust
      with:
        toolchain: ${{ inputs.toolchain }}
    - uses: actions/setup-node@v7
      with:
        node-version: 26
        package-manager-cache: false
    # Each run builds once, so incremental builds would only fill the cache.
    - shell: bash
      run: echo "CARGO_INCREMENTAL=0" >> "$GITHUB_ENV"
    # `target/` also has Trunk and Python's packages. The programs of the recipes stay out, so that their newest versions are tried.
    - uses: actions/cache@v6
      if: inputs.toolchain == 'rust-version'
      with:
        path: |
          ~/.cargo/registry
          ~/.npm
          target/*
          !target/platforms
          !target/xtask
        key: ${{ inputs.job }}-${{ steps.rust.outputs.version }}-${{ hashFiles('Cargo.lock', 'Cargo.toml', 'web/package-lock.json', 'crates/dev/conformance/requirements.txt', 'crates/dev/xtask/src/tools.rs') }}
        restore-keys: ${{ inputs.job }}-${{ steps.rust.outputs.version }}-
    # `cargo xtask` installs them only together with Chromium, which the runner already has.
    - name: Install the fonts that some tests measure texts with
      if: inputs.job == 'site'
      shell: bash
      run: |
        sudo apt-get update -qq
        sudo apt-get install --yes --no-install-recommends fonts-noto-core
