# For a tag such as `v0.2.0`: builds the downloads, attaches them to a release, and publishes the site.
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

jobs:
  build:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v7
      - name: Check that the tag names the version of the package
        run: |
          version="v$(jq --raw-output .version package.json)"
          if [ "$GITHUB_REF_NAME" != "$version" ]; then
            echo "::error::The tag is $GITHUB_REF_NAME, but package.json says $version."
            exit 1
          fi
      - name: Bring Rust up to date
        run: rustup update stable
      - name: Build the site and the downloads
        run: cargo xtask dist
      - uses: actions/upload-artifact@v4
        with:
          name: downloads
          path: |
            dist-npm/*
            dist-zip/*
          if-no-files-found: error
      - uses: actions/upload-pages-artifact@v5
        with:
          path: dist

  release:
    needs: build
    runs-on: ubuntu-latest
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v4
        with:
          name: downloads
      - name: Attach the downloads to a release
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: |
          gh release view "$GITHUB_REF_NAME" || gh release create "$GITHUB_REF_NAME" --verify-tag --notes "CHANGELOG.md says what is new."
          gh release upload "$GITHUB_REF_NAME" --clobber dist-npm/* dist-zip/*

  publish:
    needs: build
    runs-on: ubuntu-latest
    permissions:
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.deployment.outputs.page_url }}
    steps:
      - id: deployment
        uses: actions/deploy-pages@v5
