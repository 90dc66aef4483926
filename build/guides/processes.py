"""Control groups, which let a lab or a host end at once with everything that it started."""
import contextlib
import subprocess
import time
from pathlib import Path

from page import Failure


def run(*command, **options):
    subprocess.run(command, check=True, **options)


def wait_for(seconds, condition, failure):
    deadline = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > deadline:
            raise Failure(failure)
        time.sleep(0.05)


class Group:
    def __init__(self, name):
        mounts = [words[1] for words in map(str.split, Path("/proc/mounts").read_text().splitlines()) if words[2] == "cgroup2"]
        if not mounts:
            raise Failure("The lab needs a mounted cgroup2 file system.")
        self.path = Path(mounts[0]) / f"clusterportal-guide-{name}"

    def read(self, file):
        try:
            return (self.path / file).read_text()
        except OSError:
            return ""

    def runs(self):
        return "populated 1" in self.read("cgroup.events")

    def command(self, *words):
        return ["sh", "-c", 'echo 0 >"$0/cgroup.procs" && exec "$@"', self.path, *words]

    def start(self, log, *words):
        self.path.mkdir(parents=True, exist_ok=True)
        with open(log, "a") as file:
            run(*self.command("setsid", "--fork", *words), stdin=subprocess.DEVNULL, stdout=file, stderr=file, cwd="/")

    def tell(self, file):
        with contextlib.suppress(FileNotFoundError):
            (self.path / file).write_text("1")

    def end(self):
        wait_for(120, lambda: self.tell("cgroup.kill") or not self.runs(), f"The processes of {self.path} do not end.")
        for folder in sorted(self.path.glob("**"), reverse=True):
            with contextlib.suppress(OSError):
                folder.rmdir()
