# shellcheck shell=bash
# "look": pictures of every page of the dashboard over invented clusters, and the README's animation of the demo.

photographer=$root/tests/EndToEnd.Tests/bin/Release/net10.0/ClusterPortal.EndToEnd.Tests.dll

look() { # [FOLDER [PAGE...]], or --animation
  check_sdk
  [ "${1:-}" != --animation ] || { record_animation; return; }
  [ $# -gt 0 ] || set -- "$root/TestResults/look"
  compile tests/EndToEnd.Tests
  dotnet "$photographer" look "$@"
}

record_animation() {
  local frames=$root/TestResults/frames
  enter_peer_layer
  install_packages "chromium|shows the pages|have chromium" "apngasm|joins the frames|have apngasm"
  build_programs
  compile tests/EndToEnd.Tests
  rm -rf "$frames"
  mkdir -p "$frames"
  step "Recording a failover of the demo (three minutes)"
  dotnet "$photographer" film "$frames"
  apngasm "$root/docs/images/demo.png" "$frames/frame00.png" -z0 >/dev/null
  say "wrote docs/images/demo.png"
}
