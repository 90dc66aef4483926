"""One fault, from its cause through the owner's power loss to its repair."""
import re
import time
from dataclasses import dataclass, field

from cluster import Cluster, within
from faults import Fault
from lab import REPOSITORY
from page import Failure

# The slowest tests run once a minute.
ANNOUNCEMENT_SECONDS = 90
LIMITS = "## What a standby cannot show"


def check_limits(faults: list[Fault]) -> None:
    section = (REPOSITORY / "docs/limits.md").read_text().partition(LIMITS)[2].partition("\n## ")[0]
    for fault in faults:
        if fault.limit not in " ".join(section.split()):
            raise Failure(f'"{LIMITS}" in docs/limits.md lacks "{fault.limit}", which excuses the fault "{fault.name}".')


@dataclass
class Outcome:
    fault: Fault
    warnings: list[str] = field(default_factory=list)
    waited_seconds: float = 0
    has_disturbed: bool = False
    is_served: bool = False
    outage_seconds: float = 0
    last_answer: str = ""

    def is_announced(self) -> bool:
        return bool(self.fault.announcement) and any(re.search(self.fault.announcement, line) for line in self.warnings)

    def objections(self) -> list[str]:
        fault = self.fault
        rules = {
            "the failover failed without a warning": not (self.is_served or self.is_announced() or fault.limit),
            f'no warning matches "{fault.announcement}"': bool(fault.announcement) and not self.is_announced(),
            "the failover worked, so this fault needs no limit": bool(fault.limit) and self.is_served,
            "the failover should have worked": fault.is_harmless and not self.is_served,
            "the fault moved the VIP or cost the client its service": self.has_disturbed,
        }
        return [words for words, is_broken in rules.items() if is_broken]

    def __str__(self) -> str:
        client = f"served after {self.outage_seconds:.0f} s" if self.is_served else f"not served: {' '.join(self.last_answer.split())}"
        lines = [f"{self.fault.name}: {client}"]
        lines += [f"after {self.waited_seconds:.0f} s, {warning}" for warning in self.warnings or ["no warning"]]
        if self.fault.limit:
            lines.append(f"a known limit: {self.fault.limit}")
        lines += [f"FAILED: {objection}" for objection in self.objections()]
        return "\n    ".join(lines)


class Trial:
    def __init__(self, cluster: Cluster, fault: Fault) -> None:
        self.cluster = cluster
        self.fault = fault
        self.request = fault.request or cluster.site.request
        self.outcome = Outcome(fault)

    def play(self) -> Outcome:
        self.prepare()
        owner = self.cluster.holders()[0]
        standbys = [node for node in self.cluster.site.nodes if node != owner]
        broken = standbys[:1] if self.fault.spares_a_standby else standbys
        self.change(broken, self.fault.cause)
        self.await_warning(owner)
        self.outcome.has_disturbed = not within(10, self.is_served) or self.cluster.holders() != [owner]
        self.cut_power(owner)
        print(f"{self.cluster.lab.name}, {self.outcome}")
        self.change(broken, self.fault.repair)
        self.cluster.bring_back(owner)
        return self.outcome

    def prepare(self) -> None:
        self.cluster.recover()
        if not self.fault.preparation:
            return
        for node in self.cluster.site.nodes:
            self.cluster.run(node, self.fault.preparation)
        self.cluster.recover()

    def change(self, nodes: list[str], line: str) -> None:
        for node in nodes:
            self.cluster.run(node, line)
            if self.fault.needs_reboot:
                self.cluster.switch("reboot", node)

    def await_warning(self, owner: str) -> None:
        """Only a warning that lasts counts, because a restart of the standby causes some that pass."""
        def is_announced() -> bool:
            self.outcome.warnings = self.cluster.warnings(owner)
            return self.outcome.is_announced()

        began = time.monotonic()
        within(ANNOUNCEMENT_SECONDS, is_announced)
        self.outcome.waited_seconds = time.monotonic() - began
        if self.outcome.is_announced():
            within(self.cluster.site.settling_seconds, lambda: not is_announced())

    def cut_power(self, owner: str) -> None:
        # Fencing switches the owner on again. It must not return to hide a failed failover.
        self.cluster.run(owner, "systemctl disable clusterportal-agent")
        self.cluster.switch("power off", owner)
        began = time.monotonic()
        self.outcome.is_served = within(self.cluster.site.failover_seconds, self.is_served)
        self.outcome.outage_seconds = time.monotonic() - began

    def is_served(self) -> bool:
        has_passed, self.outcome.last_answer = self.cluster.attempt("client", self.request)
        return has_passed
