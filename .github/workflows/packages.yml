name: Packages

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  package:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - name: Check that the tag names this version
        run: grep -F "<Version>${GITHUB_REF_NAME#v}</Version>" Directory.Build.props
      - uses: actions/setup-dotnet@v4
        with:
          dotnet-version: 11.0.x
      # micromamba provides the old C library that the agent is linked against.
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - run: ./portal package
      - uses: actions/upload-artifact@v4
        with:
          name: packages
          path: out/packages
          if-no-files-found: error
