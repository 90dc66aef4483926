# shellcheck shell=bash
# "look": pictures of every page of the dashboard over invented clusters, and the manual's pictures of real clusters.

photographer=$root/tests/EndToEnd.Tests/bin/Release/net11.0/ClusterPortal.EndToEnd.Tests.dll

look() { # [FOLDER [PAGE...]], or --pictures
  [ "${1:-}" != --help ] || { usage; return; }
  check_sdk
  enter_peer_layer
  install_packages "chromium-headless-shell|shows the pages|have chromium-headless-shell" \
    "fonts-noto-cjk|Chinese in screenshots|test -d /usr/share/fonts/opentype/noto"
  [ "${1:-}" != --pictures ] || { take_pictures; return; }
  [ $# -gt 0 ] || set -- "$root/TestResults/look"
  compile tests/EndToEnd.Tests
  dotnet "$photographer" look "$@"
}

take_pictures() {
  local taken=$root/TestResults/pictures
  install_packages "apngasm|joins the frames|have apngasm"
  build_programs
  compile tests/EndToEnd.Tests
  rm -rf "$taken"
  mkdir -p "$taken"
  step "Taking pictures of the demo (three minutes)"
  dotnet "$photographer" pictures "$taken"
  step "Taking a picture of a watched keepalived pair"
  "$root/portal" test WatchGuideTests
  cp "$root/TestResults/screenshots/journey-web-split.png" "$taken/watch.png"
  rm -f "$root"/docs/images/*.png
  cp "$taken"/*.png "$root/docs/images"
  say "wrote docs/images"
}
