# shellcheck shell=bash
# "look": pictures of every page of the dashboard, over invented clusters.

look() { # [FOLDER [PAGE...]]
  check_sdk
  [ $# -gt 0 ] || set -- "$root/TestResults/look"
  compile tests/EndToEnd.Tests
  dotnet "$root/tests/EndToEnd.Tests/bin/Release/net10.0/ClusterPortal.EndToEnd.Tests.dll" look "$@"
}
