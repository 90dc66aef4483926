"""Faults of the service behind the VIP, and of our agent."""
import shlex
import socket

from fault import ENDS_SERVICE, HARMLESS, STALLS, TURNS_AWAY, Fault, Scene
from host import Host
from setups import POSTGRESQL, VIP

AGENT = "systemctl kill --kill-whom=main --signal={} clusterportal-agent"
# systemd would restart HAProxy within a moment, and nobody would notice the crash.
NO_RESTART = """
printf '[Service]\\nRestart=no\\n' | install -D -m 644 /dev/stdin /run/systemd/system/haproxy.service.d/fault.conf
systemctl daemon-reload
"""
# Together with the clients' open connections, these exceed PostgreSQL's default of 100.
IDLE_SESSIONS = rf"for _ in $(seq 92); do until psql -h {VIP} -U shop -c '\! sleep 600'; do sleep 1; done & done; wait"
CHECK = "/usr/local/bin/check-app"


def crash(scene: Scene, hosts: list[Host]) -> None:
    for host in hosts:
        if scene.service.start:
            scene.cluster.run(host.name, NO_RESTART)
    for host in hosts:
        scene.cluster.run(host.name, f"kill -KILL $({{ {scene.service.processes}; }} | head -n 1)")
    scene.last()
    for host in hosts:
        if scene.service.start:
            scene.cluster.run(host.name, scene.service.start)


def kill_service(scene: Scene) -> None:
    crash(scene, [scene.host])


def kill_everywhere(scene: Scene) -> None:
    crash(scene, [scene.other, scene.host])


def hang_service(scene: Scene) -> None:
    # A database's short sessions may have ended between the list and the signal.
    processes = scene.run(f"list=$({scene.service.processes}); kill -STOP $list 2>/dev/null || true; echo $list").strip()
    scene.last()
    scene.repair(f"kill -CONT {processes} 2>/dev/null || true")


def limit_haproxy(host: Host, connections: int) -> None:
    """0 restores its own limit."""
    with socket.socket(socket.AF_UNIX) as control:
        control.connect(f"/proc/{host.init()}/root/run/haproxy/admin.sock")
        control.sendall(f"set maxconn global {connections}\n".encode())
        control.recv(1000)


def overload_postgresql(scene: Scene) -> None:
    scene.cluster.run("client", f"systemd-run --quiet --unit crowd --setenv HOME=/root bash -c {shlex.quote(IDLE_SESSIONS)}")
    scene.last()
    scene.cluster.run("client", "systemctl stop crowd")


def overload(scene: Scene) -> None:
    if scene.service is POSTGRESQL:
        overload_postgresql(scene)
        return
    for host in (scene.host, scene.other):
        limit_haproxy(host, 40)
    scene.cluster.run("client", f"systemd-run --quiet /opt/lab/extra/crowd 50 {scene.seconds}")
    scene.last()
    for host in (scene.host, scene.other):
        limit_haproxy(host, 0)


def install_check(scene: Scene) -> None:
    for host in (scene.host, scene.other):
        scene.cluster.run(host.name, f"install /bin/true {CHECK}")


def add_check(scene: Scene) -> None:
    install_check(scene)
    scene.run(f"clusterportal add check {CHECK} --name app")


def delete_check(scene: Scene) -> None:
    for host in (scene.host, scene.other):
        scene.cluster.run(host.name, f"rm {CHECK}")
    scene.last()
    install_check(scene)


def kill_agent(scene: Scene) -> None:
    scene.run(AGENT.format("KILL"))
    scene.last()


def hang_agent(scene: Scene) -> None:
    scene.run(AGENT.format("STOP"))
    scene.last_while_running()
    scene.repair(AGENT.format("CONT"))


FAULTS = [
    Fault("killed", "The service crashes", kill_service, 25, ENDS_SERVICE),
    Fault("killed-everywhere", "The service crashes on both nodes", kill_everywhere, 25, ENDS_SERVICE, is_everywhere=True),
    Fault("hung", "The service hangs", hang_service, 45, STALLS),
    Fault("overloaded", "More clients come than the service admits", overload, 20, TURNS_AWAY),
    # The nodes look for their programs once a minute.
    Fault("check-deleted", "The program of a check is deleted on both nodes", delete_check, 70, HARMLESS, is_everywhere=True,
          prelude=add_check),
    Fault("agent-killed", "The agent crashes, and systemd starts it again", kill_agent, 10, HARMLESS),
    Fault("agent-hung", "The agent hangs", hang_agent, 25, HARMLESS),
]
