"""A set-up in its lab, as its administrator sees it."""
import json
import re
import subprocess
import time
from collections.abc import Callable
from datetime import datetime
from typing import Any

from lab import Lab
from observation import Incident, Message, Problem, Status
from page import Failure
from setups import PORTAL, VIP, Setup

COMMAND_SECONDS = 180
QUESTION_SECONDS = 10
# A problem or its end is sent when it has lasted 15 s, and an event after a few seconds.
DELIVERY_SECONDS = 30


def within(seconds: float, condition: Callable[[], bool]) -> bool:
    deadline = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > deadline:
            return False
        time.sleep(1)
    return True


def is_since(moment: str, began: float) -> bool:
    """Compares a time of day in the product's output with one of the monotonic clock."""
    return time.time() - datetime.fromisoformat(moment).timestamp() <= time.monotonic() - began


def seconds(milliseconds: float | None) -> float | None:
    return None if milliseconds is None else milliseconds / 1000


class Cluster:
    def __init__(self, lab: Lab, setup: Setup) -> None:
        self.lab = lab
        self.setup = setup

    def run(self, host: str, line: str, timeout: float = COMMAND_SECONDS) -> str:
        try:
            result = subprocess.run(self.lab.host(host).command("set -e\n" + line), stdin=subprocess.DEVNULL, capture_output=True,
                                    text=True, timeout=timeout)
        except subprocess.TimeoutExpired:
            raise Failure(f"{host}# {line}\nIt did not end within {timeout} s.") from None
        if result.returncode:
            raise Failure(f"{host}# {line}\n{result.stdout}{result.stderr}")
        return result.stdout

    def attempt(self, host: str, line: str) -> str | None:
        """For a host that may be off or sick."""
        try:
            return self.run(host, line, QUESTION_SECONDS)
        except Failure:
            return None

    def desk(self, struck: str = "") -> str:
        """Where the administrator asks: on the portal if there is one, or else on a node that the fault has spared."""
        if self.setup.has_portal and self.lab.host(PORTAL).group.runs():
            return PORTAL
        return next(node for node in reversed(self.setup.nodes) if node != struck)

    def status(self, desk: str) -> Status:
        asked = time.monotonic()
        output = self.attempt(desk, "clusterportal status web -o json" if desk == PORTAL else "clusterportal status -o json")
        document = json.loads(output or "{}")
        problems = [Problem(one["code"], one["severity"], f"{one['message']} ({' '.join([one['subject'], *one.get('nodes', [])])})")
                    for one in document.get("problems") or []]
        return Status(asked, document.get("verdict", {}).get("grade", "unknown"), problems)

    def incidents(self, desk: str) -> dict[int, Incident]:
        """By their ids, oldest first."""
        stories = json.loads(self.run(desk, "clusterportal get failovers -o json"))
        return {story["id"]: Incident(story.get("from"), story.get("to"), story["cause"],
                                      seconds(story.get("downtimeLowMs")), seconds(story.get("downtimeHighMs")),
                                      story.get("conditionError") or "")
                for story in reversed(stories) if VIP in story["addresses"]}

    def outages(self, began: float) -> list[Incident]:
        """A portal lists an outage in which nothing has started among its incidents, and apart from the failovers."""
        token = '-H "Authorization: Bearer $(clusterportal-server admin-token)"'
        page = json.loads(self.run(PORTAL, f"curl -fsSk {token} https://localhost:5443/api/v1/clusters/web/incidents"))
        return [Incident(None, None, one["cause"]["code"], seconds(one.get("downtimeLowMs")), seconds(one.get("downtimeHighMs")),
                         one["cause"]["message"])
                for one in reversed(page["incidents"]) if is_since(one.get("endedAt", one["startedAt"]), began)]

    def events(self, desk: str, began: float) -> str:
        return self.run(desk, f"clusterportal events --since {time.monotonic() - began:.0f}s")

    def messages(self, began: float) -> list[Message]:
        deliveries = map(json.loads, self.run("client", "cat /run/inbox").splitlines())
        messages = [read_delivery(delivery, began) for delivery in deliveries if delivery["at"] >= began]
        return [message for message in messages if message]

    def await_alert(self, began: float) -> None:
        """It gives up silently, because a missing alert is for the judge."""
        within(DELIVERY_SECONDS, lambda: any(message.kind == "problem" for message in self.messages(began)))

    def fenced(self) -> list[str]:
        """By the BMCs' own log."""
        return re.findall(r"Force(?:Off|Restart) (\w+)", (self.lab.folder / "router.log").read_text())


def read_delivery(delivery: dict[str, Any], began: float) -> Message | None:
    """None for a late message about the lab's boot."""
    if delivery["path"].startswith("/command/"):
        kinds = {"worsened": "problem", "improved": "end", "recovered": "end"}
        return Message(delivery["at"], kinds.get(delivery["path"].removeprefix("/command/"), "event"), delivery["body"])
    body = json.loads(delivery["body"])
    states = {alert["state"] for alert in body["alerts"] if is_since(alert["startedAt"], began)}
    for state, kind in {"firing": "problem", "resolved": "end", "event": "event"}.items():
        if state in states:
            return Message(delivery["at"], kind, body["text"])
    return None
