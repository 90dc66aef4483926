"""Draws of two or three overlapping faults, and how the outage of each must end."""
import collections
import contextlib
import time
from collections.abc import Iterator

from administrator import Administrator
from faults import FAULTS, NEED_NO_SERVER, blackout, move, site_shutdown
from mistakes import NEED_A_STANDBY, is_standby
from page import Failure
from servers import NODES

# How long the administrator lets the cluster work before doing what the status says.
PATIENCE_SECONDS = 20


class Draws:
    def __init__(self, admin: Administrator, mistakes: dict):
        self.admin = admin
        self.random = admin.random
        self.mistakes = mistakes
        self.faults = FAULTS | mistakes
        self.decks = [self.deck(FAULTS), self.deck(self.faults), self.deck(self.faults)]
        self.hits: collections.Counter[str] = collections.Counter()
        self.misses: collections.Counter[str] = collections.Counter()
        self.outcomes: collections.Counter[str] = collections.Counter()
        self.overlapping = 0
        self.unaided = 0

    def deck(self, faults: dict) -> Iterator[str]:
        """Each kind comes once before any comes again."""
        while True:
            yield from self.random.sample(sorted(faults), len(faults))

    def deal(self) -> list[str]:
        names = sorted({next(deck) for deck in self.decks[:self.random.randint(2, 3)]})
        self.random.shuffle(names)
        # These leave nothing for a later fault to hit.
        return sorted(names, key=lambda name: self.faults[name] in (blackout, site_shutdown))

    def play(self) -> None:
        """Power, cables and disks come back first. Mistakes stay until the service has returned, or the status names them."""
        primary = self.admin.primary() or NODES[0]
        hits = 0
        names = self.deal()
        # Only PostgreSQL has mistakes, and only it mends a diverged copy by itself.
        unaided = bool(self.mistakes) and not self.mistakes.keys() & names
        with contextlib.ExitStack() as mistakes:
            with contextlib.ExitStack() as faults:
                for name in names:
                    stays = name in self.mistakes or self.faults[name] is move
                    hits += self.cause(name, primary, mistakes if stays else faults)
                    time.sleep(self.random.uniform(0, 10))
                outcome = self.await_writes_or_remedy()
            self.admin.recover(fully=False, unaided=unaided)
        self.admin.recover(unaided=unaided)
        self.unaided += unaided
        print(f"  {outcome}")
        self.outcomes[outcome] += 1
        self.overlapping += hits >= 2

    def cause(self, name: str, primary: str, stack: contextlib.ExitStack) -> bool:
        fault = self.faults[name]
        nodes = self.random.sample([primary, *NODES], len(NODES) + 1)
        node = next((one for one in nodes if self.can_hit(fault, one)), nodes[0])
        began = time.strftime("%T")
        has_hit = stack.enter_context(fault(self.admin, node))
        print(f"  {began} {name}: {node}{' (was primary)' * (node == primary)}{', missed' * (not has_hit)}")
        (self.hits if has_hit else self.misses)[name] += 1
        return has_hit

    def can_hit(self, fault, node: str) -> bool:
        if fault in NEED_A_STANDBY or (fault is move and self.mistakes):
            return is_standby(self.admin, node)
        if node not in self.admin.copies:
            return fault in NEED_NO_SERVER and self.admin.lab.host(node).group.runs()
        return node in self.admin.servers.running

    def await_writes_or_remedy(self) -> str:
        """The faults still last. An outage that the status does not explain must not end merely because the lab repairs them."""
        if not any(self.admin.lab.host(node).group.runs() for node in NODES):
            return "all nodes were off"
        writes = self.admin.writes()
        if not self.admin.within(PATIENCE_SECONDS, writes):
            self.admin.until("writes succeed, or the status says what to do", lambda: writes() or self.admin.reads_remedy(), 60)
        return "writes went on or returned by themselves" if writes() else "the status printed a remedy for the outage"

    def report(self) -> None:
        for name in sorted(self.faults):
            print(f"{self.hits[name]:4} hit, {self.misses[name]} missed: {name}")
        for outcome, count in self.outcomes.most_common():
            print(f"{count:4} draws: {outcome}")
        print(f"{self.unaided:4} draws had no mistake, and all copies returned without a command")
        if futile := [name for name, count in self.misses.items() if count >= 3 and not self.hits[name]]:
            raise Failure(f"These faults have always missed: {', '.join(futile)}.")
