"""Fixed sequences of faults. Each gets the primary and the two standbys of a healthy cluster."""
from administrator import NODES, Administrator
from faults import blackout, blocked_replication, crash, full_disk, hang, power_loss, shutdown, standby
from page import Failure


def primary_loses_power(admin: Administrator, primary: str, *_: str) -> None:
    with power_loss(admin, primary):
        admin.await_writes()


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
    admin.must(primary, f"clusterportal-agent move database {primary} && clusterportal-agent move database")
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
    admin.sees(r"no-current-copy(.|\n)*accept-copy db")
    admin.must(second, "clusterportal-agent online")
    admin.lab.host(primary).on()


def last_standby_leaves(admin: Administrator, primary: str, first: str, second: str) -> None:
    with shutdown(admin, first):
        if "Writes to db stop" not in (said := admin.must(second, "clusterportal-agent standby")):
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
    admin.sees(rf"3 of 3 votes(.|\n)*db on {primary}: needs rebuild")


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
        admin.must(second, "clusterportal-agent standby")
        admin.must(primary, "clusterportal-agent standby --no-wait")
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


COMMON = [primary_loses_power, primary_crashes, primary_hangs, one_standby_lags, only_a_stale_standby_is_left,
          former_primary_boots_as_the_next_one_dies, standbys_shut_down_first, stale_copy_is_accepted]
STORIES = {
    "redis": COMMON,
    "postgresql": [*COMMON, crash_during_a_query, disk_fills_up, last_standby_leaves, primary_diverges,
                   old_image_of_the_primary_is_restored, rebuild_is_refused],
}
