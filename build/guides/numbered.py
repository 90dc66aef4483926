"""A host of "./portal machines", for tests that start from no guide. Host I has 10.77.N.I on ethN, and no default route."""
import dataclasses
import json
import subprocess
import uuid
from pathlib import Path
from typing import TYPE_CHECKING

from arm64 import Arm64Guest
from guest import Guest
from processes import run
from qemu import QemuGuest

if TYPE_CHECKING:
    from lab import Lab

NETWORKS = ["10.77.0", "10.77.1", "10.77.2"]
KERNELS: dict[str, type[Guest]] = {"uml": Guest, "qemu": QemuGuest, "arm64": Arm64Guest}


@dataclasses.dataclass
class BootSettings:
    kernel: str
    megabytes: int
    life_seconds: int


def words_of(number: int, more_addresses: str, traits: list[str]) -> list[str]:
    addresses = [f"{network}.{number}" for network in NETWORKS]
    return [*addresses, f"bmc={NETWORKS[-1]}.10{number}", *traits, f"numbered={more_addresses}"]


class NumberedHost(Guest):
    """With "numbered=A,B", eth0 also has the address A, and eth1 has B. The host stays in namespaces unless it is given an image."""

    WORD = "numbered"

    def __init__(self, lab: "Lab", name: str, words: list[str]) -> None:
        super().__init__(lab, name, words)
        self.number = self.addresses[0].rpartition(".")[2]
        self.more_addresses = words[-1].partition("=")[2].replace(",", " ").split()
        self.named_address = [*self.more_addresses, *self.addresses][0]

    def create(self) -> None:
        self.folder.mkdir(parents=True)
        (self.folder / "system").symlink_to(self.lab.folder / "system")
        files = self.folder / "first-files"
        etc = files / "upper/etc"
        (etc / "network/interfaces.d").mkdir(parents=True)
        names = "".join(f"{host.named_address} {host.name}\n" for host in self.lab.hosts.values())
        (etc / "hosts").write_text("127.0.0.1 localhost\n" + names)
        (etc / "hostname").write_text(self.name + "\n")
        (etc / "machine-id").write_text(uuid.uuid4().hex + "\n")
        (etc / "lab-installed").touch()
        for n, address in [*enumerate(self.addresses), *enumerate(self.more_addresses)]:
            with open(etc / f"network/interfaces.d/eth{n}", "a") as file:
                file.write(f"auto eth{n}\niface eth{n} inet static\n address {address}/24\n")
        run(*"mke2fs -q -t ext4 -m 0 -O ^has_journal -d".split(), files, self.disk, self.disk_size, stdout=subprocess.DEVNULL)

    def prepare_for(self, line: str) -> None:
        """No command changes this host's kernel."""

    def links(self) -> list[tuple[str, str, str]]:
        return [(f"g{self.number}e{n}", bridge, mac) for n, (_, bridge, mac) in enumerate(super().links())]

    def start(self, settings: BootSettings) -> None:
        """The settings are kept in a file, because the BMC powers the host on from another process."""
        if self.group.runs():
            return
        (self.folder / "boot.json").write_text(json.dumps(dataclasses.asdict(settings)))
        if self.image.exists():
            self.kernel().require_kernel()
        self.on()

    def settings(self) -> BootSettings:
        return BootSettings(**json.loads((self.folder / "boot.json").read_text()))

    def kernel(self) -> Guest:
        kind = KERNELS[self.settings().kernel]
        return kind(self.lab, self.name, [*self.addresses, kind.WORD])

    def machine(self) -> list[str | Path]:
        settings = self.settings()
        script = f'timeout -s KILL {settings.life_seconds} "$@"; echo 1 >"$0/cgroup.kill"'
        limited: list[str | Path] = ["sh", "-c", script, self.group.path]
        if not self.image.exists():
            return [*limited, *super().machine()]
        return [*limited, *self.environment(), f"megabytes={settings.megabytes}", "on_reboot=reset", *self.kernel().boot_command()]

    def command(self, line: str) -> list[str | Path]:
        if not self.image.exists():
            return super().command(line)
        # An arm64 guest makes a new host key at each boot.
        return self.ssh(line, "StrictHostKeyChecking=no", "UserKnownHostsFile=/dev/null", "ServerAliveInterval=10")
