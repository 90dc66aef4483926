# shellcheck shell=bash
# An arm64 guest of the machine lab: Debian's kernel and libraries under QEMU, in memory. Nothing has to run on this machine to make it.

prepare_arm64_guest() { # folder
  local tree=$1.new
  install_packages "qemu-system-arm|runs an arm64 guest|have qemu-system-aarch64" "cpio|packs its files|have cpio"
  [ ! -e "$1/initrd" ] || return 0
  step "Unpacking Debian 12 for arm64 (once)"
  rm -rf "$tree"
  mmdebstrap --quiet --mode=root --variant=extract --architectures=arm64 --aptopt='Acquire::Retries "3"' \
    --include=linux-image-cloud-arm64,busybox-static,dropbear-bin,kmod,libssl3,ipvsadm,iproute2,ca-certificates \
    bookworm "$tree" http://deb.debian.org/debian </dev/null || fail "Debian could not be unpacked into $tree: see the messages above."
  mkdir -p "$1"
  mv "$tree"/boot/vmlinuz-* "$1/kernel"
  depmod -b "$tree" "$(ls "$tree/lib/modules")"
  rm -rf "$tree"/usr/share/{doc,man,locale} "$tree"/var/{cache,lib}/apt
  install -D -m 600 "$machines_cache/key.pub" "$tree/root/.ssh/authorized_keys"
  (cd "$tree" && find . | cpio -o -H newc --quiet) >"$1/initrd.new"
  mv "$1/initrd.new" "$1/initrd"
  rm -rf "$tree"
}

describe_arm64_guest() { # guest, kernel arguments...
  local n guest_files=$machines_cache/arm64
  prepare_arm64_guest "$guest_files"
  { (cd "$root/build/machines" && say arm64-init | cpio -o -H newc --quiet); cat "$guest_files/initrd"; } >"$disks/$1.initrd"
  machine=(qemu-system-aarch64 -machine virt -accel tcg -cpu cortex-a72 -m 1024 -nodefaults -display none -serial stdio
    -device virtio-rng-pci -kernel "$guest_files/kernel" -initrd "$disks/$1.initrd" -append "rdinit=/arm64-init cryptomgr.notests ${*:2}")
  for n in 0 1 2; do
    machine+=(-netdev "tap,id=n$n,ifname=g$1e$n,script=no,downscript=no"
      -device "virtio-net-pci,netdev=n$n,mac=02:77:00:00:0$n:0$1,romfile=")
  done
}
