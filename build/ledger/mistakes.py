"""What administrators do to PostgreSQL. During an outage, each is corrected only when the status names it."""
import contextlib
import shlex
import time
from collections.abc import Iterator

from administrator import Administrator
from faults import lasting, move
from servers import NODES

SETTINGS = "/etc/postgresql/15/main/conf.d"
# A pool that logs in as the superuser, and also takes each connection that becomes free later.
LEAK = r"""
import socket, time
held = []
while True:
    try:
        session = socket.socket(socket.AF_UNIX)
        session.connect("/run/postgresql/.s.PGSQL.5432")
        session.send(b"\0\0\0\x17\0\3\0\0user\0postgres\0\0")
        if session.recv(1) != b"R":
            raise ConnectionRefusedError
        held.append(session)
    except OSError:
        time.sleep(0.1)
"""


def sql(*statements: str) -> str:
    options = "".join(f' -c "{statement}"' for statement in statements)
    return "runuser -u postgres -- env -C / /usr/lib/postgresql/15/bin/psql -qAt -v ON_ERROR_STOP=1" + options


ARCHIVES = sql("show archive_mode") + " | grep -qx on"

reloaded_setting = lasting(sql("alter system set work_mem = $((4000 + RANDOM))", "select pg_reload_conf()"))
mistyped_setting = lasting(f"echo 'work_men = 8MB' >{SETTINGS}/typo.conf", f"rm -f {SETTINGS}/typo.conf", named="work_men|typo.conf")
paused_replay = lasting(sql("select pg_wal_replay_pause()"), sql("select pg_wal_replay_resume()") + " || true", named="replay is paused")
hung_archive = lasting(f"{ARCHIVES} && touch /run/archive-hangs", "rm -f /run/archive-hangs")
leaking_pool = lasting(f"{sql('select')} && systemd-run --collect --unit leak --uid postgres python3 -c {shlex.quote(LEAK)} || exit\n"
                       f"for _ in $(seq 40); do {sql('select')} 2>&1 | grep 'too many clients' && exit; sleep 0.5; done; false",
                       "systemctl stop leak || true", named="too many clients")


def set_up_archiving(admin: Administrator) -> None:
    """As the guide changes a setting: on all nodes, and the primary restarts last."""
    settings = "archive_mode = on\narchive_command = 'while test -e /run/archive-hangs; do sleep 1; done'"
    for node in reversed(admin.primary_first()):
        if admin.run(node, ARCHIVES).returncode:
            admin.must(node, f'echo "{settings}" >{SETTINGS}/archive.conf')
            admin.restart(node)
            admin.recover()


@contextlib.contextmanager
def no_free_connection(admin: Administrator, node: str) -> Iterator[bool]:
    """The OCF agent needs a connection to finish a promotion, and a server whose promotion fails must stop. No other may."""
    unserving = [] if admin.run(node, "ip address | grep -qF 192.0.2.100/").returncode == 0 else [node]
    with admin.servers.may_stop(*unserving, only_primaries=True), leaking_pool(admin, node) as has_hit:
        yield has_hit


@contextlib.contextmanager
def mistyped_everywhere(admin: Administrator, _: str) -> Iterator[bool]:
    with contextlib.ExitStack() as stack:
        yield any([stack.enter_context(mistyped_setting(admin, node)) for node in admin.copies])


@contextlib.contextmanager
def raised_limit(admin: Administrator, node: str) -> Iterator[bool]:
    """One node gets a higher limit, restarts and is asked to take over. The others then cannot replay its log."""
    configured = admin.run(node, "runuser -u postgres -- env -C / /usr/lib/postgresql/15/bin/postgres -C max_connections "
                                 "-D /etc/postgresql/15/main")
    if configured.returncode:
        yield False
        return
    higher = int(configured.stdout) + 1
    raise_limit = f"echo 'max_connections = {higher}' >{SETTINGS}/limit.conf"
    admin.run(node, raise_limit)
    admin.restart(node)
    admin.within(20, lambda: admin.shows(rf"db on {node}: secondary, score \d+, replicating"))
    has_hit = admin.run(node, sql("show max_connections")).stdout.strip() == str(higher)
    with admin.correcting(admin.copies, raise_limit, named="max_connections"), move(admin, node):
        yield has_hit


@contextlib.contextmanager
def stray_promotion(admin: Administrator, node: str) -> Iterator[bool]:
    """This fault is itself a second primary. The cluster gets 15 s to end it."""
    address = f"192.0.2.{11 + NODES.index(node)}"
    admin.client.stray_until[address] = time.monotonic() + 15
    with admin.servers.may_stop(node):
        has_hit = admin.run(node, sql("select pg_promote(false)")).returncode == 0
    if has_hit:
        admin.promoted_by_hand.add(node)
    else:
        del admin.client.stray_until[address]
    yield has_hit


def is_standby(admin: Administrator, node: str) -> bool:
    return admin.run(node, sql("select pg_is_in_recovery()")).stdout.strip() == "t"


NEED_A_STANDBY = [paused_replay, stray_promotion, raised_limit]
MISTAKES = {
    "reloaded setting": reloaded_setting,
    "limit raised on one node": raised_limit,
    "mistyped setting": mistyped_setting,
    "mistyped setting on all nodes": mistyped_everywhere,
    "paused replay": paused_replay,
    "stray promotion": stray_promotion,
    "no free connection": no_free_connection,
    "hung archive": hung_archive,
}
