# shellcheck shell=bash
# Real servers for the tests of health checks. Each test starts its own, as its child; where one is missing, its tests are skipped.

install_for_checks() {
  local policy=/usr/sbin/policy-rc.d server fresh=() refused=
  for server in nginx tinyproxy vsftpd exim4 dovecot slapd knot kamailio freeradius; do
    [ -e "/etc/init.d/$server" ] || fresh+=("$server")
  done
  # Their packages would start them as services of this machine.
  if is_root && [ ! -e "$policy" ]; then
    printf '#!/bin/sh\nexit 101\n' >"$policy"
    chmod 0755 "$policy"
    refused=yes
  fi
  # A subshell: what cannot be installed ends it, and not the test run. Files need not outlive a power cut here.
  (DPKG_FORCE=unsafe-io install_packages \
    "nginx|http, https|have nginx" \
    "libwww-perl|how ldirectord fetches pages, to compare verdicts|have lwp-request" \
    "tinyproxy-bin|http_proxy|have tinyproxy" \
    "vsftpd|ftp|have vsftpd" \
    "exim4-daemon-light|smtp, submission|have exim4" \
    "dovecot-imapd|imap, imaps|have dovecot" \
    "dovecot-pop3d|pop, pops|test -e /usr/lib/dovecot/pop3" \
    "leafnode|nntp|have leafnode" \
    "slapd|ldap, ldaps|have slapd" \
    "knot|dns|have knotd" \
    "mariadb-server-core|mysql|have mariadbd" \
    "kamailio|sip|have kamailio" \
    "freeradius|radius|have freeradius") || say "Some servers are missing: the checks that need them are skipped."
  [ -z "$refused" ] || rm -f "$policy"
  [ ${#fresh[@]} -eq 0 ] || ! have systemctl || systemctl disable --quiet "${fresh[@]}" 2>/dev/null || true
}
