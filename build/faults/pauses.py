"""The times in which a client got no answer."""
from dataclasses import dataclass

from observation import NEW, Observation

# Every cell allows a pause of this length, so only longer ones add up.
SHORT_SECONDS = 1
# The status and the inbox must report a longer one.
OUTAGE_SECONDS = 15


@dataclass(frozen=True)
class Pause:
    began: float
    ended: float

    @property
    def seconds(self) -> float:
        return self.ended - self.began


def pauses(seen: Observation, clients: set[str]) -> list[Pause]:
    """From each answer to one of these clients to the next, and from the last one to the end."""
    times = sorted(answer.at for answer in seen.answers if answer.client in clients and answer.at < seen.ended) or [seen.began]
    return [Pause(began, ended) for began, ended in zip(times, [*times[1:], seen.ended]) if ended > seen.struck]


def kept_clients(seen: Observation) -> set[str]:
    return {answer.client for answer in seen.answers} - {NEW}


def lost_seconds(seen: Observation, client: str, interval: float) -> float:
    """The client itself waits for the interval between two requests."""
    losses = [pause.seconds - interval for pause in pauses(seen, {client})]
    return max(*losses, sum(loss for loss in losses if loss > SHORT_SECONDS))


def outages(seen: Observation) -> list[Pause]:
    return [pause for pause in pauses(seen, kept_clients(seen) | {NEW}) if pause.seconds > OUTAGE_SECONDS]
