"""The one judge. Each column compares what was seen with the cell's expected result, and yields its objections."""
import re
from collections.abc import Iterator

from fault import Loss
from observation import NEW, Incident, Observation, Status
from pauses import OUTAGE_SECONDS, Pause, kept_clients, lost_seconds, outages, pauses
from table import MARGIN_SECONDS, Cell, Outcome, Struck

KEPT_INTERVAL = 0.1


def objections(cell: Cell, seen: Observation) -> dict[str, list[str]]:
    """Only the columns that do not hold."""
    found = {column.__name__: list(column(cell, seen)) for column in (clients, data, status, inbox, record)}
    return {column: lines for column, lines in found.items() if lines}


def allowed_seconds(cell: Cell, seen: Observation, loss: Loss) -> float:
    if cell.is_like_single:
        return loss.seconds(seen.repaired - seen.struck) + cell.seconds + MARGIN_SECONDS
    return 2 * cell.seconds if loss is Loss.RESENDS else cell.seconds


def clients(cell: Cell, seen: Observation) -> Iterator[str]:
    lost = lost_seconds(seen, NEW, cell.setup.service.request_seconds)
    allowed = allowed_seconds(cell, seen, cell.single.new)
    if lost > allowed:
        yield f"New connections got no answer for {lost:.1f} s, and {allowed:.1f} s are allowed."
    yield from kept_connections(cell, seen)
    yield from missed_connections(cell, seen)
    least, most = cell.outcome.value
    if not least <= len(seen.moves) <= most:
        yield f"The VIP moved {len(seen.moves)} times, and the cell says {cell.outcome.name.lower()}."
    may_be_fenced = [seen.node] if cell.may_fence else []
    if seen.fenced not in ([], may_be_fenced):
        yield f"The cluster has switched off {', '.join(seen.fenced)}."


def missed_connections(cell: Cell, seen: Observation) -> Iterator[str]:
    """The other real server keeps answering, so the clients of a broken one leave no pause between the answers."""
    if cell.struck is not Struck.SERVER:
        return
    misses = [at for at in seen.misses if seen.began <= at <= seen.ended]
    lost = max(misses, default=0) - min(misses, default=0)
    allowed = allowed_seconds(cell, seen, cell.single.new)
    if lost > allowed:
        yield f"Some new connections got no answer for {lost:.1f} s, and {allowed:.1f} s are allowed."


def has_changed_server(cell: Cell, seen: Observation) -> bool:
    """Taking a real server out is a failover for its clients, which may cost their open connections."""
    servers = {answer.server for answer in seen.answers if answer.client != NEW and seen.struck < answer.at < seen.repair_began}
    return cell.struck is Struck.SERVER and bool(servers - {seen.node})


def kept_connections(cell: Cell, seen: Observation) -> Iterator[str]:
    if has_changed_server(cell, seen):
        return
    has_failed_over = bool(seen.moves) and cell.outcome is not Outcome.STAYS
    if has_failed_over or cell.single.kept is Loss.BREAKS:
        return
    broken = [one for one in seen.breaks if seen.began <= one.at <= seen.ended]
    if broken and not cell.may_end_connections:
        yield f"An open connection broke after {broken[0].at - seen.struck:.1f} s: {broken[0].error}"
    lost = max(lost_seconds(seen, client, KEPT_INTERVAL) for client in kept_clients(seen))
    allowed = allowed_seconds(cell, seen, cell.single.kept)
    if lost > allowed:
        yield f"An open connection got no answer for {lost:.1f} s, and {allowed:.1f} s are allowed."


def data(cell: Cell, seen: Observation) -> Iterator[str]:
    if not cell.setup.service.data:
        return
    if seen.rows is None:
        yield "The rows cannot be read after the repair."
    elif missing := {answer.number for answer in seen.answers} - set(seen.rows):
        yield f"{len(missing)} acknowledged rows are lost, from {min(missing)} to {max(missing)}."
    if seen.two_primaries:
        yield f"Two primaries ran at once: {seen.two_primaries[0]}"
    yield from interleaved_writers(seen)


def interleaved_writers(seen: Observation) -> Iterator[str]:
    """A server must accept no request that was sent after its successor's first answer. No cell moves data there and back."""
    first_answers: dict[str, float] = {}
    for answer in sorted(seen.answers, key=lambda answer: answer.at):
        first = first_answers.setdefault(answer.server, answer.at)
        if successors := [server for server, at in first_answers.items() if first < at < answer.asked]:
            yield f"The server {answer.server} wrote row {answer.number} after {successors[0]} had begun to write."
            return


def shows_fault(cell: Cell, seen: Observation, one: Status) -> bool:
    texts = [problem.text for problem in one.problems if problem.code in cell.problems]
    names = [seen.node, *seen.server_addresses]
    return any(cell.fault.is_everywhere or name in text for text in texts for name in names)


def status(cell: Cell, seen: Observation) -> Iterator[str]:
    for outage in outages(seen):
        yield from status_in_outage(cell, seen, outage)
    during = [one for one in seen.statuses if seen.struck <= one.at <= seen.repair_began]
    shown = [one for one in during if shows_fault(cell, seen, one)]
    # An outage may begin only with the repair, as when keepalived wakes up.
    in_outages = [one for outage in outages(seen) for one in seen.statuses if outage.began <= one.at < outage.ended]
    if cell.problems and not any(shows_fault(cell, seen, one) for one in during + in_outages):
        yield f"It never shows {' or '.join(cell.problems)} for {seen.node}. At the fault's end: {during[-1] if during else 'no answer'}"
    # Fencing repairs a node, and the cluster restarts a service that it runs.
    heals_itself = bool(seen.fenced) or not cell.setup.service.start
    if shown and during[-1].grade == "good" and not heals_itself:
        yield "It reads Healthy again while the fault lasts."
    if not seen.has_recovered:
        yield f"The cluster does not recover by itself after the repair: {seen.statuses[-1]}"


def status_in_outage(cell: Cell, seen: Observation, outage: Pause) -> Iterator[str]:
    """A question that began just before the outage's end may have been answered after it, so the last one does not count."""
    asked = [one for one in seen.statuses if outage.began + OUTAGE_SECONDS <= one.at < outage.ended]
    for one in asked[:-1]:
        if one.grade != "bad" or not shows_fault(cell, seen, one):
            yield f"After {one.at - outage.began:.0f} s of outage, it must be critical and name the node and the cause: {one}"
            return


def inbox(cell: Cell, seen: Observation) -> Iterator[str]:
    openings = [message for message in seen.messages if message.kind != "end"]
    ends = [message for message in seen.messages if message.kind == "end"]
    unplanned_moves = 0 if cell.fault.is_planned else len(seen.moves)
    is_due = bool(unplanned_moves or outages(seen))
    if is_due and not openings:
        yield "No message reports the failover or the outage."
    if len(openings) > max(1, unplanned_moves):
        yield f"One fault has caused {len(openings)} messages: {' | '.join(message.text for message in openings)}"
    has_end = bool(outages(seen)) or any(message.kind == "problem" for message in openings)
    if openings and len(ends) != int(has_end):
        yield f"{len(ends)} messages report the end."


def record(cell: Cell, seen: Observation) -> Iterator[str]:
    moves = [(move.source, move.target) for move in seen.moves]
    listed = [(incident.source, incident.target) for incident in seen.incidents if incident.source != incident.target]
    if listed != moves:
        yield f"It lists the moves {listed}, and the client has seen {moves}."
    elif len(seen.incidents) > max(1, len(moves)) or (outages(seen) and not seen.incidents):
        yield f"It lists {len(seen.incidents)} incidents."
    elif seen.incidents:
        yield from first_incident(cell, seen, seen.incidents[0])
    if cell.fault.is_stun and not seen.fenced:
        if not re.search(rf"{seen.node} did not run for", seen.events):
            yield f"No event says that {seen.node} did not run."
        if "The network paused" in seen.events:
            yield "An event blames the network."


def first_incident(cell: Cell, seen: Observation, incident: Incident) -> Iterator[str]:
    is_outage = incident.source is None  # its cause is a problem's code
    if incident.cause not in cell.causes + (cell.problems if is_outage else []):
        yield f"The cell does not expect an incident with the cause {incident.cause}."
    if incident.cause == "group-failed" and cell.fault.error not in incident.error:
        yield f'The incident must say "{cell.fault.error}", and says "{incident.error}".'
    if incident.cause == "group-down" and seen.node not in incident.error:
        yield f'The incident must name {seen.node}, and says "{incident.error}".'
    if len(seen.incidents) > 1:
        return
    # The loss began after one answer and ended before the next, each within one interval of the client.
    most = max(pause.seconds for pause in pauses(seen, {NEW}))
    least = most - 2 * cell.setup.service.request_seconds
    low, high = incident.low_seconds, incident.high_seconds
    if low is None or low > most or (high is not None and high < least):
        yield f"The downtime is {low} to {high} s, and the client has lost {max(least, 0):.1f} to {most:.1f} s."
