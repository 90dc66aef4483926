"""Reads a guide's hosts and steps from its Markdown, and compares and rewrites the output that it shows."""
import dataclasses
import re
import textwrap
from pathlib import Path

PROMPT = re.compile(r"([a-z][\w-]*(?:,[a-z][\w-]*)*)# (.+)")
ACTION = re.compile(r"\((power off|power on|reboot|unplug|plug in) (?:(eth\d) of )?([\w-]+)\)")
HIDDEN_WAIT = re.compile(r"<!-- (until .*) -->")
FOLLOW = re.compile(r"<!-- follow (\S+): (.+) -->")
DEBIAN = "Debian"
RHEL = "RHEL"
# What differs between two correct runs: dates, times, durations, the product's version, and generated keys.
VOLATILE = re.compile(r"\d{4}-\d\d-\d\d|(\d+\.)?\d\d:\d\d:\d\d(\.\d+)?|\b\d[\d.,]* ?(ms|s|min)\b|(?<![\d.])\d+\.\d+\.\d+(?!\.?\d)"
                      r"|sha256//\S+|\b[0-9a-f]{8}[0-9a-f-]{4,}\b")


class Failure(Exception):
    pass


@dataclasses.dataclass
class Step:
    page: "Page"
    line: int
    indent: str
    hosts: list  # none for an action
    text: str
    end: int  # the line after the command
    shown: list = dataclasses.field(default_factory=list)
    hidden_remark: str = ""

    def remark(self, word):
        """The rest of a shell comment that starts with this word, or None."""
        found = re.search(rf"\s# {word}\b(.*)", f"{self.text}\n# {self.hidden_remark}")
        return found[1] if found else None

    def is_for(self, family: str) -> bool:
        named = [name for name in (DEBIAN, RHEL) if self.remark(name) is not None]
        return not named or family in named

    def matches(self, output):
        lines = (r"(.*\n)*" if line == "..." else ".*".join(map(re.escape, line.split("..."))) + r"\n" for line in essence(self.shown))
        return not self.shown or re.fullmatch("".join(lines), "".join(line + "\n" for line in essence(output)))


def essence(lines):
    return [" ".join(VOLATILE.sub("*", line).split()) for line in lines if line.strip()]


class Page:
    def __init__(self, path):
        self.path = Path(path)
        self.lines = self.path.read_text().splitlines()
        self.headings: list[tuple[int, str]] = []  # each with the index of its first step
        self.steps: list[Step] = []
        self.parse()

    @property
    def hosts(self) -> dict[str, list[str]]:
        lab = re.search(r"^<!-- lab\n(.*?)^-->", "\n".join(self.lines), re.M | re.S)
        if not lab:
            raise Failure(f'{self.path} has no "<!-- lab" comment that lists its hosts. Its test may be in tests/Guides.')
        return {words[0]: words[1:] for words in map(str.split, lab[1].splitlines()) if words}

    def parse(self):
        fenced, step = False, None
        for number, line in enumerate(self.lines):
            text = line.strip()
            indent = line[:len(line) - len(line.lstrip())]
            if step and number < step.end:
                continue
            if text.startswith("```"):
                fenced, step = not fenced, None
            elif wait := HIDDEN_WAIT.fullmatch(line):
                self.steps[-1].hidden_remark = wait[1]
                step = None
            elif followed := FOLLOW.fullmatch(line):
                self.steps += Page((self.path.parent / followed[1]).resolve()).section(followed[2])
                step = None
            elif not fenced and text and len(indent) < 4:
                step = None
                if line.startswith("#"):
                    self.headings.append((len(self.steps), text.lstrip("# ")))
            elif ACTION.fullmatch(text):
                self.steps.append(step := Step(self, number, indent, [], text, number + 1))
            elif prompt := PROMPT.fullmatch(text):
                end = self.end_of_command(number)
                command = "\n".join([prompt[2], *(more[len(indent):] for more in self.lines[number + 1:end])])
                self.steps.append(step := Step(self, number, indent, prompt[1].split(","), command, end))
            elif step and text:
                step.shown = self.lines[step.end:number + 1]

    def end_of_command(self, first):
        last = first
        while self.lines[last].endswith(("\\", "|", "&&")):
            last += 1
        if here := re.search(r"(?<!<)<< ?['\"]?(\w+)", " ".join(self.lines[first:last + 1])):
            last = [line.strip() for line in self.lines].index(here[1], last)
        return last + 1

    def between(self, start, until):
        first = self.first_step(self.heading(start)) if start else 0
        last = self.first_step(self.heading(until)) if until else len(self.steps)
        return self.steps[first:last]

    def section(self, words: str) -> list[Step]:
        """The steps up to the next heading of any level."""
        heading = self.heading(words)
        return self.steps[self.first_step(heading):self.first_step(heading + 1)]

    def first_step(self, heading: int) -> int:
        return self.headings[heading][0] if heading < len(self.headings) else len(self.steps)

    def heading(self, words):
        found = [index for index, (_, text) in enumerate(self.headings) if words in text]
        if len(found) != 1:
            raise Failure(f'{len(found)} headings of {self.path} contain "{words}".')
        return found[0]

    def record(self, step, output):
        """Reads the file again, because its author may be editing it."""
        now = Page(self.path)
        same = [[other for other in page.steps if other.text == step.text] for page in (self, now)]
        if len(same[0]) != len(same[1]):
            raise Failure(f"{self.path} has changed, so this output is not recorded.")
        step = same[1][same[0].index(step)]
        now.lines[step.end:step.end + len(step.shown)] = textwrap.indent("\n".join(output), step.indent).splitlines()
        self.path.write_text("\n".join(now.lines) + "\n")
