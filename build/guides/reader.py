"""Follows a guide's steps in a lab, as a reader would."""
import concurrent.futures
import itertools
import re
import subprocess
import tempfile
import time

from host import Host
from lab import Lab
from page import ACTION, Failure, Step, essence

COMMAND_SECONDS = 900
UNTIL_SECONDS = 240
# Most waits end within three seconds. After those, a command is repeated once a second.
FIRST_PAUSES = [0.3] * 10
# When recording, how long an awaited output must stay the same: if the guide shows "?", and if it shows something else.
STEADY_SECONDS = {True: 4, False: 30}


def follow(page, steps, lab, record):
    started = time.monotonic()
    steps = [step for step in steps if not step.hosts or hosts_for(step, lab)]
    for step in steps:
        print(f"{time.monotonic() - started:5.0f} s  {step.page.lines[step.line].strip()}", flush=True)
        try:
            if not step.hosts:
                act(lab, *ACTION.fullmatch(step.text).groups())
                continue
            with concurrent.futures.ThreadPoolExecutor() as pool:
                outputs = list(pool.map(lambda host: perform(step, host, record), hosts_for(step, lab)))
            if not step.matches(outputs[0]):
                step.page.record(step, outputs[0])
        except Failure as failure:
            raise Failure(f"{step.page.path}:{step.line + 1}: {failure}") from None
    print(f"{time.monotonic() - started:5.0f} s  {page.path}: {len(steps)} steps passed", flush=True)


def hosts_for(step: Step, lab: Lab) -> list[Host]:
    return [host for host in map(lab.host, step.hosts) if step.is_for(host.family)]


def act(lab, action, link, name):
    host = lab.host(name)
    if action == "power off":
        host.settle()
        host.off()
    elif action in ("power on", "reboot"):
        if action == "reboot":
            host.shut_down()
        host.on()
        host.wait()
    else:
        host.cable(action == "plug in", link)


def perform(step, host, record):
    host.prepare_for(step.text)
    until, deadline = step.remark("until"), time.monotonic() + UNTIL_SECONDS
    awaited = re.findall(r'"([^"]+)"', until or "")
    last, since = None, 0
    for pause in itertools.chain(FIRST_PAUSES, itertools.repeat(1)):
        code, output = execute(host, step.text)
        if essence(output) != last:
            last, since = essence(output), time.monotonic()
        ended_well = all(text in "\n".join(output) for text in awaited) if awaited else (code == 0) == (step.remark("fails") is None)
        steady = until is None or time.monotonic() - since >= STEADY_SECONDS[essence(step.shown) == ["?"]]
        if ended_well and (step.matches(output) or record and steady):
            return output
        if until is None or time.monotonic() > deadline:
            shown = ["The guide shows:", *step.shown] if step.shown else []
            raise Failure("\n".join([f"on {host.name}, the command ended with {code} and printed:", *output[-60:], *shown]))
        time.sleep(pause)


def execute(host, text):
    # A file, because a daemon that the command starts could keep a pipe open.
    with tempfile.TemporaryFile("a+", errors="replace") as file:
        try:
            code = subprocess.call(host.command(text), stdin=subprocess.DEVNULL, stdout=file, stderr=file, timeout=COMMAND_SECONDS,
                                   start_new_session=True)  # as a login, and away from the caller's terminal
        except subprocess.TimeoutExpired:
            raise Failure(f"on {host.name}, the command did not end within {COMMAND_SECONDS} s.") from None
        file.seek(0)
        output = file.read()
    with open(host.folder / "commands.log", "a") as log:
        log.write(f"{time.strftime('%T')} {host.name}# {text}\n{output}")
    return code, [line.rstrip() for line in output.rstrip().splitlines()]
