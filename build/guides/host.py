"""A host of the lab: its disk, cables and power switch. It runs systemd in namespaces."""
import contextlib
import fcntl
import subprocess
import uuid
from pathlib import Path

import debian
import rocky
from page import DEBIAN, RHEL, Failure
from processes import Group, run, wait_for

HERE = Path(__file__).resolve().parent
LOGIN = ("env -i HOME=/root USER=root LOGNAME=root LANG=C.UTF-8 DEBIAN_FRONTEND=noninteractive "
         "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin").split()
# The kernel is shared with this machine.
WITHHELD = "-sys_time,-sys_module,-sys_rawio,-syslog,-audit_control,-audit_read,-wake_alarm"
CONTAINERS = "containers"
# systemd counts firewalld as started before it has loaded its rules. In a guest, that can take another half minute.
BOOTED = """
systemctl is-system-running --wait | grep -qxE 'running|degraded' || exit
systemctl is-active --quiet firewalld || exit 0
busctl get-property org.fedoraproject.FirewallD1 /org/fedoraproject/FirewallD1 org.fedoraproject.FirewallD1 state | grep -q RUNNING
"""


def network(address):
    """The first three numbers, which also name the network's bridge."""
    return address.rpartition(".")[0]


class Host:
    BOOT_SECONDS = 300

    def __init__(self, lab, name, words):
        self.lab, self.name = lab, name
        self.addresses = [word for word in words if word[0].isdigit()]
        self.bmc = next((word[4:] for word in words if word.startswith("bmc=")), None)
        self.family = RHEL if "rocky" in words else DEBIAN
        self.runs_containers = CONTAINERS in words
        self.folder = lab.folder / "hosts" / name
        self.group = Group(f"{lab.name}/{name}")
        self.scope = Group(f"{lab.name}/{name}/init.scope")

    @property
    def disk(self):
        return self.folder / "disk"

    @property
    def disk_size(self) -> str:
        return "16G" if self.runs_containers else "4G"

    @property
    def confined(self) -> list[str]:
        """Docker gives each container CAP_MKNOD, and fails if it lacks that itself."""
        return ["setpriv", f"--bounding-set={WITHHELD}" + ("" if self.runs_containers else ",-mknod")]

    def create(self):
        self.folder.mkdir(parents=True)
        run(*"mke2fs -q -t ext4 -m 0 -O ^has_journal".split(), self.disk, self.disk_size, stdout=subprocess.DEVNULL)
        gateway = network(self.addresses[0]) + ".1"
        names = "".join(f"{host.addresses[0]} {host.name}\n" for host in self.lab.hosts.values())
        etc = self.lab.share / "etc" / self.name
        etc.mkdir(parents=True)
        (etc / "hostname").write_text(self.name + "\n")
        (etc / "machine-id").write_text(uuid.uuid4().hex + "\n")
        (etc / "hosts").write_text(f"127.0.0.1 localhost\n{gateway} {debian.MIRROR}\n{names}")
        system = (self.lab.folder / "system").resolve()
        if self.family == RHEL:
            system = rocky.system(system)
            rocky.write_network(etc, self.addresses, gateway)
        else:
            debian.write_network(etc, self.addresses, gateway)
        (self.folder / "system").symlink_to(system)

    def prepare_for(self, line):
        """Called before each command of a guide."""

    def settle(self):
        """Called before a guide cuts the power. A reader is slower than the runner, so edited files have reached the disk by then."""

    def links(self):
        """For each network card: the switch's port, its bridge and the card's MAC address."""
        return [(f"{self.name}-{n}", network(address), "02:00" + "".join(f":{int(part):02x}" for part in address.split(".")))
                for n, address in enumerate(self.addresses)]

    @contextlib.contextmanager
    def switch(self):
        with open(self.folder / "switch", "w") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            yield

    def on(self):
        with self.switch():
            if not self.group.runs():
                self.cut_power()
                self.group.start(self.folder / "console.log", *self.lab.in_router(*self.machine()))

    def environment(self):
        return [*LOGIN, f"lab={self.lab.folder}", f"host={self.name}", f"confined={' '.join(self.confined)}",
                f"containers={'yes' if self.runs_containers else ''}", "links=" + "\n".join(map(" ".join, self.links()))]

    def machine(self):
        return [*self.environment(), "unshare", "--cgroup", HERE / "machine", "power"]

    def off(self):
        with self.switch():
            self.cut_power()

    def shut_down(self):
        subprocess.run(self.command("poweroff"), stdin=subprocess.DEVNULL, capture_output=True)
        wait_for(180, lambda: not self.group.runs(), f"{self.name} does not shut down.")

    def cut_power(self):
        # In this order, because a machine without power says nothing more, and resets no connection.
        self.group.tell("cgroup.freeze")
        subprocess.run(self.lab.in_router("ip", "-force", "-batch", "-"), text=True, capture_output=True,
                       input="".join(f"link delete {port}\n" for port, _, _ in self.links()))
        self.group.end()

    def cable(self, plugged, card=None):
        self.lab.ip(f"link set {port} {'up' if plugged else 'down'}" for n, (port, _, _) in enumerate(self.links())
                    if card in (None, f"eth{n}"))

    def wait(self):
        def booted():
            with contextlib.suppress(Failure):
                return subprocess.run(self.command(BOOTED), stdin=subprocess.DEVNULL, capture_output=True).returncode == 0

        wait_for(self.BOOT_SECONDS, lambda: not self.group.runs() or booted(), f"{self.name} does not finish booting.")
        if not self.group.runs():
            raise Failure(f"{self.name} is off. Its console: {(self.folder / 'console.log').read_text(errors='replace')[-2000:]}")

    def command(self, line):
        return self.scope.command("nsenter", "--target", self.init(), "--all", *LOGIN, *self.confined, "bash", "-c", "cd\n" + line)

    def init(self):
        """The process id of its systemd."""
        for pid in self.scope.read("cgroup.procs").split():
            with contextlib.suppress(OSError):
                if f"\t{pid}\t1\n" in Path(f"/proc/{pid}/status").read_text():
                    return pid
        raise Failure(f"{self.name} is not running.")

    def copy_disk(self, source, target):
        if self.group.runs():
            raise Failure(f"Power {self.name} off first.")
        run("cp", "--sparse=always", source, target)
