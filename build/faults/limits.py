"""Limits the processes or the processor time of one host, with either version of control groups."""
import contextlib
from collections.abc import Iterator
from pathlib import Path

from host import Host
from page import Failure

NO_PROCESS = {"v1": {"pids.max": "1"}, "v2": {"pids.max": "1"}}
# Version 1 admits the agent's real-time threads only to a group that has real-time of its own, if the kernel counts that.
FIFTH_OF_A_CPU = {"v1": {"cpu.cfs_quota_us": "20000", "cpu.rt_runtime_us": "100000"}, "v2": {"cpu.max": "20000 100000"}}


@contextlib.contextmanager
def limited(host: Host, controller: str, settings: dict[str, dict[str, str]]) -> Iterator[None]:
    for _, folder, kind, options, *_ in map(str.split, Path("/proc/mounts").read_text().splitlines()):
        if kind == "cgroup" and controller in options.split(","):
            with in_separate_tree(host, Path(folder), settings["v1"]):
                yield
            return
    with in_own_group(host, controller, settings["v2"]):
        yield


def members(group: Path) -> set[str]:
    found: set[str] = set()
    with contextlib.suppress(OSError):  # the host is being switched off, or a unit has ended
        for file in group.glob("**/cgroup.procs"):
            found.update(file.read_text().split())
    return found


def move(processes: set[str], group: Path) -> None:
    for process in processes:
        with contextlib.suppress(ProcessLookupError):
            (group / "cgroup.procs").write_text(process)


@contextlib.contextmanager
def in_separate_tree(host: Host, tree: Path, settings: dict[str, str]) -> Iterator[None]:
    group = tree / f"{host.lab.group.path.name}-{host.name}"
    group.mkdir(exist_ok=True)
    try:
        for name, value in settings.items():
            if (group / name).exists():
                (group / name).write_text(value)
        # Twice, for the children that were born during the first round.
        for _ in range(2):
            move(members(host.group.path), group)
        if host.init() not in members(group):
            raise Failure(f"{host.name} could not be limited.")
        yield
    finally:
        while remaining := members(group):
            move(remaining, tree)
        group.rmdir()


@contextlib.contextmanager
def in_own_group(host: Host, controller: str, settings: dict[str, str]) -> Iterator[None]:
    lab = host.lab.group.path
    if controller not in (lab / "cgroup.controllers").read_text().split():
        raise Failure(f"This fault needs the controller {controller} in {lab.parent}/cgroup.subtree_control.")
    # A group that passes a controller on may have no process itself.
    (lab / "router").mkdir(exist_ok=True)
    move(set((lab / "cgroup.procs").read_text().split()), lab / "router")
    (lab / "cgroup.subtree_control").write_text(f"+{controller}")
    try:
        for name, value in settings.items():
            (host.group.path / name).write_text(value)
        yield
    finally:
        for name in settings:
            with contextlib.suppress(FileNotFoundError):  # the host is off
                (host.group.path / name).write_text("max")
