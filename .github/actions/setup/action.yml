name: Set up the tests
description: Prepares an Ubuntu runner for `cargo xtask test`, which installs the other tools itself.

runs:
  using: composite
  steps:
    - name: Bring Rust up to date
      id: rust
      shell: bash
      run: |
        rustup update --no-self-update stable
        echo "version=$(rustc --version | cut -d ' ' -f 2)" >> "$GITHUB_OUTPUT"
        # Each run builds once, so incremental builds would only fill the cache.
        echo "CARGO_INCREMENTAL=0" >> "$GITHUB_ENV"
    # `target/` also has Trunk and Python's packages. The programs of the recipes stay out, so that their newest versions are tried.
    - uses: actions/cache@v6
      with:
        path: |
          ~/.cargo/registry
          ~/.npm
          target/*
          !target/platforms
          !target/xtask
        key: test-${{ steps.rust.outputs.version }}-${{ hashFiles('Cargo.lock', 'Cargo.toml', 'web/package-lock.json', 'conformance/requirements.txt', 'crates/xtask/src/tools.rs') }}
        restore-keys: test-${{ steps.rust.outputs.version }}-
    # `cargo xtask` installs them only together with Chromium, which the runner already has.
    - name: Install the fonts that some tests measure texts with
      shell: bash
      run: |
        sudo apt-get update -qq
        sudo apt-get install --yes --no-install-recommends fonts-noto-core
