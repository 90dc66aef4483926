"""An emulated arm64 guest: Debian's kernel and libraries in memory, without a disk or systemd. Making it runs no arm64 program."""
import shutil
import subprocess
from pathlib import Path

import debian
from guest import Guest
from host import HERE
from processes import run

FILES = debian.CACHE / "arm64"
UNPACK = r"""
rm -rf tree
mmdebstrap --quiet --mode=root --variant=extract --architectures=arm64 --aptopt='Acquire::Retries "3"' \
  --include=linux-image-cloud-arm64,busybox-static,dropbear-bin,kmod,libssl3,ipvsadm,iproute2,ca-certificates bookworm tree "$0"
mv tree/boot/vmlinuz-* kernel
depmod -b tree "$(ls tree/lib/modules)"
rm -rf tree/usr/share/{doc,man,locale} tree/var/{cache,lib}/apt
(cd tree && find . | cpio -o -H newc --quiet) >initrd.new
mv initrd.new initrd
rm -rf tree
"""


class Arm64Guest(Guest):
    WORD = "arm64"

    def require_kernel(self) -> None:
        if not (FILES / "initrd").exists():
            FILES.mkdir(exist_ok=True)
            run("bash", "-ec", UNPACK, f"http://{debian.MIRROR}/debian", cwd=FILES, stdin=subprocess.DEVNULL)
        shutil.copy(HERE / "arm64-init", self.folder)
        shutil.copy(self.lab.folder / "system/root/.ssh/authorized_keys", self.folder)

    def boot_command(self) -> list[str | Path]:
        identity = [f"host={self.name}", "addresses=" + ",".join(self.addresses)]
        return ["unshare", "--pid", "--fork", HERE / "machine", "boot_arm64", FILES, *identity]
