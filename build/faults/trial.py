"""Plays one cell in a fresh copy of its set-up, and notes what happens. It judges nothing."""
import contextlib
import threading
import time
from collections.abc import Callable, Iterator

from cluster import DELIVERY_SECONDS, Cluster, within
from fault import Scene
from installation import Installation
from observation import NEW, Observation, Status
from page import Failure
from processes import wait_for
from table import Cell, Struck
from traffic import Traffic

START_SECONDS = 180
RECOVERY_SECONDS = 60
STATUS_INTERVAL = 2
# The nodes test the VIP every 5 s, and only a test that has once worked can report an outage.
CALM_SECONDS = 6
# An alert's fault begins at the last heartbeat or good check, which is before the strike.
LEAD_SECONDS = 3


def warnings(status: Status) -> set[str]:
    return {problem.code for problem in status.problems if problem.severity != "info"}


class Trial:
    def __init__(self, installation: Installation, cell: Cell) -> None:
        self.installation = installation
        self.cell = cell
        self.cluster = Cluster(installation.lab, cell.setup)
        self.seen = Observation(node="")
        self.traffic = Traffic(self.cluster, self.seen)

    def play(self) -> Observation:
        self.installation.restore()
        self.await_health()
        with self.traffic.flowing():
            wait_for(START_SECONDS, self.traffic.is_served, "The client is not served before the fault.")
            with self.traffic.watched():
                self.strike(self.set_scene())
        self.seen.rows = self.traffic.rows()
        return self.seen

    def await_health(self) -> None:
        desk = self.cluster.desk()
        if not within(START_SECONDS, lambda: self.cluster.status(desk).grade == "good"):
            raise Failure(f"The cluster is not healthy before the fault: {self.cluster.status(desk)}")

    def set_scene(self) -> Scene:
        if preferred := self.cell.setup.preferred:
            wait_for(START_SECONDS, lambda: self.traffic.active == preferred, f"The VIP does not go to {preferred}.")
        if prelude := self.cell.fault.prelude:
            self.play_prelude(prelude)
        active = self.traffic.active
        if self.cell.struck is Struck.ALONE:
            self.take_out(self.backups())
        if self.cell.struck is Struck.SERVER:
            wait_for(START_SECONDS, self.is_balanced, "A real server gets no new connections before the fault.")
        time.sleep(CALM_SECONDS - LEAD_SECONDS)
        if self.cell.struck is not Struck.ALONE and not self.cell.fault.begins_degraded:
            self.await_health()
        wait_for(START_SECONDS, self.traffic.is_served, "The client is not served before the fault.")
        if self.traffic.active != active:
            raise Failure("The VIP has moved before the fault.")
        return self.scene()

    def backups(self) -> list[str]:
        return [node for node in self.cell.setup.candidates if node != self.traffic.active]

    def scene(self) -> Scene:
        active = self.traffic.active
        backup = self.backups()[0]
        pairs = {Struck.BACKUP: [backup, active], Struck.SERVER: self.real_servers()}
        node, other = pairs.get(self.cell.struck, [active, backup])
        return Scene(self.cluster, self.installation.disks, node, other, self.cell.fault.seconds, self.cell.problems)

    def is_balanced(self) -> bool:
        """The scheduler wlc at first sends no new connection to the server that has the open one."""
        servers = {answer.server for answer in self.seen.answers[-40:] if answer.client == NEW}
        return servers == set(self.cell.setup.real_servers)

    def real_servers(self) -> list[str]:
        """The one that has the open connection comes first."""
        busy = next(answer.server for answer in reversed(self.seen.answers) if answer.client != NEW)
        return sorted(self.cell.setup.real_servers, key=lambda server: server != busy)

    def play_prelude(self, prelude: Callable[[Scene], None]) -> None:
        """Waits for the end of its alert too, so that this does not count as the fault's."""
        began = time.monotonic()
        prelude(self.scene())
        if self.cell.fault.begins_degraded:
            return
        self.await_health()
        within(DELIVERY_SECONDS, lambda: all(message.kind != "problem" for message in self.cluster.messages(began)[-1:]))

    def take_out(self, nodes: list[str]) -> None:
        """Waits for the alert about that too, so that it does not count as the fault's."""
        began = time.monotonic()
        first, *others = nodes
        self.cluster.run(first, self.cell.setup.take_out)
        for node in others:
            # Two nodes of three cannot be out of service, because they could then be switched off.
            self.cluster.run(node, "clusterportal standby --allow interruption")
        self.cluster.await_alert(began)

    def strike(self, scene: Scene) -> None:
        seen = self.seen
        seen.node = scene.host.name
        if self.cell.struck is Struck.SERVER:
            seen.server_addresses = [f"{address}:" for address in scene.host.addresses]
        before = self.cluster.status(self.cluster.desk(seen.node))
        earlier_incidents = self.cluster.incidents(self.cluster.desk(seen.node))
        earlier_fencings = len(self.cluster.fenced())
        seen.moves.clear()
        seen.began = time.monotonic()
        with self.asking_status():
            time.sleep(LEAD_SECONDS)
            seen.struck = time.monotonic()
            self.cell.fault.play(scene)
            if self.cell.needs_cleanup:
                self.cluster.run(self.cluster.desk(seen.node), "clusterportal cleanup vip")
            seen.repair_began = scene.repair_began
            seen.repaired = time.monotonic()
            seen.has_recovered = within(RECOVERY_SECONDS, lambda: self.has_recovered(before))
            within(DELIVERY_SECONDS, self.is_all_told)
        seen.ended = time.monotonic()
        desk = self.cluster.desk(seen.node)
        seen.fenced = self.cluster.fenced()[earlier_fencings:]
        seen.messages = self.cluster.messages(seen.began)
        seen.incidents = [one for key, one in self.cluster.incidents(desk).items() if key not in earlier_incidents]
        if self.cell.setup.has_portal and not seen.incidents:
            seen.incidents = self.cluster.outages(seen.began)
        seen.events = self.cluster.events(desk, seen.began)

    def has_recovered(self, before: Status) -> bool:
        """One look is not enough, because the cluster may not have noticed the fault yet."""
        recent = [status for status in self.seen.statuses[-3:] if status.at > self.seen.repaired]
        are_as_before = [status.grade == before.grade and warnings(status) <= warnings(before) for status in recent]
        return are_as_before == [True] * 3 and self.traffic.is_served()

    def is_all_told(self) -> bool:
        kinds = [message.kind for message in self.cluster.messages(self.seen.began)]
        if "problem" in kinds:
            return kinds[-1] == "end"
        return bool(kinds) or not self.seen.moves

    @contextlib.contextmanager
    def asking_status(self) -> Iterator[None]:
        done = threading.Event()

        def ask() -> None:
            while not done.wait(STATUS_INTERVAL):
                self.seen.statuses.append(self.cluster.status(self.cluster.desk(self.seen.node)))

        asker = threading.Thread(target=ask)
        asker.start()
        try:
            yield
            if not asker.is_alive():
                raise Failure("The status is no longer watched.")
        finally:
            done.set()
            asker.join()
