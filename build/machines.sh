# shellcheck shell=bash
# "machines": numbered hosts in the guides' lab, for tests and experiments that start from no guide. build/guides/machines has the verbs.

machines_usage() {
  cat <<'TEXT'
usage: ./portal machines VERB

  build                       install the guests' Debian; "up" does it when needed
  up LAB COUNT                create the network namespace LAB, boot the guests LAB1 to LABCOUNT (at most 9) and wait for them
     [--kernels N]            only the first N boot a kernel; the others run systemd in namespaces, which costs far less
     [--containers]           those in namespaces can run Docker and Podman
     [NAME[=A[,B]]...]        their names instead, each with a further address for eth0 and for eth1
  run LAB I LINE              run a shell line as root in guest I; standard input and the exit code are passed on
  copy LAB I FILE... FOLDER   copy files or folders into a folder of guest I
  off LAB I, on LAB I         the power switch; the disk is kept. "off LAB all" cuts all power at once
  fence LAB I                 give guest I the fence agent fence_machines, which works the power switch of any guest of the lab
  wait LAB I                  wait until the guest has booted
  status LAB I                print "on" or "off"
  console LAB I               print the guest's console, across all its boots
  down LAB                    remove the guests, their disks and the namespace

Guest I has 10.77.0.I on eth0, 10.77.1.I on eth1 and 10.77.2.I on eth2, which "run" uses. The namespace has .254 on each
and no route out. "ip -n LAB link set g1e0 nomaster" cuts guest 1's eth0; "master eth0" reconnects it.
The second disk is the guest's own, the third is shared by all. "modprobe softdog nowayout=0" gives /dev/watchdog.

Environment: MACHINES_KERNEL    uml (default); qemu, which is slower and has all of nftables; or arm64, emulated, without disk and
                                systemd. It is read at each power-on
             MACHINES_DEBIAN    12 (default) or 13. The kernel is the same for both
             MACHINES_PACKAGES  more Debian packages for the guests, separated by spaces
             MACHINES_MEMORY    megabytes for each x86-64 guest (default 1024)
             MACHINES_LIFE      seconds after which a guest is switched off (default 7200); a lab ends after 12 hours
             MACHINES_TIMEOUT   seconds for "run", "copy" and "wait" (default 300); exit code 124 when they are over
TEXT
}

machines() {
  local verb=${1:-help} cache=${XDG_CACHE_HOME:-$HOME/.cache}
  case $verb in
    help | -h | --help) machines_usage; return ;;
    build | up | run | copy | on | off | fence | wait | status | console | down) ;;
    *) machines_usage >&2; fail "machines has no verb \"$verb\"." ;;
  esac
  is_root || fail "The machine lab needs root."
  case $verb in build | up | on) install_for_machines ;; esac
  if [[ $verb == up && ${3:-} == [1-9] ]]; then
    mkdir -p "$cache"
    check_space "$cache" $(($3 * 1500))
  fi
  "$root/build/guides/machines" "$@"
}

install_for_machines() {
  install_for_lab uml
  install_packages "mmdebstrap|installs the guests' Debian|have mmdebstrap" "e2fsprogs|makes their disks|have mke2fs" \
    "openssh-client|runs commands in guests|have ssh" "python3|runs the lab|test -x /usr/bin/python3" "openssl|the BMCs' keys|have openssl"
  case ${MACHINES_KERNEL:-} in
    qemu) install_for_lab qemu ;;
    arm64) install_packages "qemu-system-arm|runs an arm64 guest|have qemu-system-aarch64" "cpio|packs its files|have cpio" ;;
  esac
}
