"""The judge must object to each kind of wrong result, and to no right one."""
import unittest
from dataclasses import replace

from judge import objections
from observation import NEW, Answer, Break, Incident, Message, Move, Observation, Problem, Status
from report import Report
from setups import SETUPS
from table import Cell, Table, check, read_cell

FAILOVER = read_cell(SETUPS["service"], "power-loss active 3 failover node-lost node-dead - holds")
OUTAGE = read_cell(SETUPS["service"], "cable alone single stays no-carrier group-failed - holds")
HARMLESS = read_cell(SETUPS["service"], "systemd-hung active single stays - - - holds")
SERVER = read_cell(SETUPS["lvs"], "hung server 16 stays - - - holds")


def observation(pause: float, successor: str = "app1") -> Observation:
    """The fault strikes at 10 s, and lasts for 25 s."""
    ticks = [tick / 10 for tick in range(600) if not 10 < tick / 10 < 10 + pause]
    answers = [Answer(client, at - 0.01, at, round(at * 10), "app1" if at <= 10 else successor)
               for at in ticks for client in (NEW, "kept0")]
    return Observation("app1", began=10, struck=10, repair_began=35, repaired=35, ended=60, answers=answers,
                       rows=[answer.number for answer in answers], statuses=[Status(59, "good", [])], has_recovered=True)


def statuses(grade: str, code: str, node: str = "app1") -> list[Status]:
    return [Status(at, grade, [Problem(code, "warning", node)]) for at in range(12, 35, 2)]


def failover(pause: float = 2) -> Observation:
    return replace(observation(pause, "app2"), moves=[Move(12, "app1", "app2")], statuses=statuses("warn", "node-lost"),
                   messages=[Message(27, "problem", "app1 is unreachable"), Message(40, "end", "app1 is back")],
                   incidents=[Incident("app1", "app2", "node-dead", pause - 0.5, pause + 0.5)])


def outage() -> Observation:
    return replace(failover(), answers=observation(25).answers, moves=[], statuses=statuses("bad", "no-carrier"),
                   incidents=[Incident("app1", "app1", "group-failed", 24, 26, "eth0 has no carrier")])


class JudgeTests(unittest.TestCase):
    def expect(self, cell: Cell, seen: Observation, *columns: str) -> None:
        self.assertEqual(list(columns), list(objections(cell, seen)), objections(cell, seen))

    def test_right_results_hold(self) -> None:
        self.expect(FAILOVER, failover())
        self.expect(OUTAGE, outage())
        self.expect(HARMLESS, observation(0.9))

    def test_clients(self) -> None:
        self.expect(FAILOVER, failover(pause=3.5), "clients")
        self.expect(FAILOVER, replace(failover(), fenced=["app1"]), "clients")
        self.expect(HARMLESS, observation(1.5), "clients")
        self.expect(HARMLESS, replace(observation(0), breaks=[Break("kept0", 20, "reset")]), "clients")

    def test_giving_a_server_up_excuses_a_break_but_no_long_pause(self) -> None:
        cell = replace(HARMLESS, exception="give-up")
        seen = replace(observation(0), breaks=[Break("kept0", 20, "reset")])
        self.expect(cell, seen)
        self.expect(cell, replace(seen, answers=[one for one in seen.answers if one.client == NEW or not 20 < one.at < 23]), "clients")

    def test_pauses_add_up(self) -> None:
        seen = failover()
        self.expect(FAILOVER, replace(seen, answers=[answer for answer in seen.answers if not 40 < answer.at < 41.9]), "clients")

    def test_a_service_that_never_returns(self) -> None:
        seen = observation(0)
        self.expect(HARMLESS, replace(seen, answers=[answer for answer in seen.answers if answer.at < 55]), "clients")

    def test_the_clients_of_a_broken_real_server(self) -> None:
        seen = replace(observation(0, "app2"), breaks=[Break("kept0", 20, "reset")])
        self.expect(SERVER, replace(seen, misses=[10.1, 25]))
        self.expect(SERVER, replace(seen, misses=[10.1, 27]), "clients")
        self.expect(SERVER, replace(seen, answers=observation(0).answers), "clients")

    def test_data(self) -> None:
        seen = failover()
        self.expect(FAILOVER, replace(seen, rows=None), "data")
        self.expect(FAILOVER, replace(seen, rows=[answer.number for answer in seen.answers if answer.number != 100]), "data")
        self.expect(FAILOVER, replace(seen, answers=[*seen.answers, Answer("kept0", 20, 20.01, 200, "app1")]), "data")
        self.expect(FAILOVER, replace(seen, two_primaries=["both"]), "data")

    def test_status(self) -> None:
        self.expect(OUTAGE, replace(outage(), statuses=statuses("warn", "no-carrier")), "status")
        self.expect(OUTAGE, replace(outage(), statuses=statuses("bad", "no-carrier", node="app2")), "status")
        self.expect(FAILOVER, replace(failover(), statuses=statuses("warn", "path-down")), "status")
        self.expect(FAILOVER, replace(failover(), has_recovered=False), "status")

    def test_inbox(self) -> None:
        opening, end = failover().messages
        for messages in ([], [opening], [opening, opening, end], [opening, end, end]):
            self.expect(FAILOVER, replace(failover(), messages=messages), "inbox")

    def test_record(self) -> None:
        right = failover().incidents[0]
        wrong = [replace(right, target="app1"), replace(right, cause="move"), replace(right, low_seconds=2.5),
                 replace(right, high_seconds=1.5)]
        for incidents in ([], [right, right], *([incident] for incident in wrong)):
            self.expect(FAILOVER, replace(failover(), incidents=incidents), "record")
        self.expect(OUTAGE, replace(outage(), incidents=[]), "record")
        self.expect(OUTAGE, replace(outage(), incidents=[replace(outage().incidents[0], error="httpd is not running")]), "record")

    def test_an_outage_without_a_start_names_its_node(self) -> None:
        cell = replace(OUTAGE, causes=["group-down"])
        self.expect(cell, replace(outage(), incidents=[Incident(None, None, "group-down", 24, 26, "app1 is lost.")]))
        self.expect(cell, replace(outage(), incidents=[Incident(None, None, "group-down", 24, 26, "app2 is lost.")]), "record")

    def test_an_open_mark_excuses_only_its_failing_column(self) -> None:
        marked = replace(FAILOVER, open_columns=["inbox"])
        self.assertTrue(Report(marked, replace(failover(), messages=[])).has_passed())
        self.assertFalse(Report(marked, replace(failover(), messages=[], rows=[])).has_passed())
        self.assertFalse(Report(marked, failover()).has_passed())

    def test_a_cell_that_is_worse_than_a_single_machine_needs_an_exception(self) -> None:
        with self.assertRaisesRegex(ValueError, "needs an exception"):
            check(replace(HARMLESS, is_like_single=False, seconds=2), Table([], {}))
