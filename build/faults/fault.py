"""What a fault consists of, and the scene in which it is played."""
import enum
import time
from collections.abc import Callable
from dataclasses import dataclass, field
from pathlib import Path

from cluster import Cluster, within
from disks import Disks
from guest import Guest
from page import Failure
from setups import Service


class Loss(enum.Enum):
    """What a fault costs a connection to a single machine."""
    NOTHING = enum.auto()
    MOMENTS = enum.auto()  # its answers are slow, and now and then over a second apart
    OFTEN = enum.auto()  # such pauses add up to a fifth of the time
    WHILE = enum.auto()  # it gets no answer while the fault lasts
    RESENDS = enum.auto()  # its packets are lost. TCP doubles its wait each time, so it may stall for twice the fault's time.
    BREAKS = enum.auto()

    def seconds(self, duration: float) -> float:
        return {Loss.NOTHING: 0, Loss.MOMENTS: 2, Loss.OFTEN: duration / 5, Loss.RESENDS: 2 * duration}.get(self, duration)


@dataclass(frozen=True)
class Cost:
    """What a fault costs a single machine's clients."""
    new: Loss
    kept: Loss


HARMLESS = Cost(Loss.NOTHING, Loss.NOTHING)
SLOWS = Cost(Loss.MOMENTS, Loss.MOMENTS)
STARVES = Cost(Loss.WHILE, Loss.OFTEN)
TURNS_AWAY = Cost(Loss.WHILE, Loss.NOTHING)
STALLS = Cost(Loss.WHILE, Loss.WHILE)
DROPS_PACKETS = Cost(Loss.WHILE, Loss.RESENDS)
ENDS_SERVICE = Cost(Loss.WHILE, Loss.BREAKS)


class Scene:
    def __init__(self, cluster: Cluster, disks: Disks, node: str, other: str, seconds: float, problems: list[str]) -> None:
        self.cluster = cluster
        self.lab = cluster.lab
        self.service = cluster.setup.service
        self.disks = disks
        self.host = cluster.lab.host(node)
        self.other = cluster.lab.host(other)
        self.seconds = seconds
        self.problems = problems  # the status should show one of them
        self.is_guest = isinstance(self.host, Guest)
        self.init = "" if self.is_guest else self.host.init()
        self.began = time.monotonic()
        self.repair_began = self.began

    def path(self, name: str) -> Path:
        """A file of the struck machine."""
        return Path(f"/proc/{self.init}/root{name}")

    def run(self, line: str) -> str:
        return self.cluster.run(self.host.name, line)

    def is_same_boot(self) -> bool:
        if self.is_guest:
            # Its processes are hidden from this machine, but no set-up can fence a guest.
            return bool(self.host.group.runs())
        try:
            return bool(self.host.init() == self.init)
        except Failure:
            return False

    def last(self) -> None:
        """Waits for the fault's time."""
        time.sleep(self.seconds)
        self.repair_began = time.monotonic()

    def last_until_alerted(self) -> None:
        """For a fault that is found only by a test that runs seldom."""
        if within(self.seconds, self.shows_problem):
            self.cluster.await_alert(self.began)
        self.repair_began = time.monotonic()

    def shows_problem(self) -> bool:
        status = self.cluster.status(self.cluster.desk(self.host.name))
        return any(problem.code in self.problems for problem in status.problems)

    def last_while_running(self) -> None:
        """For a fault that a power cycle cures."""
        deadline = time.monotonic() + self.seconds
        while time.monotonic() < deadline and self.is_same_boot():
            time.sleep(0.05)
        self.repair_began = time.monotonic()

    def repair(self, line: str) -> None:
        """For a fault that a power cycle cures."""
        try:
            if self.is_same_boot():
                self.run(line)
        except Failure:
            if self.is_same_boot():
                raise


@dataclass(frozen=True)
class Fault:
    name: str
    words: str  # for the manual
    play: Callable[[Scene], None]  # causes the fault, waits, and repairs it
    seconds: float
    usual_cost: Cost
    other_costs: dict[Service, Cost] = field(default_factory=dict)
    is_planned: bool = False
    is_stun: bool = False
    is_everywhere: bool = False  # it strikes all nodes, so the status may name any
    prelude: Callable[[Scene], None] | None = None  # it is not judged, and the cluster must be healthy again after it
    begins_degraded: bool = False  # unless the prelude leaves a warning
    error: str = ""  # an incident that blames a failed resource must quote this

    def cost(self, service: Service) -> Cost:
        return self.other_costs.get(service, self.usual_cost)
