#!/bin/sh
# Fails if a host with apt needs a reboot. A new kernel creates reboot-required only where a package has installed a hook for that.
root=${1:-}
running=${2:-$(uname -r)}
[ ! -e "$root/run/reboot-required" ] || exit 1

# Kernels of another flavour, such as rt-amd64 beside amd64, are no upgrade of this one.
flavour() { echo "$1" | sed 's/^[^-]*\(-[0-9][^-]*\)*//'; }

for image in "$root"/boot/vmlinu[xz]-[0-9]*; do
    installed=${image##*/vmlinu?-}
    if [ -e "$image" ] && [ "$(flavour "$installed")" = "$(flavour "$running")" ]; then
        [ "$(printf '%s\n' "$installed" "$running" | sort -V | tail -n 1)" = "$running" ] || exit 1
    fi
done
