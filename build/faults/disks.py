"""Data disks. A host finds its own as /opt/lab/disks/HOST, a loop device that lasts as long as the lab.

Hosts that share a disk have separate devices for one image, because the kernel would otherwise show each the others' mounts.
"""
import os
import stat
import subprocess
from pathlib import Path

from lab import Lab
from processes import Group, run


class Disks:
    def __init__(self, lab: Lab, names: dict[str, str]) -> None:
        self.images = {host: lab.folder / f"{name}.data" for host, name in names.items()}
        self.devices = lab.share / "disks"
        self.holders = Group(f"{lab.name}/disks")
        self.log = lab.folder / "disks.log"

    def create(self) -> None:
        self.devices.mkdir()
        for image in set(self.images.values()):
            run(*"mke2fs -q -t ext4 -m 0 -E lazy_itable_init=0,lazy_journal_init=0".split(), image, "1G", stdout=subprocess.DEVNULL)
        self.attach()

    def attach(self) -> None:
        for name, image in self.images.items():
            loop = subprocess.check_output(["losetup", "--find", "--show", image], text=True).strip()
            os.mknod(self.devices / name, stat.S_IFBLK | 0o600, os.stat(loop).st_rdev)
            # The kernel puts a detachment off while the device is open, so it happens when the holder ends with its lab.
            self.holders.start(self.log, "sh", "-c", 'exec 3<"$0" && losetup --detach "$0" && exec sleep infinity', loop)

    def detach(self) -> None:
        for name in self.images:
            (self.devices / name).unlink(missing_ok=True)
        self.holders.end()

    def is_on_one(self, path: Path) -> bool:
        return path.stat().st_dev in [device.stat().st_rdev for device in self.devices.iterdir()]
