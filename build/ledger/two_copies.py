"""The fixed stories of a cluster with two copies, a witness, and a primary that may commit alone."""
import time

import stories
from administrator import Administrator
from faults import blocked_heartbeats, blocked_replication, crash, partition, power_loss, standby
from mistakes import sql, stray_promotion
from page import Failure
from servers import NODES

LONGEST_PAUSE_SECONDS = 10


def commits_resume(admin: Administrator, primary: str, began: float) -> None:
    admin.await_writes()
    admin.sees(rf"Only {primary} has the current data")
    if (pause := admin.client.longest_pause(began)) > LONGEST_PAUSE_SECONDS:
        raise Failure(f"Commits paused for {pause:.1f} s.")


def standby_loses_power(admin: Administrator, primary: str, other: str) -> None:
    began = time.monotonic()
    with power_loss(admin, other), blocked_replication(admin, primary):  # fencing switches it on again
        commits_resume(admin, primary, began)


def replication_breaks(admin: Administrator, primary: str, other: str) -> None:
    began = time.monotonic()
    with blocked_replication(admin, other):
        commits_resume(admin, primary, began)


def standby_leaves(admin: Administrator, primary: str, other: str) -> None:
    began = time.monotonic()
    with standby(admin, other):
        commits_resume(admin, primary, began)


def lone_primary_leaves(admin: Administrator, primary: str, other: str) -> None:
    with blocked_replication(admin, other):
        admin.await_writes(50)
        admin.must(primary, "systemctl stop clusterportal-agent")
    admin.sees(rf"no-current-copy .* only on {primary}")
    admin.must(primary, "systemctl start clusterportal-agent")


def primary_crashes_twice_without_its_standby(admin: Administrator, primary: str, other: str) -> None:
    with standby(admin, other):
        for _ in range(2):
            with crash(admin, primary):
                admin.until("the server has ended", lambda: not admin.within(1, admin.writes(1)), 30)
            admin.await_writes()
    admin.recover(unaided=True)


def held_standby_is_promoted_by_hand(admin: Administrator, _: str, other: str) -> None:
    with partition(admin, other):
        admin.until("it holds its server", lambda: f"held on {other}" in admin.run(other, "clusterportal status").stdout, 20)
        with stray_promotion(admin, other):
            admin.until("the stray primary stops", lambda: other not in admin.servers.running, 15)


def setting_is_cleared_by_hand(admin: Administrator, primary: str, _: str) -> None:
    with stories.no_server_stops(admin):
        admin.must(primary, sql("alter system set synchronous_standby_names = ''", "select pg_reload_conf()"))
        admin.until("it is restored", lambda: "ANY 1" in admin.must(primary, sql("show synchronous_standby_names")), 30)


def last_node_recovers(admin: Administrator, primary: str, other: str) -> None:
    with power_loss(admin, NODES[-1]):
        admin.sees(rf"The service stops if any of {', '.join(admin.copies)} is lost")
        with power_loss(admin, primary):
            recover(admin, other)
            admin.until("commits have returned with the command", admin.writes(1), 5)
    admin.sees("3 of 3 votes")


def recover(admin: Administrator, node: str) -> str:
    def succeeds() -> str:
        result = admin.run(node, "clusterportal-agent recover --yes")
        return result.stdout if result.returncode == 0 else ""

    return admin.until("recover succeeds", succeeds)


def recovery_would_lose_rows(admin: Administrator, primary: str, other: str) -> None:
    def answers(node: str, words: str) -> bool:
        return words in admin.run(node, "clusterportal-agent recover").stdout

    with blocked_replication(admin, other):
        admin.sees(rf"Only {primary} has the current data")
        with power_loss(admin, NODES[-1]), power_loss(admin, primary):
            admin.until("recover calls the copy stale", lambda: answers(other, f"stale: {primary} went on committing"), 60)
    admin.recover()
    with power_loss(admin, other), power_loss(admin, primary):
        admin.until("recover refuses on the witness", lambda: answers(NODES[-1], "only votes"), 60)


def recovery_fences_a_running_primary(admin: Administrator, primary: str, other: str) -> None:
    """The witness is off, and the standby hears nothing of the primary, but reaches its fence device."""
    with power_loss(admin, NODES[-1]), blocked_heartbeats(admin, other):
        said = recover(admin, other)
        if f"{primary} is off" not in said or admin.lab.host(primary).group.runs():
            raise Failure(f"{primary} still runs after:\n{said}")
        admin.await_writes()
    admin.lab.host(primary).on()
    admin.sees("3 of 3 votes")


STORIES = [standby_loses_power, replication_breaks, standby_leaves, lone_primary_leaves, setting_is_cleared_by_hand,
           primary_crashes_twice_without_its_standby,
           held_standby_is_promoted_by_hand, stories.primary_loses_power, stories.primary_loses_its_cable, stories.primary_crashes,
           stories.primary_hangs, stories.disk_fills_up, last_node_recovers, recovery_would_lose_rows, recovery_fences_a_running_primary]
