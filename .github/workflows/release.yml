# For a tag such as `v1.0.0`: runs the tests, builds the command and the downloads, attaches them to a release, and publishes the site.
# Nothing is published unless all tests and builds have passed. What is published is built without a cache.
#
# The site needs two settings of the repository. Under "Pages", choose "GitHub Actions" as the source. Under "Environments", let
# the tags `v*` deploy to `github-pages`.
name: Release

on:
  push:
    tags: ['v*']

permissions:
  contents: read

# A second tag waits until the first is published.
concurrency:
  group: release

defaults:
  run:
    shell: bash

jobs:
  notes:
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - name: Check that the tag names the version
        run: |
          version=$(cargo metadata --no-deps --format-version 1 | jq --raw-output '.packages[] | select(.name == "replicascope").version')
          if [ "$GITHUB_REF_NAME" != "v$version" ]; then
            echo "::error::The tag is $GITHUB_REF_NAME, but the version in Cargo.toml needs v$version."
            exit 1
          fi
      - name: Take the version's section of the changelog
        run: |
          version=${GITHUB_REF_NAME#v}
          # The notes are not in the tree, so links to its files get whole addresses.
          awk -v version="$version" '/^## / { inside = ($2 == version); next } inside' CHANGELOG.md |
            sed -E "s,\]\(([^):#][^):]*)\),]($GITHUB_SERVER_URL/$GITHUB_REPOSITORY/blob/$GITHUB_REF_NAME/\1),g" > notes.md
          if ! grep --quiet '[^[:space:]]' notes.md; then
            echo "::error::CHANGELOG.md has no text under a heading '## $version'."
            exit 1
          fi
      - uses: actions/upload-artifact@v7
        with:
          name: notes
          path: notes.md

  test:
    needs: notes
    uses: ./.github/workflows/test.yml

  site:
    needs: notes
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: ./.github/actions/rust
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          package-manager-cache: false
      - name: Build the site and the downloads
        run: |
          cargo xtask dist
          mkdir downloads
          cp dist-npm/* dist-zip/* downloads/
      - uses: actions/upload-artifact@v7
        with:
          name: downloads-site
          path: downloads
          if-no-files-found: error
      - uses: actions/upload-pages-artifact@v5
        with:
          path: dist
          # The default is one day, which is too short to repeat a test that failed.
          retention-days: 14

  command:
    needs: notes
    strategy:
      matrix:
        include:
          - { runner: ubuntu-24.04, target: x86_64-unknown-linux-gnu }
          - { runner: macos-26, target: aarch64-apple-darwin }
          - { runner: macos-26-intel, target: x86_64-apple-darwin }
          - { runner: windows-2025, target: x86_64-pc-windows-msvc }
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 45
    env:
      TARGET: ${{ matrix.target }}
      NAME: replicascope-${{ github.ref_name }}-${{ matrix.target }}
      # Otherwise, the program needs a library that not every Windows has.
      CARGO_TARGET_X86_64_PC_WINDOWS_MSVC_RUSTFLAGS: -C target-feature=+crt-static
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: ./.github/actions/rust
      - name: Build the command
        run: cargo build --locked --release --package replicascope --target "$TARGET"
      - name: Pack it with the licences, and unpack it again
        run: |
          mkdir "$NAME" downloads unpacked
          cp LICENSE-* THIRD-PARTY-NOTICES.txt "$NAME/"
          if [ "$RUNNER_OS" = Windows ]; then
            cp "target/$TARGET/release/replicascope.exe" "$NAME/"
            7z a "downloads/$NAME.zip" "$NAME"
            7z x -ounpacked "downloads/$NAME.zip"
          else
            cp "target/$TARGET/release/replicascope" "$NAME/"
            tar -czf "downloads/$NAME.tar.gz" "$NAME"
            tar -xzf "downloads/$NAME.tar.gz" -C unpacked
          fi
      - name: Check that it says its version, and that a story ends as it should
        run: |
          cd "unpacked/$NAME"
          said=$(./replicascope --version)
          if [ "$said" != "replicascope ${GITHUB_REF_NAME#v}" ]; then
            echo "::error::The tag is $GITHUB_REF_NAME, but the command says '$said'."
            exit 1
          fi
          ./replicascope run double-transfer
      - uses: actions/upload-artifact@v7
        with:
          name: downloads-${{ matrix.target }}
          path: downloads
          if-no-files-found: error

  release:
    needs: [test, site, command]
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: notes
      - uses: actions/download-artifact@v8
        with:
          pattern: downloads-*
          merge-multiple: true
          path: downloads
      - name: Attach the downloads to a release
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: |
          if gh release view "$GITHUB_REF_NAME"; then
            gh release upload "$GITHUB_REF_NAME" --clobber downloads/*
            gh release edit "$GITHUB_REF_NAME" --notes-file notes.md
          else
            gh release create "$GITHUB_REF_NAME" --verify-tag --title "Replicascope ${GITHUB_REF_NAME#v}" --notes-file notes.md downloads/*
          fi

  publish:
    needs: release
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.deployment.outputs.page_url }}
    steps:
      - id: deployment
        uses: actions/deploy-pages@v5
