"""Installs a set-up once, and gives each cell a fresh copy of it, so that no cell inherits another's fail counts or alerts."""
import contextlib
import hashlib
import shutil
from dataclasses import dataclass
from pathlib import Path

import debian
from disks import Disks
from lab import ARCHITECTURE, Lab
from page import Page
from processes import run
from reader import execute, follow
from setups import HERE, Setup


def digest(files: list[Path]) -> str:
    contents = (file.read_bytes() for file in sorted(files) if file.is_file())
    return hashlib.sha256(b"".join(contents)).hexdigest()[:12]


@dataclass(frozen=True)
class Build:
    packages: Path
    agent: Path | None

    def package_files(self, setup: Setup) -> list[Path]:
        programs = ["agent", "server"] if setup.has_portal else ["agent"]
        return [file for program in programs for file in self.packages.glob(f"clusterportal-{program}_*_{ARCHITECTURE}.deb")]

    def fingerprint(self, setup: Setup) -> str:
        agent_files = list(self.agent.iterdir()) if self.agent else []
        return digest(self.package_files(setup) + agent_files)


class Installation:
    def __init__(self, lab: Lab, setup: Setup, build: Build) -> None:
        self.lab = lab
        self.setup = setup
        self.build = build
        self.disks = Disks(lab, setup.disks)
        self.saved = lab.folder / "saved"

    def provide(self, keep: bool, log: Path) -> None:
        """A kept lab's disks serve again while its packages and its page are the same."""
        stamp = self.lab.folder / "installed"
        origin = f"{digest([*self.build.package_files(self.setup), self.setup.page])} {bool(self.build.agent)}"
        if not stamp.exists() or stamp.read_text() != origin:
            with open(log, "w") as file, contextlib.redirect_stdout(file):
                self.install(keep)
            self.save()
            stamp.write_text(origin)
        else:
            # A run that was killed may have left a fault in the switches.
            self.lab.group.end()
            self.lab.start_router(keep)
        self.offer_instruments()
        if self.build.agent:
            self.lab.replace_agent(self.build.agent)

    def install(self, keep: bool) -> None:
        page = Page(self.setup.page)
        self.lab.up(page.hosts, debian.SUITES["12"], self.build.packages, self.build.agent, keep)
        self.offer_instruments()
        self.disks.create()
        follow(page, page.steps, self.lab, record=False)

    def offer_instruments(self) -> None:
        shutil.copytree(HERE / "instruments", self.lab.share / "extra", dirs_exist_ok=True)

    def images(self) -> dict[Path, Path]:
        """Each disk, and its saved copy."""
        systems = {host.disk: self.saved / host.name for host in self.lab.hosts.values()}
        return systems | {image: self.saved / image.name for image in self.disks.images.values()}

    def save(self) -> None:
        for host in self.lab.hosts.values():
            execute(host, "apt-get clean && sync --file-system /")
        self.switch_off()
        self.saved.mkdir()
        for image, saved in self.images().items():
            run("cp", "--sparse=always", image, saved)

    def restore(self) -> None:
        self.switch_off()
        for image, saved in self.images().items():
            run("cp", "--sparse=always", "--remove-destination", saved, image)
        self.disks.attach()
        for host in self.lab.hosts.values():
            host.on()
        for host in self.lab.hosts.values():
            host.wait()

    def switch_off(self) -> None:
        # All at once, so that no node sees another one go and fences it.
        for host in self.lab.hosts.values():
            host.group.tell("cgroup.freeze")
        for host in self.lab.hosts.values():
            host.off()
        self.disks.detach()
