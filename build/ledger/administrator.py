"""An administrator who knows only what the status prints."""
import contextlib
import random
import re
import subprocess
import time
from collections.abc import Callable, Iterator

from client import Client, Database
from lab import Lab
from page import Failure
from servers import NODES, Servers


class Administrator:
    def __init__(self, lab: Lab, database: Database, seed: int):
        self.lab, self.database = lab, database
        self.client = Client(lab.host("client").command, database)
        self.servers = Servers(lab, database)
        self.random = random.Random(seed)
        self.corrections: list[tuple[str, list[str], str]] = []
        self.promoted_by_hand: set[str] = set()
        self.lost: set[int] = set()
        self.given_up: set[int] = set()
        has_witness = "policy: witness" in self.must(NODES[0], "clusterportal-agent export")
        self.copies = NODES[:-1] if has_witness else NODES

    def run(self, node: str, line: str) -> subprocess.CompletedProcess:
        """The cluster may fence the node at any moment."""
        try:
            return subprocess.run(self.lab.host(node).command(line), stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                                  stderr=subprocess.STDOUT, text=True, timeout=300)
        except Failure as failure:
            return subprocess.CompletedProcess(line, 1, str(failure))

    def must(self, node: str, line: str) -> str:
        if (result := self.run(node, line)).returncode:
            raise Failure(f"{node}# {line}\n{result.stdout}")
        return result.stdout

    def status(self) -> str:
        texts = (self.run(node, "clusterportal-agent status --details").stdout for node in NODES)
        return next((text for text in texts if "partition with quorum" in text), "")

    def primary(self) -> str | None:
        return next(iter(re.findall(r"db on (\w+): primary", self.status())), None)

    def primary_first(self) -> list[str]:
        primary = self.until("there is a primary", self.primary)
        return sorted(self.copies, key=primary.__ne__)

    def within(self, seconds: int, condition: Callable[[], object]):
        deadline = time.monotonic() + seconds
        while not (result := condition()) and time.monotonic() < deadline:
            time.sleep(1)
        return result

    def until(self, what: str, condition: Callable[[], object], seconds: int = 240):
        if result := self.within(seconds, condition):
            return result
        raise Failure(f"Not within {seconds} s: {what}\n{self.status()}")

    def shows(self, pattern: str) -> bool:
        return bool(re.search(pattern, self.status()))

    def sees(self, pattern: str) -> None:
        self.until(f"the status shows {pattern}", lambda: self.shows(pattern), 90)

    def insist(self, node: str, line: str) -> None:
        self.until(f"{node} runs {line}", lambda: self.lab.host(node).on() or self.run(node, line).returncode == 0)

    @contextlib.contextmanager
    def correcting(self, nodes: list[str], line: str, named: str = "") -> Iterator[None]:
        """Runs the line after the block. In an outage it runs earlier, if the status shows the pattern."""
        correction = (named, nodes, line)
        self.corrections.append(correction)
        yield
        self.corrections.remove(correction)
        for node in nodes:
            self.insist(node, line)

    def restart(self, node: str) -> None:
        with self.servers.may_stop(node):
            self.run(node, "clusterportal-agent standby --no-wait --allow stop")
            self.within(60, lambda: node not in self.servers.running)
        self.insist(node, "clusterportal-agent online --no-wait")

    def writes(self, count: int = 20) -> Callable[[], bool]:
        goal = len(self.client.acknowledged) + count * self.database.writers
        return lambda: len(self.client.acknowledged) >= goal

    def await_writes(self, count: int = 20) -> None:
        self.until("writes succeed", self.writes(count))

    def reads_remedy(self) -> bool:
        """Whether the status calls the situation critical, and says what to do. Without a quorum, any node may say so."""
        status = self.status() or "".join(self.run(node, "clusterportal-agent status --details").stdout for node in NODES)
        found = re.findall(r"^problem +(critical.*)\nremedy +(.*)", status, re.M)
        if not found and self.only_lacks_connections(status):
            found = re.findall(r"^problem +(warning: Resource db\S* .*too many clients.*)\nremedy +(.*)", status, re.M)
        for problem, remedy in found:
            print(f"    {problem} {remedy}")
        return bool(found)

    def only_lacks_connections(self, status: str) -> bool:
        """The primary turns the client away, but can commit for the sessions that it has. The manual promises a warning for that."""
        can_commit = ", replicating\n" in status or "[last-copy]" in status
        return can_commit and "too many clients" in self.run("client", f"timeout 5 {self.database.session}").stdout

    def give_up_stray_copy(self, status: str) -> None:
        """The only use of accept-copy: the cluster cannot know that nobody wrote to a copy promoted by hand. It must cost no row."""
        for stray in self.promoted_by_hand:
            offers = re.findall(rf"(db\d) warns: no-current-copy .* only on {stray}\. This copy ends at offset (\d+)", status)
            if f"db on {stray}: needs rebuild" in status and len(dict(offers)) == len(self.copies) - 1:
                self.accept_highest(offers)
        # The standbys follow a former primary that is promoted by hand while it still has the VIP, and then no copy runs.
        offers = re.findall(r"(db\d) warns: no-current-copy .* last primary's data runs\. This copy ends at offset (\d+)", status)
        if self.promoted_by_hand and len(dict(offers)) == len(self.copies):
            self.accept_highest(offers)

    def accept_highest(self, offers: list[tuple[str, str]]) -> None:
        node, _ = max(offers, key=lambda offer: int(offer[1]))
        print(f"    {time.strftime('%T')} accept-copy: {self.run(node, 'clusterportal-agent accept-copy db').stdout.strip()}")

    def follow_remedies(self, status: str) -> None:
        self.give_up_stray_copy(status)
        for named, nodes, line in self.corrections:
            if named and re.search(named, status):
                print(f"    {time.strftime('%T')} the status names {named}")
                for node in nodes:
                    self.run(node, line)
        for node in re.findall(r"(db\d) warns: .*then run standby and online", status):
            print(f"    {time.strftime('%T')} the status asks for a restart of {node}")
            self.restart(node)
        remedy = r"^problem +((?:warning|critical).*)\nremedy .*(clusterportal(?:-agent)? (?:rebuild|cleanup) \w+)"
        for problem, command in re.findall(remedy, status, re.M):
            node = next(iter(re.findall(r"db\d", problem)), NODES[0])
            result = self.run(node, command)
            print(f"    {time.strftime('%T')} {problem}\n    {command}: exit status {result.returncode}: {' '.join(result.stdout.split())}")
            if f"db on {node} is replicating" in result.stdout:
                self.promoted_by_hand.discard(node)
            for old in re.findall(r"The old data is in (\S+)\. Delete it", result.stdout):
                self.run(node, f"rm -r {old}")

    def recover(self, fully: bool = True, unaided: bool = False) -> None:
        """Unaided: the cluster has to do it without any command."""
        def has_recovered() -> bool:
            has_written = self.within(2, self.writes(5))
            if has_written and not fully:
                return True
            status = self.status()
            if not unaided:
                self.follow_remedies(status)
            return has_written and status.count(", replicating\n") == len(self.copies) - 1

        self.until("service returns", has_recovered)

    def check_ledger(self) -> int:
        """Returns how many rows are newly missing, if the guide allows that."""
        if self.client.two_primaries:
            raise Failure(f"Two primaries at once: {self.client.two_primaries}")
        acknowledged = list(self.client.acknowledged)
        rows = self.until("the rows can be read", self.client.rows)
        missing = sorted({number for number, _ in acknowledged} - rows - self.lost - self.given_up)
        if len(missing) > self.database.may_lose_seconds * 10:
            raise Failure(f"{len(missing)} acknowledged rows are lost, from {missing[0]} to {missing[-1]}.")
        self.lost.update(missing)
        return len(missing)
