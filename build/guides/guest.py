"""A host that needs a kernel of its own, for IPVS, NFS, DRBD, OCFS2 or a watchdog. It boots user-mode Linux.

That kernel is too slow for installing packages, so the host stays in namespaces until its first command that is not apt-get.
With "guest=WORD", it stays there until a command contains that word.
"""
import os
import shlex
import shutil
import subprocess
from pathlib import Path

from host import HERE, LOGIN, Host
from page import Failure
from processes import Group, run

# They take most of a boot's time.
MASKED = ["systemd-udev-trigger", "ifupdown-pre", "systemd-binfmt", "systemd-random-seed", "modprobe@"]


class Guest(Host):
    WORD = "guest"
    MASKED_UNITS = [f"{unit}.service" for unit in MASKED]

    def __init__(self, lab, name, words):
        super().__init__(lab, name, words)
        self.trigger = next(word.partition("=")[2] for word in words if word.startswith(self.WORD))
        self.image = self.folder / "image"
        self.sessions = Group(f"{lab.name}/{name}.ssh")

    @property
    def disk(self):
        return self.image if self.image.exists() else super().disk

    def prepare_for(self, line):
        if self.image.exists() or line.startswith("apt-get ") or self.trigger not in line:
            return
        self.require_kernel()
        self.shut_down()
        self.write_image(own_disk="512M")
        self.on()
        self.wait()

    def write_image(self, own_disk: str) -> None:
        """From now on, the host boots its own kernel."""
        run(*self.environment(), "unshare", "--mount", HERE / "machine", "write_image")
        run("truncate", "--size", own_disk, self.folder / "sdb")
        run("truncate", "--size=512M", self.lab.folder / "sdc")

    def require_kernel(self) -> None:
        if not shutil.which("linux.uml"):
            raise Failure(f"{self.name} needs the package user-mode-linux.")

    def machine(self):
        if not self.image.exists():
            return super().machine()
        return [*self.environment(), *self.boot_command(), *(f"systemd.mask={unit}" for unit in self.MASKED_UNITS)]

    def boot_command(self) -> list[str | Path]:
        # A guest has one processor, and switches between its processes much faster when they share one of this machine's.
        processors = sorted(os.sched_getaffinity(0))
        processor = processors[list(self.lab.hosts).index(self.name) % len(processors)]
        return [*f"taskset -c {processor} unshare --mount --pid --fork".split(), HERE / "machine", "boot_guest"]

    def cut_power(self):
        super().cut_power()
        self.sessions.end()

    def settle(self):
        subprocess.run(self.command("sync --file-system /"), stdin=subprocess.DEVNULL)

    def command(self, line):
        if not self.image.exists():
            return super().command(line)
        return self.ssh(shlex.join([*LOGIN, "bash", "-c", "exec 2>&1\n" + line]))

    def ssh(self, line: str, *overrides: str) -> list[str | Path]:
        self.sessions.path.mkdir(exist_ok=True)
        options = ["BatchMode=yes", "UserKnownHostsFile=../../system/root/.ssh/known_hosts", "UpdateHostKeys=no", "ConnectTimeout=30",
                   "KexAlgorithms=curve25519-sha256", "ServerAliveInterval=20", "ControlMaster=auto", "ControlPersist=600",
                   "ControlPath=ssh", "IdentityFile=../../system/root/.ssh/id_ed25519"]
        flags = ["-o" + option for option in [*overrides, *options]]
        ssh = ["env", "-C", self.folder, "ssh", "-q", "-F", "none", *flags, f"root@{self.addresses[-1]}"]
        return self.sessions.command(*self.lab.in_router(*ssh, line))
