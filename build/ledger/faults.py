"""Each fault lasts for its "with" block. Its end restores power, cables or disk space, and repairs no data."""
import contextlib
import time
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

SETTINGS = "/etc/postgresql/15/main/conf.d"


def sql(*statements: str) -> str:
    return "runuser -u postgres -- env -C / psql -qAt" + "".join(f' -c "{statement}"' for statement in statements)


mistyped_setting = lasting(f"echo 'work_men = 8MB' >{SETTINGS}/typo.conf", f"rm -f {SETTINGS}/typo.conf")
paused_replay = lasting(sql("select pg_wal_replay_pause()"), sql("select pg_wal_replay_resume()") + " || true")
# The loop also takes each connection that becomes free later.
no_free_connection = lasting("systemd-run --collect --unit leak --uid postgres sh -c "
                             "'while sleep 0.1; do /usr/lib/postgresql/15/bin/psql -c \"\\! sleep 600\" & done'",
                             "systemctl stop leak || true")
# It needs the archive_command that a story sets up.
hung_archive = lasting(f"test -e {SETTINGS}/archive.conf && touch /run/archive-hangs", "rm -f /run/archive-hangs")


@contextlib.contextmanager
def stray_promotion(admin: Administrator, node: str) -> Iterator[bool]:
    """This fault is itself a second primary. The cluster gets 15 s to end it."""
    address = f"192.0.2.{11 + NODES.index(node)}"
    admin.client.stray_until[address] = time.monotonic() + 15
    has_hit = admin.run(node, sql("select pg_promote(false)")).returncode == 0
    if not has_hit:
        del admin.client.stray_until[address]
    yield has_hit


@contextlib.contextmanager
def site_shutdown(admin: Administrator, node: str) -> Iterator[bool]:
    with contextlib.ExitStack() as stack:
        yield any([stack.enter_context(shutdown(admin, one)) for one in sorted(NODES, key=node.__ne__)])


FAULTS = {
    "power loss": power_loss,
    "power loss of all nodes": blackout,
    "shutdown": shutdown,
    "shutdown of all nodes": site_shutdown,
    "crash": crash,
    "standby": standby,
    "blocked replication": blocked_replication,
    "full disk": full_disk,
    "partition": dropping("partition", 'iifname "eth*"', 'oifname "eth*"'),
    "killed agent": lasting("systemctl kill --kill-whom=main --signal=KILL clusterportal-agent"),
    "move": lasting("clusterportal-agent move --no-wait database $(hostname)"),
}
POSTGRESQL_FAULTS = {
    "mistyped setting": mistyped_setting,
    "paused replay": paused_replay,
    "stray promotion": stray_promotion,
    "no free connection": no_free_connection,
    "hung archive": hung_archive,
}
