name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: true

jobs:
  # The README's command needs neither root nor a runner of ours, so it also tests pull requests from forks.
  standard:
    runs-on: ubuntu-24.04
    timeout-minutes: 40
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@v4
        with:
          dotnet-version: 11.0.x
      # Ubuntu restricts user namespaces, and the tests with real agents would be skipped.
      - run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      - run: ./portal test
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: standard-test-results
          path: TestResults

  test:
    # The suite installs Debian 12's peers into overlays, and boots systemd in namespaces. A hosted Ubuntu runner has other packages.
    # The job runs as root, so use a virtual machine that is replaced after each job.
    runs-on: [self-hosted, linux, x64]
    # Code from a fork must not get root on that machine.
    if: github.event_name == 'push' || github.event.pull_request.head.repo.full_name == github.repository
    timeout-minutes: 90
    env:
      DOTNET_INSTALL_DIR: /tmp/dotnet
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-dotnet@v4
        with:
          dotnet-version: 11.0.x
      - uses: actions/setup-node@v4
        with:
          node-version: 26
      - run: sudo env "PATH=$PATH" .ci/run
      - if: failure()
        run: sudo chown -R "$(id -u)" TestResults
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: test-results
          path: TestResults
