# Your own Replicascope on GitHub Pages, with your own stories.
#
#  1. Make a repository for it. Put this file into `.github/workflows/`, and your stories into `stories/`: one scenario a file,
#     as `.replicascope` or `.json`.
#  2. Below, after `repository:`, write where the code of Replicascope is.
#  3. In the repository's settings, under "Pages", choose "GitHub Actions" as the source.
#
# After each push to `main`, the site is at https://YOUR-NAME.github.io/YOUR-REPOSITORY/, with a chapter "Our stories" in its gallery.
# The first time takes a quarter of an hour or more, because everything is compiled.
#
# This is a file to copy, so your stories don't have to live in a copy of the code, which you would have to keep up to date.
name: Replicascope

on:
  push:
    branches: [main]
  workflow_dispatch:

permissions:
  contents: read

# A second push waits until the first is published.
concurrency:
  group: pages

jobs:
  build:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
      - uses: actions/checkout@v7
        with:
          repository: OWNER/replicascope
          path: replicascope
          # To keep one version for the whole course, name a commit:
          # ref: 0123456789abcdef0123456789abcdef01234567
      - uses: actions/cache@v6
        with:
          path: |
            ~/.cargo/registry
            replicascope/target
          key: replicascope-${{ hashFiles('replicascope/Cargo.lock') }}
      - name: Bring Rust up to date
        run: rustup update stable
      - name: Check that each story ends as it says
        working-directory: replicascope
        run: |
          shopt -s nullglob
          cargo run --profile native --bin replicascope -- check ../stories/*.{replicascope,json}
      - name: Build the site
        working-directory: replicascope
        run: cargo xtask dist
      - name: Add the stories, and list them in the gallery
        working-directory: replicascope
        run: |
          shopt -s nullglob
          cargo run --profile native --bin replicascope -- gallery dist ../stories/*.{replicascope,json}
      - uses: actions/upload-pages-artifact@v5
        with:
          path: replicascope/dist

  publish:
    needs: build
    runs-on: ubuntu-latest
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
