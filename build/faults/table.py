"""Reads expected.txt, whose head describes its notation."""
import enum
import re
from dataclasses import dataclass

import backup_faults
import clock_faults
import host_faults
import machine_faults
import network_faults
import service_faults
import stop_faults
from fault import HARMLESS, Cost, Fault
from page import Failure
from setups import HERE, SETUPS, Setup

FILE = HERE / "expected.txt"
KINDS = (machine_faults, clock_faults, network_faults, service_faults, stop_faults, host_faults, backup_faults)
FAULTS = {fault.name: fault for kind in KINDS for fault in kind.FAULTS}
COLUMNS = ["clients", "data", "status", "inbox", "record"]
# Clients may fare this much worse than on a single machine.
MARGIN_SECONDS = 1


class Struck(enum.Enum):
    ACTIVE = "active"
    BACKUP = "backup"
    ALONE = "alone"
    SERVER = "server"


class Outcome(enum.Enum):
    """Each has the least and the most moves of the VIP."""
    STAYS = (0, 0)
    EITHER = (0, 1)
    FAILOVER = (1, 1)
    RETURNS = (2, 2)
    WAVERS = (0, 2)


@dataclass(frozen=True)
class Cell:
    setup: Setup
    fault: Fault
    struck: Struck
    is_like_single: bool
    seconds: int  # the most that clients lose; if it is like a single machine, on top of that one's loss
    outcome: Outcome
    may_fence: bool
    problems: list[str]
    causes: list[str]
    exception: str
    is_tried: bool
    open_columns: list[str]

    @property
    def name(self) -> str:
        return f"{self.setup.name}/{self.fault.name}/{self.struck.value}"

    @property
    def single(self) -> Cost:
        """A single machine has no backup node that could fail."""
        return HARMLESS if self.struck is Struck.BACKUP else self.fault.cost(self.setup.service)

    @property
    def may_end_connections(self) -> bool:
        return self.exception == "give-up"

    @property
    def needs_cleanup(self) -> bool:
        return self.exception == "unproven"

    def is_worse_than_single(self) -> bool:
        if self.is_like_single:
            return self.seconds > 0
        return self.seconds > self.single.new.seconds(self.fault.seconds) + MARGIN_SECONDS


@dataclass(frozen=True)
class Table:
    cells: list[Cell]
    exceptions: dict[str, str]


def listed(word: str) -> list[str]:
    return [] if word == "-" else word.split(",")


def read_cell(setup: Setup, line: str) -> Cell:
    fault, struck, clients, cluster, problems, causes, exception, state = line.split()
    limit = re.fullmatch(r"(single)(?:\+(\d+))?|(\d+)", clients)
    mark = re.fullmatch(r"untried|holds|open:(.+)", state)
    if not limit or not mark:
        raise ValueError(f'"{clients}" or "{state}" is not in the notation')
    open_columns = listed(mark[1] or "-")
    if not set(open_columns) <= set(COLUMNS):
        raise ValueError(f"the columns are {', '.join(COLUMNS)}")
    return Cell(setup, FAULTS[fault], Struck(struck), is_like_single=bool(limit[1]), seconds=int(limit[2] or limit[3] or 0),
                outcome=Outcome[cluster.removesuffix(",fence").upper()], may_fence=cluster.endswith(",fence"),
                problems=listed(problems), causes=listed(causes), exception=exception.strip("-"),
                is_tried=state != "untried", open_columns=open_columns)


def check(cell: Cell, table: Table) -> None:
    if cell.exception and cell.exception not in table.exceptions:
        raise ValueError(f"there is no exception {cell.exception}")
    if cell.is_worse_than_single() and not cell.exception:
        raise ValueError("clients fare worse than on a single machine, so the cell needs an exception")
    if cell.name in [other.name for other in table.cells]:
        raise ValueError("the cell is listed twice")


def read_table() -> Table:
    table = Table([], {})
    setup = ""
    for line in FILE.read_text().replace("\n    ", " ").splitlines():
        try:
            if exception := re.fullmatch(r"exception (\S+): (.+)", line):
                table.exceptions[exception[1]] = exception[2]
            elif line.startswith("["):
                setup = line.strip("[]")
            elif line and not line.startswith("#"):
                cell = read_cell(SETUPS[setup], line)
                check(cell, table)
                table.cells.append(cell)
        except (KeyError, ValueError) as error:
            raise Failure(f"{FILE}: {error}, in: {line}") from None
    return table
