"""An administrator who knows only what the status prints."""
import re
import subprocess
import time
from collections.abc import Callable

from client import Client, Database
from lab import Lab
from page import Failure

NODES = ["db1", "db2", "db3"]


class Administrator:
    def __init__(self, lab: Lab, database: Database):
        self.lab, self.database = lab, database
        self.client = Client(lab.host("client").command, database)
        self.lost: set[int] = set()
        self.given_up: set[int] = set()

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
        texts = (self.run(node, "clusterportal-agent status").stdout for node in NODES)
        return next((text for text in texts if "partition with quorum" in text), "")

    def primary(self) -> str | None:
        return next(iter(re.findall(r"db on (\w+): primary", self.status())), None)

    def until(self, what: str, condition: Callable[[], object], seconds: int = 240):
        deadline = time.monotonic() + seconds
        while not (result := condition()):
            if time.monotonic() > deadline:
                raise Failure(f"Not within {seconds} s: {what}\n{self.status()}")
            time.sleep(1)
        return result

    def sees(self, pattern: str) -> None:
        self.until(f"the status shows {pattern}", lambda: re.search(pattern, self.status()), 90)

    def writes(self, count: int = 20) -> Callable[[], bool]:
        goal = len(self.client.acknowledged) + count
        return lambda: len(self.client.acknowledged) >= goal

    def await_writes(self, count: int = 20) -> None:
        self.until("writes succeed", self.writes(count))

    def follow_remedies(self) -> str:
        """Never accept-copy, which gives rows up."""
        status = self.status()
        remedy = r"^problem +((?:warning|critical).*)\nremedy .*(clusterportal-agent (?:rebuild|cleanup) \w+)"
        for problem, command in re.findall(remedy, status, re.M):
            result = self.run(re.search(r"db\d", problem)[0], command)
            print(f"    {problem}\n    {command}: exit status {result.returncode}: {' '.join(result.stdout.split())}")
        return status

    def recover(self, fully: bool = True) -> None:
        writes = self.writes()
        self.until("service returns", lambda: (self.follow_remedies().count(", replicating\n") == 2 or not fully) and writes())
        self.await_writes()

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
