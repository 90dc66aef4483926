"""A client behind the router. Each of its sessions writes ten numbered rows a second through the VIP, and notes the acknowledged ones."""
import contextlib
import itertools
import os
import select
import signal
import subprocess
import threading
import time
from dataclasses import dataclass


@dataclass(frozen=True)
class Database:
    """As its guide sets it up."""
    session: str
    write: str
    read: str
    port: int
    pid_file: str
    may_lose_seconds: int
    role: str
    writers: int


DATABASES = {
    "postgresql": Database("/usr/lib/postgresql/15/bin/psql -h 192.0.2.100 -U shop -qAt -v ON_ERROR_STOP=1",
                           "insert into orders values ({}) returning n;", "table orders;", 5432,
                           "/var/lib/postgresql/15/main/postmaster.pid", 0, "select 'master' where not pg_is_in_recovery();",
                           writers=8),
    "redis": Database("env REDISCLI_AUTH=change-me redis-cli -h 192.0.2.100", "rpush orders {}", "lrange orders 0 -1", 6379,
                      "/run/redis/redis-server.pid", 10, "role", writers=1),
}


class Client(threading.Thread):
    def __init__(self, command, database: Database):
        super().__init__()
        self.command, self.database = command, database
        self.acknowledged: list[tuple[int, float]] = []
        self.two_primaries: list[str] = []
        self.stray_until: dict[str, float] = {}
        self.done = threading.Event()
        self.numbers = itertools.count(int(time.time() * 100) % 2_000_000_000)  # above the rows of earlier runs, and within an SQL int

    def watch_primaries(self) -> None:
        """The first is asked again after the second, so that a quick switchover does not count."""
        while not self.done.wait(2):
            found = [address for address in ("192.0.2.11", "192.0.2.12", "192.0.2.13") if self.is_primary(address)]
            found = [address for address in found if time.monotonic() > self.stray_until.get(address, 0)]
            if len(found) > 1 and self.is_primary(found[0]):
                self.two_primaries.append(f"{time.strftime('%T')} {found}")

    def is_primary(self, address: str) -> bool:
        session = "PGPASSWORD=change-me timeout 1 " + self.database.session.replace("192.0.2.100", address)
        return subprocess.run(self.command(session), input=self.database.role, text=True, capture_output=True).stdout.startswith("master")

    def run(self) -> None:
        for _ in range(self.database.writers):
            threading.Thread(target=self.keep_writing).start()
        self.watch_primaries()

    def keep_writing(self) -> None:
        while not self.done.wait(0.1):
            with subprocess.Popen(self.command("exec " + self.database.session), stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                                  stderr=subprocess.DEVNULL, bufsize=0, process_group=0) as session:
                with contextlib.suppress(BrokenPipeError):
                    self.write_rows(session)
                os.killpg(session.pid, signal.SIGKILL)

    def write_rows(self, session: subprocess.Popen) -> None:
        while True:
            number = next(self.numbers)
            session.stdin.write(self.database.write.format(number).encode() + b"\n")
            if not select.select([session.stdout], [], [], 1)[0] or not session.stdout.readline().strip().isdigit():
                return
            self.acknowledged.append((number, time.monotonic()))
            if self.done.wait(0.1):
                return

    def rows(self) -> set[int] | None:
        read = subprocess.run(self.command("timeout 10 " + self.database.session), input=self.database.read,
                              text=True, capture_output=True)
        words = read.stdout.split()
        return set(map(int, words)) if read.returncode == 0 and words and all(map(str.isdigit, words)) else None

    def longest_pause(self, since: float) -> float:
        times = [since, *sorted(at for _, at in self.acknowledged if at > since)]
        return max(later - earlier for earlier, later in zip(times, [*times[1:], time.monotonic()]))
