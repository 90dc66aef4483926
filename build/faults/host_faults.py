"""Faults of a machine that is sick but not dead."""
import contextlib
import os
import signal
import socket
import subprocess

from fault import ENDS_SERVICE, HARMLESS, SLOWS, STALLS, STARVES, TURNS_AWAY, Fault, Scene
from host import Host
from limits import FIFTH_OF_A_CPU, NO_PROCESS, limited
from page import Failure
from processes import Group
from setups import HAPROXY, NGINX, POSTGRESQL

# A process that waits for a frozen file system cannot be killed. So the disk thaws when its host loses power, and also when the runner
# dies, which ends this script's input.
FREEZE = """
exec 3<"$1"
fsfreeze --freeze /dev/fd/3 || exit
echo frozen
while grep -qx 0 "$2/cgroup.freeze"; do read -r -t 0.05; [ $? -gt 128 ] || break; done
fsfreeze --unfreeze /dev/fd/3
"""
BUSY_LOOPS = "for _ in $(seq 20); do while :; do :; done & done; wait"


def hang_disk(scene: Scene) -> None:
    data = scene.path(scene.service.data)
    if not scene.disks.is_on_one(data):
        raise Failure(f"{scene.service.data} of {scene.host.name} is not on a data disk of the lab.")
    with subprocess.Popen(["bash", "-c", FREEZE, "freeze", data, scene.host.group.path], stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                          start_new_session=True) as freezer:
        if not (freezer.stdout and freezer.stdout.readline()):
            raise Failure(f"{scene.service.data} of {scene.host.name} could not be frozen.")
        scene.last_while_running()


def fill(scene: Scene, host: Host) -> str:
    """Returns the file that takes all the space."""
    folder = scene.service.data or "/var"
    scene.cluster.run(host.name, f"fallocate -l $(($(df -B1 --output=avail {folder} | tail -n 1) - 1000000)) {folder}/filler")
    scene.cluster.run(host.name, f"! cat /dev/zero >>{folder}/filler")
    return f"{folder}/filler"


def fill_disk(scene: Scene) -> None:
    filler = fill(scene, scene.host)
    scene.last()
    scene.host.wait()
    scene.run(f"rm {filler}")


def forbid_processes(scene: Scene) -> None:
    with limited(scene.host, "pids", NO_PROCESS):
        scene.last_while_running()


def hang_lookups(scene: Scene) -> None:
    """The C library asks nscd first, and waits for this one in vain. The nodes share their directory server, so both have the fault."""
    with contextlib.ExitStack() as stack:
        for host in (scene.host, scene.other):
            folder = f"/proc/{host.init()}/root/run/nscd"
            os.mkdir(folder)
            listener = stack.enter_context(socket.socket(socket.AF_UNIX))
            listener.bind(f"{folder}/socket")
            os.chmod(f"{folder}/socket", 0o666)
            listener.listen(4096)
        scene.last()


def hang_systemd(scene: Scene) -> None:
    """Only a signal from outside its namespace can stop the first process."""
    os.kill(int(scene.init), signal.SIGSTOP)
    scene.last_while_running()
    if scene.is_same_boot():
        os.kill(int(scene.init), signal.SIGCONT)


def load(scene: Scene) -> None:
    """Twenty busy loops on a fifth of a processor are a load of 100. systemd starts them, so they are within its limit."""
    with limited(scene.host, "cpu", FIFTH_OF_A_CPU):
        scene.run(f"systemd-run --quiet --collect --unit load --property RuntimeMaxSec={scene.seconds + 30} bash -c '{BUSY_LOOPS}'")
        try:
            scene.last_while_running()
        finally:
            Group(f"{scene.lab.name}/{scene.host.name}/system.slice/load.service").tell("cgroup.kill")


FAULTS = [
    Fault("disk-hung", "The data disk hangs", hang_disk, 60, STALLS),
    Fault("disk-full", "The disk is full", fill_disk, 25, ENDS_SERVICE, {HAPROXY: HARMLESS, NGINX: HARMLESS}),
    # PostgreSQL needs a process for each new connection.
    Fault("no-process", "The machine can start no process", forbid_processes, 15, HARMLESS, {POSTGRESQL: TURNS_AWAY}),
    Fault("lookups-hung", "Look-ups of users and hosts hang on both nodes", hang_lookups, 45, HARMLESS, is_everywhere=True),
    Fault("systemd-hung", "systemd hangs", hang_systemd, 40, HARMLESS),
    # Without agents or a replica, PostgreSQL's new connections lose 41 to 53 s, and the worst open one 7 to 11 s.
    Fault("load", "The machine has a load of 100", load, 60, SLOWS, {POSTGRESQL: STARVES}),
]
