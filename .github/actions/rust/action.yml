name: Install Rust
description: Installs the `rust-version` of `Cargo.toml`, so that a new release of Rust changes no lint and no size.

inputs:
  toolchain:
    description: Another toolchain to install instead, such as `stable`.
    default: rust-version

outputs:
  version:
    description: The compiler's version, with all three numbers.
    value: ${{ steps.install.outputs.version }}

runs:
  using: composite
  steps:
    - id: install
      shell: bash
      env:
        TOOLCHAIN: ${{ inputs.toolchain }}
      run: |
        if [ "$TOOLCHAIN" = rust-version ]; then
          TOOLCHAIN=$(grep '^rust-version = ' Cargo.toml | cut -d '"' -f 2)
        fi
        rustup toolchain install "$TOOLCHAIN" --no-self-update --profile minimal
        rustup default "$TOOLCHAIN"
        echo "version=$(rustc --version | cut -d ' ' -f 2)" >> "$GITHUB_OUTPUT"
