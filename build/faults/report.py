"""Compares a cell's judgement with its marks in expected.txt, and puts it into words."""
from judge import KEPT_INTERVAL, objections
from observation import NEW, Observation
from pauses import kept_clients, lost_seconds
from table import Cell, Struck


class Report:
    def __init__(self, cell: Cell, seen: Observation) -> None:
        self.cell = cell
        self.seen = seen
        self.objections = objections(cell, seen)
        self.unexpected = [column for column in self.objections if column not in cell.open_columns]
        self.stale_marks = [column for column in cell.open_columns if column not in self.objections]

    def has_passed(self) -> bool:
        return not self.unexpected and not self.stale_marks

    def __str__(self) -> str:
        word = "FAILED" if not self.has_passed() else "open" if self.objections else "holds"
        lines = [f"{self.cell.name}: {word}. {self.facts()}"]
        for column, found in self.objections.items():
            mark = "FAILED" if column in self.unexpected else "open"
            lines += [f"{column} ({mark}): {' '.join(objection.split())}" for objection in found]
        lines += [f"{column} (FAILED): It holds now, so remove its open mark." for column in self.stale_marks]
        if self.has_passed() and not self.cell.is_tried:
            lines.append('Replace "untried" by "holds".')
        return "\n    ".join(lines)

    def facts(self) -> str:
        seen = self.seen
        new = lost_seconds(seen, NEW, self.cell.setup.service.request_seconds)
        kept = max(lost_seconds(seen, client, KEPT_INTERVAL) for client in kept_clients(seen))
        facts = [f"In a fault of {seen.repaired - seen.struck:.0f} s on {seen.node}, new connections lost {new:.1f} s",
                 f"open ones {kept:.1f} s",
                 *([f"{len(seen.misses)} new ones failed"] if self.cell.struck is Struck.SERVER else []),
                 *(f"move to {move.target} after {move.at - seen.struck:.1f} s" for move in seen.moves),
                 *(f"{node} fenced" for node in seen.fenced)]
        return ", ".join(facts) + "."
