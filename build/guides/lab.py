"""A lab: the hosts that a guide lists, and a client behind a router."""
import json
import os
import re
import shutil
import sys
from pathlib import Path

import debian
from host import HERE
from kinds import kind_of_host
from page import Failure
from processes import Group, run, wait_for

REPOSITORY = HERE.parent.parent
PREVIOUS_PACKAGES = REPOSITORY / "out/previous"
ARCHITECTURE = "arm64" if os.uname().machine == "aarch64" else "amd64"
CLIENT = {"client": ["172.16.0.10"]}


def with_control_network(hosts):
    """Commands reach a guest through its last card."""
    return {name: [*words, f"10.77.2.{n}"] for n, (name, words) in enumerate(hosts.items(), 11)}


def with_rocky(hosts: dict[str, list[str]], choice: str) -> dict[str, list[str]]:
    """The choice is "all", or names with commas between them."""
    chosen = list(hosts) if choice == "all" else choice.split(",")
    for name in chosen:
        if name not in hosts:
            raise Failure(f'The guide has no host "{name}". It has: {", ".join(hosts)}')
    return hosts | {name: [*hosts[name], "rocky"] for name in chosen}


class Lab:
    def __init__(self, name):
        if not re.fullmatch(r"\w[\w-]*", name):
            raise Failure(f'"{name}" is not a lab name: use letters, digits and hyphens.')
        self.name, self.group = name, Group(name)
        self.folder = debian.CACHE / "labs" / name
        self.share = self.folder / "share"  # /opt/lab on the hosts
        self.load()

    def load(self):
        file = self.folder / "hosts.json"
        hosts = json.loads(file.read_text()) if file.exists() else {}
        self.hosts = {name: kind_of_host(words)(self, name, words) for name, words in hosts.items()}

    def host(self, name):
        if name not in self.hosts:
            raise Failure(f"The lab {self.name} has no host {name}.")
        return self.hosts[name]

    def in_router(self, *words):
        # The link names a process, whose number another one may have by now.
        if not self.group.runs():
            raise Failure(f"The lab {self.name} is not running.")
        return ["nsenter", f"--net={self.folder}/network", *words]

    def ip(self, lines):
        run(*self.in_router("ip", "-batch", "-"), input="\n".join(lines), text=True)

    def up(self, hosts, suite, packages, agent, keep):
        self.down()
        self.share.mkdir(parents=True)
        self.offer(packages, agent)
        if any("rocky" in words for words in hosts.values()):
            self.offer_rpms(Path(packages), agent)
        self.create(hosts | CLIENT, debian.system(suite), keep)
        for host in self.hosts.values():
            host.on()
        for host in self.hosts.values():
            host.wait()

    def create(self, hosts: dict[str, list[str]], system: Path, keep: bool) -> None:
        """Makes the disks and starts the router. The hosts stay off."""
        shutil.copy(HERE / "first-boot", self.share)
        (self.folder / "system").symlink_to(system)
        (self.folder / "hosts.json").write_text(json.dumps(hosts))
        self.load()
        for host in self.hosts.values():
            host.create()
        self.start_router(keep)

    def start_router(self, keep: bool) -> None:
        for leftover in ("ready", "network"):
            (self.folder / leftover).unlink(missing_ok=True)
        log = self.folder / "router.log"
        self.group.start(log, sys.executable, "-B", HERE / "router.py", self.name, "self" if keep else str(os.getpid()))
        wait_for(120, lambda: (self.folder / "ready").exists() or not self.group.runs(), "The lab's router does not start.")
        if not self.group.runs():
            raise Failure(f"The lab's router has ended: {log.read_text()}")

    def offer(self, packages, agent):
        for file in [HERE / "traffic", HERE / "inbox", *Path(packages).glob(f"*_{ARCHITECTURE}.deb")]:
            shutil.copy(file, self.share)
        if PREVIOUS_PACKAGES.exists():
            shutil.copytree(PREVIOUS_PACKAGES, self.share / "previous")
        for image in Path(packages).glob(f"clusterportal-image-*-{'x64' if ARCHITECTURE == 'amd64' else ARCHITECTURE}.tar.gz"):
            shutil.copy(image, self.share)
        package = next(self.share.glob("clusterportal-agent_*"), None)
        if not package:
            raise Failure(f"{packages} lacks the agent's .deb. Run: ./portal package")
        if agent:
            tree = self.folder / "package"
            run("dpkg-deb", "--raw-extract", package, tree)
            run("ln", "-sf", "/opt/lab/agent/clusterportal-agent", tree / "usr/sbin")
            shutil.copytree(REPOSITORY / "examples", tree / "usr/share/doc/clusterportal-agent/examples", dirs_exist_ok=True)
            run("dpkg-deb", "-Znone", "--build", tree, package, capture_output=True)
            (self.folder / "dotnet").symlink_to(Path(shutil.which("dotnet")).resolve().parent)
            self.replace_agent(agent)

    def offer_rpms(self, packages: Path, agent: str | None) -> None:
        if agent:
            raise Failure("--agent changes only the .deb, so it cannot be used with --rocky.")
        for file in packages.glob(f"*.{os.uname().machine}.rpm"):
            shutil.copy(file, self.share)
        if not any(self.share.glob("clusterportal-agent-*.rpm")):
            raise Failure(f"{packages} lacks the agent's .rpm. Run: ./portal package")

    def replace_agent(self, folder):
        # New files, because running agents have the old ones mapped.
        run("cp", "-rT", "--remove-destination", folder, self.share / "agent")

    def down(self):
        self.group.end()
        shutil.rmtree(self.folder, ignore_errors=True)
