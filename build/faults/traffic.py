"""The client behind the router: its requests, the node that the router sends them to, and the rows that they have left."""
import contextlib
import json
import re
import subprocess
import threading
import time
from collections.abc import Callable, Iterator

from cluster import Cluster
from ledger.client import DATABASES, Client
from observation import Answer, Break, Move, Observation
from page import Failure
from setups import POSTGRESQL, SHOP, VIP


@contextlib.contextmanager
def reading(command: list[str], take: Callable[[str], None]) -> Iterator[None]:
    """Passes each line of a program's output on, until the block ends."""
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as program:
        def read() -> None:
            for line in program.stdout or []:
                take(line)

        reader = threading.Thread(target=read)
        reader.start()
        try:
            yield
            if not reader.is_alive():
                raise Failure(f"An instrument has ended early: {command[-1]}")
        finally:
            if program.stdin:
                program.stdin.close()
            program.terminate()
            reader.join()


class Traffic:
    def __init__(self, cluster: Cluster, seen: Observation) -> None:
        self.cluster = cluster
        self.seen = seen
        self.service = cluster.setup.service
        self.client = cluster.lab.host("client")
        self.ledger = Client(self.client.command, DATABASES["postgresql"])
        self.active = ""

    @contextlib.contextmanager
    def flowing(self) -> Iterator[None]:
        requests = self.client.command(f"exec /opt/lab/extra/client {self.service.protocol} {self.service.kept_connections}")
        with reading(requests, self.note_request):
            yield

    @contextlib.contextmanager
    def watched(self) -> Iterator[None]:
        """Notes where the VIP goes, and whether two primaries run."""
        lab = self.cluster.lab
        with reading(lab.in_router("ip", "monitor", "neigh"), self.note_neighbour):
            self.note_neighbour(subprocess.check_output(lab.in_router("ip", "neigh", "show", VIP), text=True))
            if self.service is POSTGRESQL:
                threading.Thread(target=self.ledger.watch_primaries, daemon=True).start()
            try:
                yield
            finally:
                self.ledger.done.set()
        self.seen.two_primaries = self.ledger.two_primaries

    def note_request(self, line: str) -> None:
        fields = json.loads(line)
        if "error" in fields:
            self.seen.breaks.append(Break(**fields))
        elif "missed" in fields:
            self.seen.misses.append(fields["missed"])
        else:
            self.seen.answers.append(Answer(**fields))

    def note_neighbour(self, line: str) -> None:
        entry = re.match(rf"{re.escape(VIP)} .*lladdr (\S+)", line)
        if not entry:
            return
        node = next(host.name for host in self.cluster.lab.hosts.values() if entry[1] in [mac for _, _, mac in host.links()])
        if self.active not in ("", node):
            self.seen.moves.append(Move(time.monotonic(), self.active, node))
        self.active = node

    def is_served(self) -> bool:
        """Whether the new connections and each kept one have had an answer in the last second."""
        recent = {answer.client for answer in self.seen.answers[-200:] if answer.at > time.monotonic() - 1}
        return len(recent) == self.service.kept_connections + 1

    def rows(self) -> list[int] | None:
        if self.service is POSTGRESQL:
            rows = self.ledger.rows()
            return None if rows is None else sorted(rows)
        if self.service is SHOP:
            text = self.cluster.attempt("client", f"curl -fsS {VIP}/rows")
            return None if text is None else [int(word) for word in text.split()]
        return None
