"""Fixed sequences of faults. Each gets the primary and the two standbys of a healthy cluster."""
import contextlib
import re
import time
from collections.abc import Iterator

from administrator import Administrator
from faults import blackout, blocked_replication, crash, full_disk, hang, power_loss, pulled_cable, shutdown, standby
from mistakes import SETTINGS, hung_archive, mistyped_setting, no_free_connection, sql, stray_promotion
from page import Failure
from servers import NODES


def primary_loses_power(admin: Administrator, primary: str, *_: str) -> None:
    with power_loss(admin, primary):
        admin.await_writes()


def primary_loses_its_cable(admin: Administrator, primary: str, *_: str) -> None:
    with pulled_cable(admin, primary):
        admin.until("writes succeed", admin.writes(), 30)


def primary_crashes(admin: Administrator, primary: str, *_: str) -> None:
    with crash(admin, primary):
        admin.await_writes()


def primary_hangs(admin: Administrator, primary: str, *_: str) -> None:
    with hang(admin, primary):
        admin.until("writes succeed", admin.writes(), 60)


def crash_during_a_query(admin: Administrator, primary: str, *_: str) -> None:
    admin.must(primary, """systemd-run --uid postgres psql -c 'do $$$$ begin loop end loop; end $$$$'""")
    admin.until("the query runs", lambda: admin.run(primary, "pgrep -f '^postgres.* DO'").returncode == 0)
    primary_crashes(admin, primary)


def disk_fills_up(admin: Administrator, primary: str, *_: str) -> None:
    with full_disk(admin, primary):
        admin.sees(r"the disk of \S+ is full")
        admin.await_writes()


def former_primary_boots_as_the_next_one_dies(admin: Administrator, primary: str, *_: str) -> None:
    with power_loss(admin, primary):
        admin.until("it is fenced", admin.lab.host(primary).group.runs)
        admin.sees(rf"db on (?!{primary})\w+: primary")
        admin.lab.host(primary).off()
        admin.await_writes(100)
        admin.lab.host(second := admin.primary()).off()
    admin.until("it is fenced or asked for", lambda: admin.lab.host(second).group.runs() or "no-current-copy" in admin.status())
    admin.lab.host(second).on()


def old_image_of_the_primary_is_restored(admin: Administrator, primary: str, *_: str) -> None:
    host, image = admin.lab.host(primary), admin.lab.folder / "image"
    with blackout(admin, primary):
        host.copy_disk(host.disk, image)
    admin.recover()
    admin.must(primary, f"clusterportal-agent move database {primary} && clusterportal-agent release database")
    admin.await_writes(150)
    with blackout(admin, primary):
        host.copy_disk(image, host.disk)


def one_standby_lags(admin: Administrator, primary: str, first: str, _: str) -> None:
    with blocked_replication(admin, first):
        admin.await_writes(200)
        admin.lab.host(primary).off()
    admin.await_writes()


def only_a_stale_standby_is_left(admin: Administrator, primary: str, first: str, second: str) -> None:
    with standby(admin, first):
        admin.await_writes(150)
        admin.must(second, "clusterportal-agent standby")
        admin.lab.host(primary).off()

    def asks_for_a_choice() -> bool:
        admin.lab.host(primary).off()  # the cluster power-cycles a lost primary, which would end the outage
        return admin.shows(r"no-current-copy(.|\n)*accept-copy db")

    admin.until("the status names accept-copy", asks_for_a_choice, 90)
    admin.must(second, "clusterportal-agent online")
    admin.lab.host(primary).on()


def last_standby_leaves(admin: Administrator, primary: str, first: str, second: str) -> None:
    with shutdown(admin, first):
        if "Writes to db stop" not in (said := admin.must(second, "clusterportal-agent standby --allow stop")):
            raise Failure(f"standby does not warn: {said}")
        admin.sees(r"critical.*\[cannot-commit\]")
        admin.sees(r"192.0.2.100 not-served")
        admin.lab.host(primary).off()
    admin.must(second, "clusterportal-agent online")
    admin.await_writes()
    admin.lab.host(primary).on()


def primary_diverges(admin: Administrator, primary: str, first: str, second: str) -> None:
    with blocked_replication(admin, first), blocked_replication(admin, second):
        admin.sees("cannot-commit")
        admin.lab.host(primary).off()
    admin.await_writes()
    admin.recover(unaided=True)
    admin.must(primary, "clusterportal events --kind copy-rewinding | grep main.wal-")


def standbys_shut_down_first(admin: Administrator, primary: str, first: str, second: str) -> None:
    with shutdown(admin, first), shutdown(admin, second):
        admin.run(primary, "poweroff")
        admin.until("the primary shuts down", lambda: not admin.lab.host(primary).group.runs())
    admin.sees(r": primary|no-current-copy")
    for node in NODES:
        admin.lab.host(node).on()


def stale_copy_is_accepted(admin: Administrator, primary: str, first: str, second: str) -> None:
    kept = len(admin.client.acknowledged)
    admin.await_writes()
    with standby(admin, first):
        admin.await_writes(100)
        admin.must(second, "clusterportal-agent standby --allow stop")
        admin.must(primary, "clusterportal-agent standby --no-wait --allow stop")
        admin.sees(f"db on {primary}: stopped")
    admin.sees("no-current-copy")
    admin.given_up.update(number for number, _ in admin.client.acknowledged[kept:])
    admin.must(first, "clusterportal-agent accept-copy db")
    admin.sees(f"db on {first}: primary")
    for node in NODES:
        admin.must(node, "clusterportal-agent online")


def rebuild_is_refused(admin: Administrator, primary: str, first: str, _: str) -> None:
    def refuses(node: str, why: str) -> None:
        if (result := admin.run(node, "clusterportal-agent rebuild db")).returncode != 1 or why not in result.stdout:
            raise Failure(f'rebuild on {node} does not refuse with "{why}": {result.stdout}')

    data = "/var/lib/postgresql/15/main"
    refuses(primary, "is the primary")
    refuses(first, "is replicating")
    timeline = admin.must(primary, """su - postgres -c 'psql -Atc "select pg_walfile_name(pg_current_wal_lsn())"'""")[:8]
    admin.must(first, "clusterportal-agent standby")
    # This moves the copy's log far ahead, as if the primary had gone back.
    admin.must(first, f"su - postgres -c '/usr/lib/postgresql/15/bin/pg_resetwal -f -l {timeline}000000FF00000000 {data}'")
    refuses(first, "is ahead of the primary")
    admin.must(first, f"mv {data}/global/pg_control {data} && clusterportal-agent rebuild db && clusterportal-agent online")


@contextlib.contextmanager
def no_server_stops(admin: Administrator) -> Iterator[None]:
    def processes() -> list[str]:
        return [admin.must(node, f"head -n 1 {admin.database.pid_file}") for node in admin.copies]

    before = processes()
    yield
    if processes() != before:
        raise Failure("The cluster has restarted a server that worked.")


def restart(admin: Administrator, node: str) -> None:
    admin.restart(node)
    admin.sees(f"db on {node}: .*, replicating")


def move(admin: Administrator, node: str) -> None:
    """A copy that has just started is refused until the primary has scored it."""
    command = f"clusterportal-agent move database {node} --allow interruption && clusterportal-agent release database"
    admin.until(f"the database moves to {node}", lambda: admin.run(node, command).returncode == 0, 90)


def setting_is_mistyped(admin: Administrator, *nodes: str) -> None:
    with no_server_stops(admin), contextlib.ExitStack() as stack:
        for node in nodes:
            stack.enter_context(mistyped_setting(admin, node))
        admin.sees("monitor fails.*work_men")
        admin.await_writes(100)
        warnings = "\n".join(re.findall(r"^problem +warning.*", admin.status(), re.M))
        if sorted(re.findall(r"db\d", warnings)) != NODES:
            raise Failure(f"Each node's mistake must be in one warning:\n{warnings}")


def primary_alone_becomes_asynchronous(admin: Administrator, primary: str, *_: str) -> None:
    warning = rf"db on {primary} commits without a standby.*\[not-synchronous\]"
    with no_server_stops(admin):
        with admin.correcting([primary], sql("alter system reset synchronous_standby_names", "select pg_reload_conf()")):
            admin.must(primary, sql("alter system set synchronous_standby_names = ''", "select pg_reload_conf()"))
            admin.sees(warning)
        admin.until("the warning ends", lambda: admin.shows("verdict +Healthy"))


def connections_run_out(admin: Administrator, primary: str, *_: str) -> None:
    with no_server_stops(admin), no_free_connection(admin, primary):
        admin.sees("monitor fails.*too many clients")
        with blocked_replication(admin, primary):
            admin.sees(r"critical.*\[cannot-commit\]")


def limit_is_raised_on_the_primary_alone(admin: Administrator, primary: str, first: str, second: str) -> None:
    higher = int(admin.must(primary, sql("show max_connections"))) + 10
    raise_limit = f"echo 'max_connections = {higher}' >{SETTINGS}/limit.conf"
    admin.must(first, raise_limit)
    restart(admin, first)
    move(admin, first)
    for node in primary, second:
        admin.sees(f"{node} warns.*cannot take over: max_connections")
    with power_loss(admin, first):
        admin.until("the cluster switches it on again", admin.lab.host(first).group.runs)
    admin.sees(rf"db on {first}: primary")
    for node in primary, second:
        admin.must(node, raise_limit)
        restart(admin, node)


def standby_is_promoted_by_mistake(admin: Administrator, primary: str, first: str, second: str) -> None:
    with stray_promotion(admin, second):
        admin.sees(f"db on {second}: needs rebuild")
    admin.await_writes(50)
    with power_loss(admin, primary):
        admin.until("it is fenced", admin.lab.host(primary).group.runs)
        admin.sees(f"db on ({first}|{primary}): primary")
    admin.sees("3 of 3 votes")
    admin.must(second, "systemctl restart clusterportal-agent")
    admin.sees(f"{second} warns.*has diverged")


def archive_hangs_during_a_move(admin: Administrator, primary: str, first: str, second: str) -> None:
    began = time.monotonic()
    move(admin, first)
    admin.recover()
    usual = admin.client.longest_pause(began)
    with hung_archive(admin, first):
        began = time.monotonic()
        move(admin, second)
        admin.await_writes()
    pause = admin.client.longest_pause(began)
    print(f"  a move pauses writes for {usual:.1f} s, and for {pause:.1f} s with a hung archive")
    if pause > 10:
        raise Failure("The move took more than 10 s.")


def redis_cannot_save(admin: Administrator, primary: str, *_: str) -> None:
    with full_disk(admin, primary):
        # A full file system still has a few blocks for the client's small rows.
        admin.run("client", f"head -c 5M /dev/urandom | {admin.database.session} -x set ballast")
        admin.sees(rf"db on (?!{primary})\w+: primary")
        admin.await_writes()


COMMON = [primary_loses_power, primary_loses_its_cable, primary_crashes, primary_hangs, one_standby_lags, only_a_stale_standby_is_left,
          former_primary_boots_as_the_next_one_dies, standbys_shut_down_first, stale_copy_is_accepted]
STORIES = {
    "redis": [*COMMON, redis_cannot_save],
    "postgresql": [*COMMON, crash_during_a_query, disk_fills_up, last_standby_leaves, primary_diverges,
                   old_image_of_the_primary_is_restored, rebuild_is_refused, setting_is_mistyped, connections_run_out,
                   limit_is_raised_on_the_primary_alone, standby_is_promoted_by_mistake, archive_hangs_during_a_move,
                   primary_alone_becomes_asynchronous],
}
