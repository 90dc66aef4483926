# shellcheck shell=bash
# "lab": runs a command on a Debian kernel that has ip_vs, for machines whose own has none.

lab_usage() {
  cat <<'TEXT'
usage: ./portal lab [-q | -Q] [-t SECONDS] [-m MEGABYTES] [-o FOLDER] [--] COMMAND [ARGUMENT...]

Boots a kernel with every module of IPVS in seconds and runs the command in it, as root. The command sees this machine's
files and starts in the same folder; what it writes is lost, except below /out, which is FOLDER. There is no network card:
the command makes its own namespaces. A single argument is run by the shell; several are run directly.

  -q  under QEMU with two processors and all of nftables, instead of user-mode Linux with one, which starts faster
  -Q  the same with a simpler processor and without mitigations, where programs start faster; not for benchmarks
  -t  time limit, 120 seconds by default
  -m  memory, 2048 MB by default

Exits with the command's status, with 124 after a timeout, or with 125 if the kernel did not finish the command.
TEXT
}

lab() {
  local machine=uml limit=120 memory=2048 out='' option processor=max kernel_options=''
  [ "${1:-}" != --help ] || { lab_usage; return; }
  while getopts :qQt:m:o: option; do
    case $option in
      q) machine=qemu ;;
      Q) machine=qemu processor=Westmere kernel_options='mitigations=off init_on_alloc=0 cryptomgr.notests norandmaps' ;;
      t) limit=$OPTARG ;;
      m) memory=$OPTARG ;;
      o) out=$OPTARG ;;
      *) lab_usage >&2; fail "lab has no option -$OPTARG, or it needs a value." ;;
    esac
  done
  shift $((OPTIND - 1))
  [ $# -gt 0 ] || { lab_usage >&2; fail "Specify a command to run in the lab."; }
  install_for_lab "$machine"
  lab_job "$@"
}

# In a subshell, whose end removes the job's folder. Uses the caller's machine, limit, memory and out.
lab_job() (
  job=$(mktemp -d /tmp/cpl-XXXXXX)
  trap 'rm -rf "$job"' EXIT
  shared=$(realpath -m "${out:-$job/out}")
  mkdir -p "$shared"
  rm -f "$shared/.exit"
  printf '%s\n' "$PWD" >"$job/folder"
  printf '%s\n' "$limit" >"$job/limit"
  if [ $# -eq 1 ]; then printf '%s\n' "$1"; else printf '%q ' "$@"; fi >"$job/command"
  "boot_$machine" "$job" "$shared" </dev/null && ended=0 || ended=$?
  [ ! -f "$shared/.exit" ] || { code=$(<"$shared/.exit"); rm -f "$shared/.exit"; exit "$code"; }
  if [ "$ended" -eq 124 ] || [ "$ended" -eq 137 ]; then
    say "lab: stopped after $limit s; the end of its kernel's console:" >&2
    tail -n 180 "$job/console" >&2
    exit 124
  fi
  say "lab: the kernel did not get to the command's end; its console:" >&2
  tail -n 40 "$job/console" >&2
  exit 125
)

install_for_lab() { # uml or qemu
  local packages=(
    "busybox|the lab's first programs|have busybox"
    "kmod|loads modules in the lab|have modprobe"
    "iproute2|makes the lab's networks|have ip"
    "ipvsadm|the original to compare with|have ipvsadm"
  )
  if [ "$1" = uml ]; then
    packages+=("user-mode-linux|a kernel with ip_vs that runs as a program|have linux.uml")
    packages+=("gcc|compiles a library for it|have gcc" "libc6-dev|the same|test -e /usr/include/stdio.h")
  else
    packages+=("qemu-system-x86|runs the lab's kernel|have qemu-system-x86_64")
  fi
  install_packages "${packages[@]}"
}

# User-mode Linux maps its memory from an unlinked file. On a disk, the guest stalls whenever this machine writes those pages back.
memory_folder() { # megabytes, fallback
  local free
  free=$(df -Pm /dev/shm 2>/dev/null | awk 'NR == 2 { print $4 }')
  if [ "${free:-0}" -gt "$1" ] && ! grep -q ' /dev/shm .*noexec' /proc/mounts; then say /dev/shm; else say "$2"; fi
}

# Both take the job's folder and the one shared as /out, and use the caller's limit and memory.
boot_uml() {
  local job=$1 out=$2 modules
  modules=$(find /usr/lib/uml/modules -mindepth 1 -maxdepth 1 | sort -V | tail -n 1)
  exec 9>&1 # the guest's second console, where the command writes
  TMPDIR=$(memory_folder "$memory" "$job") \
    timeout -k 5 "$limit" "$root/build/uml/start" mem="${memory}M" rootfstype=hostfs root=/dev/root rootflags=/ ro \
    init="$root/build/lab/uml-root" lab.modules="$modules" lab.job="$job" lab.out="$out" lab.guest="$root/build/lab/guest" lab.console=/dev/tty1 \
    con=null con0=null,fd:1 con1=null,fd:9 quiet panic=1 >"$job/console" 2>&1
}

qemu_cache=${XDG_CACHE_HOME:-$HOME/.cache}/clusterportal-lab

provide_qemu_kernel() {
  [ -e "$qemu_cache/initrd" ] || make_qemu_kernel "$qemu_cache" || fail "The lab's kernel could not be made: see the message above."
}

boot_qemu() {
  local job=$1 out=$2 cache=$qemu_cache version
  provide_qemu_kernel
  version=$(ls "$cache/root/lib/modules")
  # Without tsc=reliable the kernel reads the time from an emulated HPET, which is far slower than the clock of a real host.
  timeout -k 5 "$limit" qemu-system-x86_64 -accel tcg,thread=multi -cpu "$processor" -smp 2 -m "$memory" \
    -nodefaults -display none -no-reboot -nic none \
    -kernel "$cache/root/boot/vmlinuz-$version" -initrd "$cache/initrd" \
    -append "console=ttyS0 quiet panic=-1 tsc=reliable $kernel_options lab.modules=$cache/root/lib/modules/$version lab.job=$job lab.guest=$root/build/lab/guest lab.console=/dev/ttyS1" \
    -serial "file:$job/console" -serial stdio -device virtio-rng-pci \
    -virtfs "local,path=/,mount_tag=root,security_model=none,readonly=on,multidevs=remap" \
    -virtfs "local,path=$out,mount_tag=out,security_model=none,multidevs=remap"
}

# Debian's kernel package, unpacked, and the first files that find this machine's root over virtio. Once, 500 MB.
make_qemu_kernel() ( # folder
  local new=$1.new.$$ package version module
  mkdir -p "${1%/*}"
  exec 8>"$1.lock" # the guests of a lab boot together, and apt-get fails beside another one
  flock 8
  [ ! -e "$1/initrd" ] || return 0
  step "Fetching a kernel for the lab (once)"
  mkdir -p "$new/first/modules" "$new/first/bin" "$new/root"
  ! is_root || apt-get -q update # Debian withdraws the kernel that an old package list names
  package=$(apt-cache depends linux-image-amd64 | awk '/Depends: linux-image-[0-9]/ { print $2; exit }')
  (cd "$new" && apt-get -q download "$package" && dpkg -x ./*.deb root && rm ./*.deb) || return 1
  version=$(ls "$new/root/lib/modules")
  depmod -b "$new/root" "$version"
  for module in virtio_pci 9pnet_virtio 9p overlay; do
    modprobe -d "$new/root" -S "$version" --show-depends "$module"
  done | awk '/^insmod/ && !seen[$2]++ { print $2 }' | while read -r module; do
    cp "$module" "$new/first/modules/"
    basename "$module" >>"$new/first/order"
  done
  # Unpacked: installing it would remove the host's busybox.
  (cd "$new" && apt-get -q download busybox-static && dpkg -x ./*.deb static && rm ./*.deb) || return 1
  find "$new/static" -path '*/bin/busybox' -type f -exec cp {} "$new/first/bin" ';'
  cp "$root/build/lab/qemu-root" "$new/first/init"
  (cd "$new/first" && find . | busybox cpio -o -H newc | gzip -1) >"$new/initrd"
  rm -rf "$new/first" "$new/static"
  mv -T "$new" "$1"
)

last_processor() { grep -oP '^Cpus_allowed_list:.*\b\K\d+$' /proc/self/status; }

# The tests that need ip_vs, all in one boot. Each prints its name when it ends, so that the log shows where a run stopped.
# They take 10 to 15 minutes. As in the other projects, a test that hangs ends the run; the lab's own limit is for a kernel that hangs.
lab_tests() { # folder for the trx file, filter
  taskset -pc "$(last_processor)" "$BASHPID" >/dev/null # user-mode Linux switches processes faster on one core
  lab -t 1800 -o "$1" -- env "CLUSTERPORTAL_AGENT=${CLUSTERPORTAL_AGENT:-}" "ROUTING_DAEMONS=${ROUTING_DAEMONS:-}" dotnet vstest \
    tests/Lab/bin/Release/net11.0/ClusterPortal.Lab.Tests.dll \
    tests/Agent.Linux.Tests/bin/Release/net11.0/ClusterPortal.Agent.Linux.Tests.dll \
    "--TestCaseFilter:(FullyQualifiedName~Lab.Tests|FullyQualifiedName~LinuxIpvs|FullyQualifiedName~OnVlan)&$2" \
    '--Blame:CollectHangDump;HangDumpType=None;TestTimeout=10m' --logger:trx '--logger:console;verbosity=normal' --ResultsDirectory:/out
}
