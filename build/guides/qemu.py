"""A guest with Debian's normal kernel, under QEMU without KVM. It is slower than user-mode Linux, but has all of nftables beside IPVS."""
import shutil
import subprocess
from pathlib import Path

import debian
from guest import Guest
from host import HERE
from page import Failure

# The kernel that "./portal lab -q" boots.
KERNEL = debian.CACHE.parent / "clusterportal-lab"
# Emulation makes every process of a boot expensive, and no guide needs these.
UNUSED_UNITS = """
systemd-logind.service systemd-udevd.service systemd-udevd-control.socket systemd-udevd-kernel.socket kmod-static-nodes.service
systemd-tmpfiles-setup-dev.service systemd-sysusers.service systemd-update-utmp.service systemd-update-utmp-runlevel.service
dev-hugepages.mount dev-mqueue.mount sys-kernel-debug.mount sys-kernel-tracing.mount
""".split()


def fetch_kernel() -> None:
    if (KERNEL / "initrd").exists():
        return
    script = 'set -euo pipefail; root=$1; source "$root/build/common.sh"; source "$root/build/lab.sh"; make_qemu_kernel "$2"'
    subprocess.run(["bash", "-c", script, "fetch", HERE.parent.parent, KERNEL], stdin=subprocess.DEVNULL, check=True)


class QemuGuest(Guest):
    WORD = "qemu"
    BOOT_SECONDS = 900
    MASKED_UNITS = [*Guest.MASKED_UNITS, *UNUSED_UNITS]

    def require_kernel(self) -> None:
        if not (shutil.which("qemu-system-x86_64") and shutil.which("cpio")):
            raise Failure(f"{self.name} needs the packages qemu-system-x86 and cpio.")
        fetch_kernel()

    def boot_command(self) -> list[str | Path]:
        return ["unshare", "--pid", "--fork", HERE / "machine", "boot_qemu", KERNEL]
