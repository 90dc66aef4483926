"""What was seen in one cell. It is all that the judge gets. Times are seconds on the monotonic clock, which the lab's hosts share."""
import dataclasses
import json
from dataclasses import dataclass, field
from pathlib import Path

NEW = "new"


@dataclass(frozen=True)
class Answer:
    client: str  # NEW, or the name of a connection that is kept open
    asked: float
    at: float
    number: int
    server: str


@dataclass(frozen=True)
class Break:
    client: str
    at: float
    error: str


@dataclass(frozen=True)
class Problem:
    code: str
    severity: str
    text: str


@dataclass(frozen=True)
class Status:
    at: float
    grade: str  # good, warn, bad or unknown
    problems: list[Problem]

    def __str__(self) -> str:
        return "; ".join([self.grade, *(f"{problem.text} [{problem.code}]" for problem in self.problems if problem.severity != "info")])


@dataclass(frozen=True)
class Move:
    """The router has begun to send the VIP's packets to another node."""
    at: float
    source: str
    target: str


@dataclass(frozen=True)
class Message:
    at: float
    kind: str  # "problem" has an end, "event" has none, and "end" is one
    text: str


@dataclass(frozen=True)
class Incident:
    source: str | None
    target: str | None
    cause: str
    low_seconds: float | None
    high_seconds: float | None
    error: str = ""  # the words for what had failed


@dataclass
class Observation:
    node: str  # the one that the fault struck
    server_addresses: list[str] = field(default_factory=list)  # of a real server, which the guide adds without a name
    began: float = 0
    struck: float = 0
    repair_began: float = 0
    repaired: float = 0
    ended: float = 0
    answers: list[Answer] = field(default_factory=list)
    breaks: list[Break] = field(default_factory=list)
    misses: list[float] = field(default_factory=list)  # when each new connection began that got no answer
    moves: list[Move] = field(default_factory=list)
    fenced: list[str] = field(default_factory=list)
    rows: list[int] | None = None  # None if they could not be read, or the service stores none
    two_primaries: list[str] = field(default_factory=list)
    statuses: list[Status] = field(default_factory=list)
    has_recovered: bool = False
    messages: list[Message] = field(default_factory=list)
    incidents: list[Incident] = field(default_factory=list)
    events: str = ""

    def save(self, file: Path) -> None:
        draft = file.with_suffix(".new")
        draft.write_text(json.dumps(dataclasses.asdict(self)))
        draft.rename(file)

    @staticmethod
    def load(file: Path) -> "Observation":
        fields = json.loads(file.read_text())
        for status in fields["statuses"]:
            status["problems"] = [Problem(**problem) for problem in status["problems"]]
        kinds = {"answers": Answer, "breaks": Break, "moves": Move, "statuses": Status, "messages": Message, "incidents": Incident}
        for name, kind in kinds.items():
            fields[name] = [kind(**entry) for entry in fields[name]]
        return Observation(**fields)
