# shellcheck shell=bash
# "machines": Debian guests that boot systemd, with a disk, a watchdog and a power switch, on a network that leads nowhere.

machines_cache=${XDG_CACHE_HOME:-$HOME/.cache}/clusterportal-machines

machines_usage() {
  cat <<'TEXT'
usage: ./portal machines VERB

  build                       build the guests' disk image; "up" does it when needed
  up LAB COUNT                create the network namespace LAB, boot the guests LAB1 to LABCOUNT (at most 9) and wait for them
  run LAB I LINE              run a shell line as root in guest I; standard input and the exit code are passed on
  copy LAB I FILE... FOLDER   copy files or folders into a folder of guest I
  off LAB I, on LAB I         the power switch; the disk is kept
  fence LAB I                 give guest I the fence agent fence_machines, which works the power switch of any guest of the lab
  wait LAB I                  wait until the guest has booted
  status LAB I                print "on" or "off"
  console LAB I               print the guest's console, across all its boots
  down LAB                    remove the guests, their disks and the namespace

Guest I has 10.77.0.I on eth0, 10.77.1.I on eth1 and 10.77.2.I on eth2, which "run" uses. The namespace has .254 on each
and no way out. "ip -n LAB link set g1e0 nomaster" cuts guest 1's eth0; "master eth0" reconnects it.
The second disk is the guest's own, the third is shared by all. "modprobe softdog nowayout=0" gives /dev/watchdog.

Environment: MACHINES_KERNEL    uml (default); qemu, which is slower and has all of nftables; or arm64, emulated, without disk and
                                systemd. It is read at each power-on
             MACHINES_DEBIAN    12 (default) or 13. The kernel is the same for both
             MACHINES_PACKAGES  more Debian packages for the image, separated by spaces
             MACHINES_MEMORY    megabytes for each x86-64 guest (default 1024)
             MACHINES_LIFE      seconds after which a guest is switched off (default 7200)
             MACHINES_TIMEOUT   seconds for "run", "copy" and "wait" (default 300); exit code 124 when they are over
TEXT
}

machines() {
  local verb=${1:-help} name=${2:-} guest=${3:-} folder=/run/clusterportal-machines/${2:-} disks=$machines_cache/labs/${2:-}
  case $verb in
    help | -h | --help) machines_usage; return ;;
    build | up | run | copy | on | off | fence | wait | status | console | down) ;;
    *) machines_usage >&2; fail "machines has no verb \"$verb\"." ;;
  esac
  is_root || fail "The machine lab needs root."
  [ "$verb" != build ] || { machines_build; return; }
  [[ $name =~ ^[a-z][a-z0-9]{0,15}$ ]] || fail "\"$name\" is not a lab name: use up to 16 lower-case letters and digits."
  [[ $verb == down || $guest =~ ^[1-9]$ ]] || fail "\"$guest\" is not a number from 1 to 9."
  [[ $verb == up || $verb == down || -e $disks/$guest.disk ]] || fail "There is no guest $guest in the lab $name."
  "machines_$verb" "$guest" "${@:4}"
}

machines_build() {
  install_for_lab uml
  install_packages "mmdebstrap|installs the guests' Debian|have mmdebstrap" "e2fsprogs|makes the guests' disks|have mke2fs" \
    "openssh-client|runs commands in guests|have ssh" "procps|finds a guest's processes|have ps"
  prepare_guest_image
}

# The functions below use the name, folder (sockets and process ids) and disks of "machines".
machines_up() { # count
  local n guest
  [ ! -e "/run/netns/$name" ] || fail "The network namespace $name exists. If it is a lab: ./portal machines down $name"
  machines_build
  rm -rf "$folder" "$disks" # left by a lab that ran when this machine went down
  mkdir -p "$folder" "$disks"
  check_space "$disks" $(($1 * 1500))
  ip netns add "$name"
  ip -n "$name" link set lo up
  for n in 0 1 2; do
    ip -n "$name" link add "eth$n" address "02:77:00:00:0$n:fe" up type bridge
    ip -n "$name" address add "10.77.$n.254/24" dev "eth$n"
  done
  truncate -s 512M "$disks/shared"
  for guest in $(seq "$1"); do
    cp --sparse=always --reflink=auto "$guest_image" "$disks/$guest.disk"
    truncate -s 128M "$disks/$guest.own"
    machines_on "$guest"
  done
  for guest in $(seq "$1"); do machines_wait "$guest"; done
}

machines_down() {
  local guest
  [ -d "$disks" ] || return 0
  if switch_runs; then kill -- "-$(<"$folder/switch.pid")" || true; fi
  for guest in $(seq 9); do machines_off "$guest"; done
  [ ! -e "/run/netns/$name" ] || ip netns del "$name"
  rm -rf "$folder" "$disks"
}

# The switch listens only inside the lab's namespace. The guests that it boots get this call's MACHINES_KERNEL and MACHINES_LIFE.
machines_fence() { # guest
  machines_run "$1" 'test -e /usr/share/fence/fencing.py' </dev/null ||
    fail "Guest $1 of $name has no fence agents: start the lab with MACHINES_PACKAGES=fence-agents."
  machines_run "$1" 'cat >/usr/sbin/fence_machines && chmod 755 /usr/sbin/fence_machines && sync' <"$root/build/machines/fence_machines.py"
  ! switch_runs || return 0
  install_packages "python3|the lab's power switch|have python3"
  setsid nsenter --net="/run/netns/$name" timeout "${MACHINES_LIFE:-7200}" \
    python3 "$root/build/machines/power_switch.py" "$root/portal" "$name" "$disks" </dev/null >"$disks/switch.log" 2>&1 &
  say $! >"$folder/switch.pid"
  wait_for 60 grep -qs '^listening' "$disks/switch.log" || fail "The power switch of $name did not start: $(tail -n 5 "$disks/switch.log")"
}

switch_runs() { [ -f "$folder/switch.pid" ] && grep -qsazxF "$disks" "/proc/$(<"$folder/switch.pid")/cmdline"; }

guest_is_on() { [ -f "$folder/$1.pid" ] && grep -qsaF "$disks/$1." "/proc/$(<"$folder/$1.pid")/cmdline"; }
guest_is_off() { ! guest_is_on "$1"; }

machines_status() { if guest_is_on "$1"; then say on; else say off; fi; }
machines_console() { cat "$disks/$1.console"; }

machines_run() { # guest, line
  [ $# -gt 1 ] || fail "Say what to run in the guest."
  ip netns exec "$name" timeout "${MACHINES_TIMEOUT:-300}" ssh -q -F none -i "$machines_cache/key" -o BatchMode=yes \
    -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null -o ConnectTimeout=30 -o ServerAliveInterval=10 \
    -o ControlMaster=auto -o ControlPath="$folder/$1.ssh" -o ControlPersist=120 "root@10.77.2.$1" "${@:2}"
}

machines_copy() { # guest, files..., folder
  local file files=() target
  [ $# -gt 2 ] || fail "Say which files to copy, and into which folder of the guest."
  for file in "${@:2:$#-2}"; do
    [ -e "$file" ] || fail "$file does not exist."
    files+=(-C "$(realpath "$(dirname "$file")")" "$(basename "$file")")
  done
  printf -v target %q "${!#}"
  tar -c --dereference --owner=0 --group=0 "${files[@]}" | machines_run "$1" "mkdir -p $target && tar -x -C $target"
}

machines_wait() { # guest
  local until=$(($(now) + ${MACHINES_TIMEOUT:-300}))
  until machines_run "$1" '[ -e /arm64-init ] || systemctl is-system-running --wait | grep -qE "running|degraded"' </dev/null; do
    if [ "$(now)" -ge "$until" ] || guest_is_off "$1"; then
      say "portal: guest $1 of $name did not boot; the end of its console:" >&2
      tail -n 20 "$disks/$1.console" >&2
      exit 124
    fi
    sleep 1
  done
}

machines_on() { # guest
  local n machine kernel=${MACHINES_KERNEL:-uml}
  [[ $kernel =~ ^(uml|qemu|arm64)$ ]] || fail "MACHINES_KERNEL is \"$kernel\": it must be uml, qemu or arm64."
  guest_is_off "$1" || return 0
  machines_off "$1"
  for n in 0 1 2; do # new each time: QEMU leaves offloads on a tap that user-mode Linux cannot read
    ip -n "$name" link del "g$1e$n" 2>/dev/null || true
    ip -n "$name" tuntap add "g$1e$n" mode tap
    ip -n "$name" link set "g$1e$n" master "eth$n" up
  done
  "describe_${kernel}_guest" "$1" rw quiet net.ifnames=0 mitigations=off panic=1 "lab=$name" "guest=$1" "kernel=$kernel"
  # A guest has one processor. User-mode Linux switches between its processes much faster when they share one of this machine's.
  [ "$kernel" != uml ] || machine=(taskset -c "$(processor_of_guest "$1")" "${machine[@]}")
  # In a PID namespace of its own, so that one SIGKILL ends all of a guest.
  setsid ip netns exec "$name" unshare --pid --fork --kill-child timeout -s KILL "${MACHINES_LIFE:-7200}" "${machine[@]}" \
    </dev/null >>"$disks/$1.console" 2>&1 &
  say $! >"$folder/$1.pid"
  wait_for 60 guest_has_process "$1" || fail "Guest $1 of $name did not start: $(tail -n 5 "$disks/$1.console")"
}

processor_of_guest() { # guest
  local range allowed=()
  for range in $(awk '/^Cpus_allowed_list/ { print $2 }' /proc/self/status | tr , ' '); do
    mapfile -t -O ${#allowed[@]} allowed < <(seq "${range%-*}" "${range#*-}")
  done
  say "${allowed[$1 % ${#allowed[@]}]}"
}

guest_has_process() { guest_is_on "$1" && ps --ppid "$(<"$folder/$1.pid")" >/dev/null; }

# Both set the caller's machine. Of the host's files a guest sees only the kernel's modules.
describe_uml_guest() { # guest, kernel arguments...
  local n
  machine=(linux.uml "mem=${MACHINES_MEMORY:-1024}M" "ubd0=$disks/$1.disk" "ubd1=$disks/$1.own" "ubd2c=$disks/shared"
    "uml_dir=$folder" "umid=$1" hostfs=/usr/lib/uml/modules root=/dev/ubda init=/usr/sbin/lab-boot con=null "con0=null,fd:1" "${@:2}")
  for n in 0 1 2; do machine+=("eth$n=tuntap,g$1e$n,02:77:00:00:0$n:0$1"); done
}

describe_qemu_guest() { # guest, kernel arguments...
  local n kernel=${XDG_CACHE_HOME:-$HOME/.cache}/clusterportal-lab
  install_for_lab qemu
  [ -e "$kernel/initrd" ] || make_qemu_kernel "$kernel" || fail "The lab's kernel could not be made: see the message above."
  # The kernel unpacks one archive after the other.
  { (cd "$root/build/machines" && say qemu-root | cpio -o -H newc --quiet); cat "$kernel/initrd"; } >"$disks/$1.initrd"
  machine=(qemu-system-x86_64 -accel tcg -cpu Nehalem -m "${MACHINES_MEMORY:-1024}" -nodefaults -display none -serial stdio
    -device virtio-rng-pci -kernel "$kernel"/root/boot/vmlinuz-* -initrd "$disks/$1.initrd"
    -append "console=ttyS0 rdinit=/qemu-root nokaslr norandmaps cryptomgr.notests ${*:2}"
    -virtfs "local,path=$kernel/root/lib/modules,mount_tag=modules,security_model=none,readonly=on"
    -drive "if=virtio,format=raw,file=$disks/$1.disk" -drive "if=virtio,format=raw,file=$disks/$1.own"
    -drive "if=virtio,format=raw,file=$disks/shared,file.locking=off")
  for n in 0 1 2; do
    machine+=(-netdev "tap,id=n$n,ifname=g$1e$n,script=no,downscript=no"
      -device "virtio-net-pci,netdev=n$n,mac=02:77:00:00:0$n:0$1,romfile=")
  done
}

machines_off() { # guest
  if guest_is_on "$1"; then ps -o pid= --ppid "$(<"$folder/$1.pid")" | xargs -r kill -KILL || true; fi
  wait_for 60 guest_is_off "$1" || fail "Guest $1 of $name is still on."
  ssh -q -F none -O exit -o ControlPath="$folder/$1.ssh" guest 2>/dev/null || true
  rm -rf "${folder:?}/$1" "$folder/$1.pid"
}
