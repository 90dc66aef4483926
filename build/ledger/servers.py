"""Watches the servers' processes from outside their machines, and finds each stop that no fault or command accounts for."""
import contextlib
import math
import threading
import time
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path

from client import Database
from lab import Lab
from page import Failure

NODES = ["db1", "db2", "db3"]
# A stop or a fencing that has begun goes on after its cause has ended.
AFTERMATH_SECONDS = 30


@dataclass
class Server:
    node: str
    process: Path
    began: float = field(default_factory=time.time)
    ended: float = math.inf
    was_primary: bool = False

    def __str__(self) -> str:
        role = "primary" if self.was_primary else "standby"
        return f"the {role} on {self.node} at {time.strftime('%T', time.localtime(self.ended))}"


@dataclass
class Reason:
    """It accounts for the servers that run while it lasts, and not for those that start later."""
    nodes: list[str]
    only_primaries: bool = False
    takes_vote: bool = False
    began: float = field(default_factory=time.time)
    ended: float = math.inf

    def applies_to(self, server: Server) -> bool:
        if self.only_primaries and not server.was_primary:
            return False
        return server.began <= self.ended and self.began <= server.ended <= self.ended + AFTERMATH_SECONDS


class Servers(threading.Thread):
    def __init__(self, lab: Lab, database: Database):
        super().__init__(daemon=True)
        self.lab = lab
        self.database = database
        self.running: dict[str, Server] = {}
        self.stopped: list[Server] = []
        self.reasons: list[Reason] = []

    @contextlib.contextmanager
    def may_stop(self, *nodes: str, **kind: bool) -> Iterator[None]:
        reason = Reason(list(nodes), **kind)
        self.reasons.append(reason)
        yield
        reason.ended = time.time()

    def check_stops(self) -> None:
        if not self.is_alive():
            raise Failure("The servers are no longer watched.")
        if needless := [str(server) for server in self.stopped if not self.had_to_stop(server)]:
            raise Failure(f"No fault or command accounts for the stop of {', '.join(needless)}.")

    def had_to_stop(self, server: Server) -> bool:
        reasons = [reason for reason in self.reasons if reason.applies_to(server)]
        lost_votes = {node for reason in reasons if reason.takes_vote for node in reason.nodes}
        has_lost_quorum = len(lost_votes) > len(NODES) / 2
        return has_lost_quorum or any(server.node in reason.nodes for reason in reasons)

    def run(self) -> None:
        while True:
            for node in NODES:
                self.note_end(node)
                with contextlib.suppress(Failure, OSError, ValueError):  # the machine or its server does not run
                    self.note_server(node)
            time.sleep(0.25)

    def note_end(self, node: str) -> None:
        server = self.running.get(node)
        if server and not is_server(server.process):
            server.ended = time.time()
            self.stopped.append(self.running.pop(node))

    def note_server(self, node: str) -> None:
        root = Path(f"/proc/{self.lab.host(node).init()}/root")
        pid_file = root / self.database.pid_file.lstrip("/")
        pid, *details = pid_file.read_text().split()
        # PostgreSQL adds its port and state. The agent replays a log on another port, which serves nobody.
        serves = not details or {str(self.database.port), "ready"} <= set(details)
        if not serves or not is_server(root / "proc" / pid):
            return
        if node not in self.running:
            self.running[node] = Server(node, root / "proc" / pid)
        self.running[node].was_primary |= not pid_file.with_name("standby.signal").exists()


def is_server(process: Path) -> bool:
    try:
        return (process / "comm").read_text().strip() in ("postgres", "redis-server")
    except OSError:
        return False
