#!/usr/bin/env python3
"""Makes the calls of stories.py with real programs, and records their outcomes or compares them with those of the releases.

    sudo ./calls.py --agent COMMAND --cli COMMAND --portal COMMAND [--record VERSION] [STORY...]

Build a release from its commit as ../record.py describes. VERSION.json is only ever written by that release's programs.
Where releases differ, holds.json names the one that today's programs must follow. Where all were wrong, it has the right outcome and why.
The stories whose names begin with "pair" need only --agent, and are not for 0.3.0.
"""
import argparse, json, os, shlex, sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

sys.dont_write_bytecode = True
from lab import Lab
from stories import STORIES

HERE = Path(__file__).resolve().parent


def satisfies(today, released):
    """A document may gain fields."""
    return set(released.get("fields", [])) <= set(today.get("fields", [])) and {**today, "fields": 0} == {**released, "fields": 0}


def differences(story, releases, holds):
    recorded = {version: stories[story.name] for version, stories in releases.items() if story.name in stories}
    for call in dict.fromkeys([*story.outcomes, *(call for calls in recorded.values() for call in calls)]):
        chosen = holds.get(story.name, {}).get(call)
        expected = {version: calls[call] for version, calls in recorded.items() if call in calls and chosen in (None, version)}
        if isinstance(chosen, dict):
            expected = {"corrected": chosen["outcome"]}
        if not expected:
            yield f"{story.name}: {call}: no release has recorded it"
        elif call not in story.outcomes:
            yield f"{story.name}: {call}: was not made"
        else:
            yield from (f"{story.name}: {call}\n  {version}: {outcome}\n  today: {story.outcomes[call]}\n{story.printed[call][-1500:]}"
                        for version, outcome in expected.items() if not satisfies(story.outcomes[call], outcome))


def save(file, told):
    stories = json.loads(file.read_text()) if file.exists() else {}
    stories.update({story.name: story.outcomes for story in told if not story.failure})
    blocks = (f' "{name}": {{\n' + ",\n".join(f"  {json.dumps(call)}: {json.dumps(outcome)}" for call, outcome in calls.items()) + "\n }"
              for name, calls in sorted(stories.items()))
    file.write_text("{\n" + ",\n".join(blocks) + "\n}\n")


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    for program in "--agent", "--cli", "--portal":
        parser.add_argument(program, type=shlex.split, metavar="COMMAND")
    parser.add_argument("--record", metavar="VERSION")
    parser.add_argument("--verbose", action="store_true", help="print each call and its output")
    parser.add_argument("stories", nargs="*", metavar="STORY", help=", ".join(STORIES))
    options = parser.parse_args()
    if unknown := set(options.stories) - set(STORIES):
        parser.error(f"no such story: {', '.join(unknown)}")
    if "CALLS_ISOLATED" not in os.environ:  # every process, mount and link ends with these namespaces; the shell reaps orphans
        os.execvpe("unshare", ["unshare", "--net", "--ipc", "--pid", "--mount-proc", "--kill-child", "sh", "-c", '"$@"; exit', "sh",
                               sys.executable, *sys.argv], {**os.environ, "CALLS_ISOLATED": "1"})
    lab = Lab(options)
    with ThreadPoolExecutor(len(STORIES)) as threads:
        told = list(threads.map(lambda name: lab.tell(name, STORIES[name]), options.stories or STORIES))
    faults = [story.failure for story in told if story.failure]
    if options.record:
        save(HERE / f"{options.record}.json", told)
    else:
        releases = {file.stem: json.loads(file.read_text()) for file in sorted(HERE.glob("[0-9]*.json"))}
        holds = json.loads((HERE / "holds.json").read_text())
        faults += [line for story in told for line in differences(story, releases, holds)]
    print(*faults, f"{sum(len(story.outcomes) for story in told)} calls, {len(faults)} faults", sep="\n")
    return bool(faults)


sys.exit(main())
