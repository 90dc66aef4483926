"""Each fault lasts for its "with" block. Its end restores power, cables or disk space, and repairs no data."""
import contextlib
import time
from collections.abc import Iterator

from administrator import Administrator
from servers import NODES


def lasting(line: str, end: str = "true", named: str = ""):
    @contextlib.contextmanager
    def fault(admin: Administrator, node: str) -> Iterator[bool]:
        with admin.correcting([node], end, named):
            yield admin.run(node, line.format(**vars(admin.database))).returncode == 0

    return fault


def stopping(fault, takes_vote: bool = False):
    """Marks a fault for which its node's server may stop."""
    @contextlib.contextmanager
    def marked(admin: Administrator, node: str) -> Iterator[bool]:
        with admin.servers.may_stop(node, takes_vote=takes_vote), fault(admin, node) as has_hit:
            yield has_hit

    return marked


def silencing(fault):
    """Marks a fault that also takes its node's vote."""
    return stopping(fault, takes_vote=True)


@silencing
@contextlib.contextmanager
def power_loss(admin: Administrator, node: str) -> Iterator[bool]:
    was_on = admin.lab.host(node).group.runs()
    admin.lab.host(node).off()
    yield was_on
    admin.lab.host(node).on()


@contextlib.contextmanager
def blackout(admin: Administrator, node: str) -> Iterator[bool]:
    with contextlib.ExitStack() as stack:
        yield any([stack.enter_context(power_loss(admin, one)) for one in sorted(NODES, key=node.__ne__)])


@stopping
@contextlib.contextmanager
def pulled_cable(admin: Administrator, node: str) -> Iterator[bool]:
    """Only that of the LAN. Heartbeats go on over the second network."""
    host = admin.lab.host(node)
    was_on = host.group.runs()
    if was_on:
        host.cable(plugged=False, card="eth0")
    yield was_on
    if host.group.runs():
        host.cable(plugged=True, card="eth0")


def shut_down(admin: Administrator, node: str) -> bool:
    if admin.run(node, "systemd-run --on-active=0 --timer-property=AccuracySec=1ms systemctl poweroff").returncode:
        return False
    admin.within(100, lambda: not admin.lab.host(node).group.runs())  # fencing may have switched it on again
    return True


@silencing
@contextlib.contextmanager
def shutdown(admin: Administrator, node: str) -> Iterator[bool]:
    yield shut_down(admin, node)
    admin.lab.host(node).on()


@contextlib.contextmanager
def site_shutdown(admin: Administrator, _: str) -> Iterator[bool]:
    down = admin.random.sample(NODES, len(NODES))
    up = admin.random.sample(NODES, len(NODES))
    print(f"    down: {', '.join(down)}; up: {', '.join(up)}")
    with admin.servers.may_stop(*NODES):
        yield any([shut_down(admin, node) for node in down])
    for node in up:
        time.sleep(admin.random.uniform(0, 10))
        admin.lab.host(node).on()


@contextlib.contextmanager
def move(admin: Administrator, node: str) -> Iterator[bool]:
    with admin.servers.may_stop(*NODES, only_primaries=True), admin.correcting([node], "clusterportal-agent release database"):
        yield admin.run(node, f"clusterportal-agent move --no-wait database {node} --allow stop").returncode == 0


def dropping(table: str, *matches: str):
    rules = "; ".join(match + " drop" for match in matches)
    chains = "".join(f"chain {hook} {{{{ type filter hook {hook} priority 0; {rules}; }}}}; " for hook in ("input", "output"))
    return lasting(f"nft 'table ip {table} {{{{ {chains}}}}}'", f"nft 'add table {table}; delete table {table}'")


partition = silencing(dropping("partition", 'iifname "eth*"', 'oifname "eth*"'))
blocked_heartbeats = silencing(dropping("heartbeats", "udp dport 694"))
killed_agent = silencing(lasting("systemctl kill --kill-whom=main --signal=KILL clusterportal-agent"))


@contextlib.contextmanager
def network_pause(admin: Administrator, _: str) -> Iterator[bool]:
    """A switch reboots. Unlike the other faults, this one ends by itself."""
    pause = silencing(dropping("pause", 'iifname "eth*"', 'oifname "eth*"'))
    with contextlib.ExitStack() as stack:
        has_hit = any([stack.enter_context(pause(admin, node)) for node in NODES])
        time.sleep(admin.random.uniform(3, 15))
    yield has_hit


crash = stopping(lasting("kill -KILL $(head -n 1 {pid_file})"))
hang = stopping(lasting("server=$(head -n 1 {pid_file}); kill -STOP $server $(cat /proc/$server/task/$server/children)"))
standby = stopping(lasting("clusterportal-agent standby --no-wait --allow stop", "clusterportal-agent online"))
blocked_replication = dropping("replication", "ip saddr 192.0.2.0/24 ip daddr 192.0.2.0/24 tcp sport {port}")
full_disk = stopping(lasting("fallocate -l $(($(df -B1 --output=avail / | tail -n 1) - 1000000)) /filler && ! cat /dev/zero >>/filler",
                             "rm -f /filler"))

FAULTS = {
    "power loss": power_loss,
    "power loss of all nodes": blackout,
    "shutdown": shutdown,
    "shutdown of all nodes": site_shutdown,
    "crash": crash,
    "standby": standby,
    "blocked replication": blocked_replication,
    "full disk": full_disk,
    "partition": partition,
    "pulled cable": pulled_cable,
    "network pause": network_pause,
    "killed agent": killed_agent,
    "move": move,
}
NEED_NO_SERVER = [power_loss, shutdown, partition, killed_agent]
