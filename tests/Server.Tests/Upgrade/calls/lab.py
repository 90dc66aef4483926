"""Hosts in network namespaces, one portal, and calls whose outcomes are noted."""
import json, os, re, select, shlex, socket, subprocess, threading, time, traceback, urllib.error, urllib.request
from pathlib import Path

WORK, URL, VIP, PATIENCE = Path("/run/calls"), "http://127.0.0.1:5080", "192.0.2.100", 120
ENVIRONMENT = {name: value for name, value in os.environ.items() if not re.search("^CLUSTERPORTAL_|_PROXY$", name.upper())}
QUESTION = re.compile(r"([^\n]*\[y/n\]) *$", re.I)


def run(line, text=None):
    return subprocess.run(shlex.split(line), input=text, check=True, stdout=subprocess.PIPE, text=True).stdout


def until(condition):
    deadline = time.monotonic() + PATIENCE
    while not condition():
        if time.monotonic() > deadline:
            raise TimeoutError()
        time.sleep(0.1)


def on_terminal(command, **options):
    """Agrees to every question, so that the story goes on alike whether or not a release asks."""
    ours, theirs = os.openpty()
    process = subprocess.Popen(["setsid", "--ctty", "--wait", *command], stdin=theirs, stdout=theirs, stderr=theirs, **options)
    os.close(theirs)
    text, questions = "", []
    with open(ours, "r+b", buffering=0) as terminal:
        while select.select([terminal], [], [], PATIENCE)[0]:
            try:
                text += re.sub(r"\x1b(\[[0-9;?]*[A-Za-z]|=)", "", terminal.read(65536).decode(errors="replace"))
            except OSError:  # the program has closed it
                return process.wait(), text, questions
            if asked := QUESTION.search(text):
                questions.append(asked[1].strip())
                text += "\n"
                terminal.write(b"y\n")
    raise TimeoutError(text)


class Lab:
    def __init__(self, options):
        self.options, self.lock, self.portal = options, threading.Lock(), None
        run("mount -t tmpfs -o mode=755 tmpfs /run")
        run("mount -t tmpfs -o mode=755 tmpfs /etc/init.d")
        run("ip link set lo up")
        run("ip netns add first")  # the first one prepares /run/netns, which must not happen twice at once
        WORK.mkdir()

    def token(self):
        """Starts the portal when a story first needs it."""
        with self.lock:
            log = WORK / "portal.log"
            self.portal = self.portal or subprocess.Popen(
                [*self.options.portal, "--DataDirectory", WORK / "data", "--urls", URL, "--UnixSocket", WORK / "socket",
                 "--Bootstrap:TokenFile", WORK / "token"], stdout=log.open("w"), stderr=subprocess.STDOUT, env=ENVIRONMENT, cwd=WORK)
            until(lambda: "Sign in:" in log.read_text() or self.portal.poll() is not None)
            assert self.portal.poll() is None, log.read_text()
            return (WORK / "token").read_text().strip()

    def tell(self, name, steps):
        story, began = Story(self, name), time.monotonic()
        try:
            steps(story)
        except Exception:
            logs = [*story.printed.values()][-2:] + [log.read_text()[-1500:] for log in story.folder.glob("*.log")]
            story.failure = "\n".join([f"{name} did not reach its end", traceback.format_exc(), *logs])
        for agent in story.agents.values():
            agent.kill()
        print(f"{name}: {time.monotonic() - began:.0f} s", flush=True)
        return story


class Story:
    """Has a network, a folder and a cluster of its own. Its nodes are a, b and c."""

    def __init__(self, lab, name):
        self.lab, self.name, self.folder = lab, name, WORK / name
        self.outcomes, self.printed, self.agents, self.failure = {}, {}, {}, None
        self.folder.mkdir()

    def note(self, call, outcome, printed=""):
        assert call not in self.outcomes, f"tell the second '{call}' from the first with a comment"
        self.outcomes[call], self.printed[call] = outcome, printed
        if self.lab.options.verbose:
            print(f"## {self.name}: {call} {outcome}\n{printed[:600]}", flush=True)

    def write(self, file, content):
        (self.folder / file).write_text(content if isinstance(content, str) else json.dumps(content))

    def call(self, label, command, terminal=False, text="", shows=(), environment=()):
        """shows: patterns whose presence in the standard output is part of the outcome."""
        options = {"cwd": self.folder, "env": {**ENVIRONMENT, "TERM": "dumb", "XDG_CONFIG_HOME": str(self.folder), **dict(environment)}}
        if terminal:
            status, output, questions = on_terminal(command, **options)
            label, outcome, errors = "terminal: " + label, {"exit": status, "questions": questions}, ""
        else:
            end = subprocess.run(command, input=text, capture_output=True, text=True, timeout=PATIENCE, **options)
            outcome, output, errors = {"exit": end.returncode}, end.stdout, end.stderr
        if shows:
            outcome["shows"] = [pattern for pattern in shows if re.search(pattern, output, re.M)]
        if {"--json", "json"} & set(command) and outcome["exit"] == 0:
            outcome["fields"] = sorted(json.loads(output))
        self.note(label, outcome, output + errors)
        return output

    def agent(self, node, line, **options):
        """Without a node, it runs as on a workstation."""
        words = shlex.split(line, comments=True)
        command = self.on(node, *words) if node else [*self.lab.options.agent, *words]
        return self.call(f"{node or 'workstation'}: clusterportal-agent {line}", command, **options)

    def cli(self, line, operation="", **options):
        login = {"CLUSTERPORTAL_URL": URL, "CLUSTERPORTAL_TOKEN": self.lab.token(), "CLUSTERPORTAL_CLUSTER": self.name}
        words = shlex.split(line.replace("OPERATION", operation), comments=True)
        return self.call("clusterportal " + line, [*self.lab.options.cli, *words], environment=login, **options)

    def send(self, line, body=None, headers=()):
        """line: the method, and a path below /api/v1 in which ~ is the story's cluster."""
        method, path = line.replace("~", "/clusters/" + self.name).split()[:2]
        headers = {"Authorization": "Bearer " + self.lab.token(), "Content-Type": "application/json", **dict(headers)}
        request = urllib.request.Request(f"{URL}/api/v1{path}", None if body is None else json.dumps(body).encode(), headers, method=method)
        try:
            answer = urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request, timeout=PATIENCE)
        except urllib.error.HTTPError as refused:
            answer = refused
        text = answer.read().decode()
        return answer.status, json.loads(text) if "json" in answer.headers.get("Content-Type", "") else text, answer.headers["ETag"]

    def rest(self, line, body=None, headers=()):
        status, document, _ = self.send(line, body, headers)
        self.note(line, {"http": status}, str(document))
        return document

    def hosts(self, nodes):
        run(f"ip netns add {self.name}")
        run(f"ip -n {self.name} link add lan up type bridge")
        for number, node in enumerate(nodes, 1):
            host = f"{self.name}-{node}"
            run(f"ip netns add {host}")
            run(f"ip -n {self.name} link add to-{node} up master lan type veth peer name eth0 netns {host}")
            run(f"ip -n {host} -batch -", f"link set lo up\nlink set eth0 up\naddress add 192.0.2.{number}/24 dev eth0\n")

    def on(self, node, *words):
        return ["ip", "netns", "exec", f"{self.name}-{node}", *self.lab.options.agent, *words, "--state-dir", str(self.folder / node)]

    def start(self, node):
        self.agents[node] = subprocess.Popen(self.on(node, "run"), env={**ENVIRONMENT, "CLUSTERPORTAL_SIMULATE_IPVS": "1"},
                                             stdout=(self.folder / f"{node}.log").open("a"), stderr=subprocess.STDOUT)

    def stop(self, node):
        self.agents[node].terminate()
        self.agents.pop(node).wait(PATIENCE)

    def report(self, node):
        with socket.socket(socket.AF_UNIX) as control:
            try:
                control.connect(str(self.folder / node / "control.sock"))
                control.sendall(b'{"verb":"report"}\n')
                return json.loads(json.loads(control.makefile().readline())["text"])
            except (OSError, ValueError, KeyError):  # it is starting
                return None

    def answers(self, node):
        """On a busy machine, an agent that compiles its code misses the time limit of its first answers. These calls change nothing."""
        ends = [subprocess.run(self.on(node, *line.split()), capture_output=True, env=ENVIRONMENT) for line in ("status", "move vip")]
        return ends[0].returncode == 0 and b"does not report" not in ends[1].stderr

    def await_field(self, name, read):
        """Some fields of a status are computed in the background. A recording does not wait, because an old release may lack them."""
        until(lambda: self.lab.options.record or name in (read() or {}))

    def agree(self, reports, owner):
        return (all(report and len(report["membership"]["viewMembers"]) == len(reports) for report in reports)
                and len({report["revisionNumber"] for report in reports}) == 1
                and owner == "".join(r["node"] for r in reports for g in r["groups"] if (g["group"], g["state"]) == ("vip", "started")))

    def settle(self, owner):
        """Waits until the running agents agree, and the kernel of only that node has the VIP. "" is for no node."""
        until(lambda: self.agree([self.report(node) for node in self.agents], owner)
              and owner == "".join(node for node in self.agents if VIP in run(f"ip -n {self.name}-{node} address show dev eth0")))
