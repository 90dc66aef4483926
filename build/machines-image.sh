# shellcheck shell=bash
# The disk image of the machine lab's guests. It is cached under a digest of what it is made from.

# MACHINES_PACKAGES adds to these, and gives an image of its own.
guest_packages=(systemd systemd-sysv udev dbus kmod ifupdown network-manager iproute2 nftables ipvsadm procps iputils-ping
  curl ca-certificates openssh-server busybox-static postgresql python3-apt)
declare -A codename_of=([12]=bookworm [13]=trixie)

digest() { sha256sum | cut -c1-12; }

# Sets guest_image, and builds what is missing.
prepare_guest_image() {
  local extra names tree debian=${MACHINES_DEBIAN:-12}
  [[ $debian =~ ^1[23]$ ]] || fail "MACHINES_DEBIAN is \"$debian\": it must be 12 or 13."
  read -ra extra <<<"${MACHINES_PACKAGES:-}"
  names=("${guest_packages[@]}" "${extra[@]}")
  tree=$machines_cache/root-$(say "$debian ${names[*]}" | digest)
  guest_image=$machines_cache/image-$({ say "$tree"; declare -f configure_guest; cat "$root/build/machines/boot"; } | digest)
  [ ! -e "$guest_image" ] || return 0
  mkdir -p "$machines_cache"
  (
    flock 9
    [ ! -e "$guest_image" ] || exit 0
    [ -d "$tree" ] || install_guest "$tree" "${names[@]}"
    configure_guest "$tree"
    rm -f "$guest_image.new"
    mke2fs -q -t ext4 -d "$tree" "$guest_image.new" 4G >/dev/null
    mv "$guest_image.new" "$guest_image"
  ) 9>"$machines_cache/lock"
}

# Package scripts run in namespaces of their own and start no service.
# shellcheck disable=SC2016 # mmdebstrap gives its hooks the folder as $1
install_guest() { # folder, packages...
  step "Installing Debian $debian for the machine lab (once, about a minute)"
  rm -rf "$1.new"
  unshare --mount --uts --ipc --pid --fork --kill-child --mount-proc mmdebstrap --quiet --mode=root --variant=apt --include="${*:2}" \
    --aptopt='Acquire::Retries "3"' --dpkgopt=force-unsafe-io --dpkgopt='path-exclude=/usr/share/locale/*' \
    --setup-hook='mkdir -p "$1/etc/postgresql-common/createcluster.d"' \
    --setup-hook='echo "create_main_cluster = false" >"$1/etc/postgresql-common/createcluster.d/lab.conf"' \
    "${codename_of[$debian]}" "$1.new" http://deb.debian.org/debian </dev/null ||
    fail "Debian could not be installed into $1.new: see the messages above."
  mv "$1.new" "$1"
}

configure_guest() { # folder
  local unit file units=$1/etc/systemd/system
  install -m 755 "$root/build/machines/boot" "$1/usr/sbin/lab-boot"
  [ -f "$machines_cache/key" ] || ssh-keygen -q -t ed25519 -N '' -C lab -f "$machines_cache/key"
  install -D -m 600 "$machines_cache/key.pub" "$1/root/.ssh/authorized_keys"
  printf 'UsePAM no\nKexAlgorithms curve25519-sha256\n' >"$1/etc/ssh/sshd_config.d/lab.conf"
  # Nothing starts at boot but the network and sshd: a test enables what it needs.
  find "$units" -path '*.target.wants/*' -type l ! -name ssh.service ! -name networking.service ! -name remote-fs.target -delete
  rm -f "$1"/etc/rc[2-5S].d/S* "$1/var/lib/dbus/machine-id"
  # These take three quarters of a boot's time.
  for unit in getty.target {serial-getty@,modprobe@,ifupdown-pre}.service {dev-hugepages,dev-mqueue,sys-kernel-{debug,tracing}}.mount \
    systemd-{udev-trigger,logind,binfmt,update-utmp,update-utmp-runlevel,random-seed,pstore}.service; do
    ln -sf /dev/null "$units/$unit"
  done
  for file in hostname hosts resolv.conf machine-id; do : >"$1/etc/$file"; done
  mkdir -p "$1/usr/lib/modules" "$1/var/log/journal"
}
