"""Each fault lasts for its "with" block. Its end restores power, cables or disk space, and repairs no data."""
import contextlib
from collections.abc import Iterator

from administrator import NODES, Administrator
from page import Failure


def lasting(line: str, end: str = "true"):
    @contextlib.contextmanager
    def fault(admin: Administrator, node: str) -> Iterator[bool]:
        has_hit = admin.run(node, line.format(**vars(admin.database))).returncode == 0
        yield has_hit
        admin.lab.host(node).on()
        admin.until(f"{node} runs {end}", lambda: admin.lab.host(node).on() or admin.run(node, end).returncode == 0)

    return fault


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


@contextlib.contextmanager
def shutdown(admin: Administrator, node: str) -> Iterator[bool]:
    host = admin.lab.host(node)
    if has_hit := admin.run(node, "systemd-run --on-active=0 systemctl poweroff").returncode == 0:
        with contextlib.suppress(Failure):  # fencing may have switched it on again
            admin.until(f"{node} shuts down", lambda: not host.group.runs(), 100)
    yield has_hit
    host.on()


def dropping(table: str, *matches: str):
    rules = "; ".join(match + " drop" for match in matches)
    chains = "".join(f"chain {hook} {{{{ type filter hook {hook} priority 0; {rules}; }}}}; " for hook in ("input", "output"))
    return lasting(f"nft 'table ip {table} {{{{ {chains}}}}}'", f"nft 'add table {table}; delete table {table}'")


crash = lasting("kill -KILL $(head -n 1 {pid_file})")
hang = lasting("server=$(head -n 1 {pid_file}); kill -STOP $server $(cat /proc/$server/task/$server/children)")
standby = lasting("clusterportal-agent standby --no-wait", "clusterportal-agent online")
blocked_replication = dropping("replication", "ip saddr 192.0.2.0/24 ip daddr 192.0.2.0/24 tcp sport {port}")
full_disk = lasting("fallocate -l $(($(df -B1 --output=avail / | tail -n 1) - 1000000)) /filler && ! cat /dev/zero >>/filler",
                    "rm -f /filler")

FAULTS = {
    "power loss": power_loss,
    "power loss of all nodes": blackout,
    "shutdown": shutdown,
    "crash": crash,
    "standby": standby,
    "blocked replication": blocked_replication,
    "full disk": full_disk,
    "partition": dropping("partition", 'iifname "eth*"', 'oifname "eth*"'),
    "killed agent": lasting("systemctl kill --kill-whom=main --signal=KILL clusterportal-agent"),
    "move": lasting("clusterportal-agent move --no-wait database $(hostname)"),
}
