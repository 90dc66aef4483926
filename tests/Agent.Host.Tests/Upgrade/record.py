#!/usr/bin/env python3
"""Records what a release of the agent writes, as test data for the upgrade tests.

    sudo unshare --net --uts ./record.py AGENT PORTAL OUTPUT

AGENT   the release's Agent/Host/bin/Release/net11.0, after: dotnet build Agent/Host -c Release
PORTAL  the folder written in the release's source by: dotnet publish Server -c Release -o PORTAL
OUTPUT  a new folder beside this script, named after the release's commit

Three agents enrol at the portal and run in network namespaces, with the addresses of Namespaces/Lab.cs. Needs fence-agents,
the OCF agents Stateful and Dummy, and gcc.
  state/          the state directories of a (holds the VIP) and b (standby). The portal stopped first: events are undelivered.
                  lost-*: a and b after c died with an armed watchdog, a service and one of two replicated copies.
                  removed-*: the same after c was removed from the topology. Both have attributes.
                  standalone-*: a cluster without a portal, after init, join, an apply and a write of each kind of attribute.
  started/        what a had recorded under /run about the resources that it started
  packets.jsonl   one datagram of each kind that they sent, with the release's own reading of it; keys.json opens them
  serial.hex      one frame from a serial path
  status-*.json   "status --json" after a start on these directories
  help.txt        "--help" of every command
  agent.conf      every setting, as the release accepts it
  metrics.txt     what a serves on its metrics port
The watchdog and /proc/drbd are files that a preloaded library presents to the agents.
No packet has a migration, which needs libvirt; Agent.Core.Tests/Wire/vectors.txt covers it.
Every key in the output was made for this recording and protects nothing.
This script uses the features of the newest release; its history has the versions that recorded the earlier ones.
Only the previous release keeps its packets, help, metrics and status. All keep state/, started/ and agent.conf.
The data of a release is never recorded again or edited: a failing upgrade test means that the product has to change.
"""
import json, os, re, shutil, socket, subprocess, sys, tempfile, threading, time, tty, urllib.error, urllib.request
from pathlib import Path

binaries, portal, out = (Path(a).resolve() for a in sys.argv[1:])
work = Path(tempfile.mkdtemp(prefix="record"))
agent = ["dotnet", binaries / "clusterportal-agent.dll"]
URL, LAB, NODES = "http://10.88.0.254:5080", "/api/v1/clusters/lab", "abc"
TLS_URL, METRICS = "https://10.88.0.254:5443", "10.88.0.1:9469"
SETTINGS = f"""portal = {TLS_URL}
ca-file = /etc/clusterportal/ca.pem
proxy = http://user:password@192.0.2.1:3128
metrics = {METRICS}
watchdog = /dev/watchdog
watchdog-seconds = 30
probe-vips = no
"""
DEVICES = r"""
#define _GNU_SOURCE
#include <dlfcn.h>
#include <stdlib.h>
#include <string.h>
#define REAL(name) ((int (*)())dlsym(RTLD_NEXT, name))
static const char *place(const char *path) { return strcmp(path, "/proc/drbd") ? path : getenv("PROC_DRBD"); }
int open64(const char *path, int flags, int mode) { return REAL("open64")(place(path), flags, mode); }
int __lxstat64(int version, const char *path, void *status) {
    return ((int (*)())dlvsym(RTLD_NEXT, "__lxstat64", "GLIBC_2.2.5"))(version, place(path), status);
}
/* .NET looks ioctl up in libc itself, which would bypass this library. */
void *dlopen(const char *name, int flags) {
    return ((void *(*)())dlsym(RTLD_NEXT, "dlopen"))(name && strcmp(name, "libc.so.6") ? name : NULL, flags);
}
int ioctl(int file, unsigned long request, void *value) { return (request >> 8 & 255) == 'W' ? 0 : REAL("ioctl")(file, request, value); }
"""
processes, namespaces, agents, datagrams, keys = [], [], {}, {}, {}


def run(*command, **options):
    return subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True, **options).stdout


def start(*command):
    processes.append(subprocess.Popen(command, stdout=open(work / "log", "a"), stderr=subprocess.STDOUT))
    return processes[-1]


def until(condition):
    deadline = time.monotonic() + 300
    while not condition():
        assert time.monotonic() < deadline, (work / "log").read_text()[-6000:]
        time.sleep(0.2)


def call(method, path, body=None, headers=None):
    headers = {"Authorization": "Bearer " + (work / "token").read_text().strip(), "Content-Type": "application/json", **(headers or {})}
    request = urllib.request.Request(URL + path, None if body is None else json.dumps(body).encode(), headers, method=method)
    try:
        answer = urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request)
    except urllib.error.HTTPError as refused:
        raise AssertionError((method, path, refused.read())) from None
    return json.load(answer), answer.headers["ETag"]


def status(node):
    with socket.socket(socket.AF_UNIX) as control:
        if control.connect_ex(str(work / node / "control.sock")):
            return None
        control.sendall(b'{"verb":"report"}\n')
        return json.loads(json.loads(control.makefile().readline())["text"])


def runs(node, group="vip", state="started"):
    return any((g["group"], g["state"]) == (group, state) for g in (status(node) or {}).get("groups", []))


def settled(nodes=NODES, revision=0):
    return all(s and s["revisionNumber"] >= revision and len(s["membership"]["viewMembers"]) == len(nodes) for s in map(status, nodes))


def ask(node, *words):
    return run(*agent, *words, "--state-dir", work / node)


def start_server():
    before = (work / "log").read_text().count("Application started")
    server = start("dotnet", portal / "ClusterPortal.Server.dll", "--DataDirectory", work / "data", "--urls", f"{URL};{TLS_URL}",
                   "--PublicUrl", TLS_URL, "--Bootstrap:TokenFile", work / "token")
    until(lambda: (work / "log").read_text().count("Application started") > before and (work / "token").exists())
    return server


def start_agent(node, *environment):
    settings = ["--config", work / f"{node}.conf"] if (work / f"{node}.conf").exists() else []
    agents[node] = start("ip", "netns", "exec", f"{work.name}-{node}", "env", "CLUSTERPORTAL_SIMULATE_IPVS=1", *environment,
                         *agent, "run", "--state-dir", work / node, *settings)


def stop(process):
    process.terminate()
    process.wait()


def topology(deadtime=3000, groups=(), paths=(), **more):
    return {
        "name": "lab", "timing": {"keepaliveMs": 250, "warntimeMs": 1000, "deadtimeMs": deadtime, "initdeadMs": 4000, "holdMs": 30000},
        "nodes": [{"name": n, "roles": ["director"], "addresses": [{"path": "direct", "address": f"10.88.1.{i + 1}"}]}
                  for i, n in enumerate(NODES)],
        "paths": [{"name": "direct", "kind": "unicast", "interface": "eth1"}, {"name": "all", "kind": "broadcast", "interface": "eth1"},
                  *paths],
        "groups": [{"name": "vip", "preferences": [{"node": "b", "score": 1000}, {"node": "a", "score": 500}],
                    "resources": [{"kind": "ip", "name": "ip", "address": "10.88.0.50", "trackCarrier": False},
                                  {"kind": "director", "name": "table"},
                                  {"kind": "route", "name": "route", "destination": "default", "via": "10.88.0.4", "table": 7, "metric": 5},
                                  {"kind": "rule", "name": "rule", "priority": 100, "from": "10.88.0.50", "table": 7}],
                    "conditions": [{"kind": "interface", "name": "link", "interface": "eth1", "weight": 20},
                                   {"kind": "script", "name": "never", "command": ["/bin/false"], "nodes": ["c"], "weight": -5}],
                    "notify": [{"on": "start", "command": ["/bin/false"]}]}, *groups],
        "virtualServices": [{"name": "http", "group": "vip", "address": "10.88.0.50", "port": 80,
                             "realServers": [{"address": "10.88.0.4", "forwarding": "masq"}]}],
        "pingGroups": [{"name": "router", "addresses": ["10.88.0.4"]}], "failback": {"mode": "on"}, **more}


def revise(document, nodes=NODES, query=""):
    call("PUT", LAB + "/topology" + query, document, {"If-Match": call("GET", LAB + "/topology")[1]})
    until(lambda: settled(nodes, call("GET", LAB)[0]["revision"]))
    time.sleep(8)  # a change of votes or of the lease takes several deadtimes


def job(name, start=("/bin/true",), stop=("/bin/true",)):
    return {"name": name, "preferences": [{"node": "c", "score": 1000}],
            "resources": [{"kind": "command", "name": name + "-command", "start": start, "stop": stop}]}


def capture():
    wire = socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM, socket.htons(3))
    while True:
        payload = wire.recv(65535)[28:]  # behind the IPv4 and UDP headers
        if payload.startswith(b"CPHB"):
            datagrams[payload] = None


def keep_keys():
    keys.update({key["id"]: key for key in json.loads((work / "a/keyring.json").read_text())["keys"]})


def build_network():
    run("ip", "link", "set", "lo", "up")
    for net in 0, 1:
        run("ip", "link", "add", f"br{net}", "up", "type", "bridge")
    for address in "10.88.0.254/24", "10.88.0.4/24":
        run("ip", "address", "add", address, "dev", "br0")
    for i, node in enumerate(NODES):
        host = f"{work.name}-{node}"
        run("ip", "netns", "add", host)
        namespaces.append(host)
        for net in 0, 1:
            run("ip", "link", "add", f"{node}{net}-port", "up", "master", f"br{net}", "type", "veth", "peer", f"eth{net}", "netns", host)
            run("ip", "-n", host, "-batch", "-",
                input=f"link set lo up\nlink set eth{net} up\naddress add 10.88.{net}.{i + 1}/24 brd + dev eth{net}\n")


def disturb():
    until(lambda: settled() and runs("b"))
    keep_keys()
    for target in ["c"], []:
        ask(status("a")["membership"]["coordinator"], "move", "vip", *target, "--no-wait")
        until(lambda: runs("c" if target else "b"))
    run("ip", "link", "set", "b1-port", "nomaster")
    until(lambda: runs("a"))
    run("ip", "link", "set", "b1-port", "master", "br1")
    until(settled)
    rotation = call("POST", LAB + "/actions/rotate-keys", {})[0]
    until(lambda: "endedAt" in call("GET", f"{LAB}/operations/{rotation['id']}")[0])
    keep_keys()

    master, slave = os.openpty()
    tty.setraw(slave)
    revise(topology(2000, paths=[{"name": "line", "kind": "serial", "device": os.ttyname(slave), "baud": 115200}]))
    (out / "serial.hex").write_text(re.search(rb"\x7eCPHB[^\x7e]+\x7e", os.read(master, 4096))[0].hex() + "\n")
    revise(topology(quorum={"policy": "ping", "pingGroup": "router", "acceptSplitRisk": True}))

    barred = {**job("barred"), "conditions": [{"kind": "script", "name": "never", "command": ["/bin/false"]}]}
    revise(topology(groups=[barred, *(job(f"a-name-so-long-that-heartbeats-need-pieces-{i}") for i in range(24))]))
    for _ in range(3):
        ask("a", "status")  # asks the other members
    Path("/dev/shm", work.name).write_text("on")  # a device that reports a running node as off is distrusted
    power = [{"name": "power", "agent": "fence_dummy", "nodes": list(NODES), "parameters": {"status_file": "/dev/shm/" + work.name}}]
    may_stop = work / "may-stop"
    jobs = [job("stuck", stop=["/usr/bin/test", "-e", str(may_stop)]), job("broken", start=["/bin/false"])]
    may_stop.touch()
    revise(topology(groups=jobs, fenceDevices=power))
    until(lambda: runs("c", "stuck"))
    may_stop.unlink()
    ask("c", "standby", "--no-wait")  # the stop fails, so c asks to be fenced
    until(lambda: " node-fenced " in (work / "log").read_text())
    agents["c"].kill()
    agents["c"].wait()
    may_stop.touch()
    time.sleep(5)


def started(node):
    return Path("/run/clusterportal-started", json.loads((work / node / "identity.json").read_text())["agentId"].replace("-", ""))


def keep_state(node, name, *without):
    shutil.copytree(work / node, out / "state" / name, ignore=shutil.ignore_patterns("control.sock", "bin", *without))


def record_state(server):
    revise(topology(), "ab")
    stop(server)
    (work / "c/standby").unlink()
    start_agent("c")  # gets the revision from the others
    until(lambda: settled(revision=status("a")["revisionNumber"]))
    ask("b", "standby", "--no-wait")
    until(lambda: runs("a") and not runs("b"))
    time.sleep(3)
    stop(agents["c"])  # the others remember that it shut down
    until(lambda: settled("ab"))
    time.sleep(3)
    shutil.copytree(started("a"), out / "started")
    agents["a"].kill()  # as a crash leaves it: with what it changed on the node still on record
    for node in NODES:
        stop(agents[node])
    for node in "ab":
        keep_state(node, node)
    for node in NODES:
        start_agent(node)
    until(lambda: settled() and runs("a"))
    time.sleep(5)
    for node in "ab":
        (out / f"status-{node}.json").write_text(ask(node, "status", "--json"))
    (out / "metrics.txt").write_bytes(urllib.request.build_opener(urllib.request.ProxyHandler({})).open(f"http://{METRICS}/metrics").read())


def core(node):
    return json.loads((work / node / "core.json").read_text())


def show_drbd(node, state):
    (work / f"{node}.drbd").write_text(f"version: 8.4.11 (api:1/proto:86-101)\n 0: {state} C r-----\n")


def coordinated():
    copy = {"kind": "ocf", "name": "copy", "provider": "heartbeat", "type": "Dummy", "clone": True, "promotable": True,
            "coordinated": True, "notifyTimeoutMs": 0, "parameters": {"state": "/run/recorded-copy"}}
    return {"name": "copies", "resources": [copy], "preferences": [{"node": "b", "score": -1}]}


def write_attributes():
    until(lambda: runs("a", "copies"))
    ask("b", "attribute", "leader", "--set", "a")
    ask("b", "attribute", "position", "--node", "a", "--set", "42")
    ask("b", "attribute", "seen", "--node", "b", "--until-reboot", "--set", "yes")


def record_loss():
    start_server()
    run("gcc", "-shared", "-fPIC", "-o", work / "devices.so", "-x", "c", "-", input=DEVICES)
    (work / "drbdadm").write_text("#!/bin/sh\necho 0\n")  # the minor number
    (work / "drbdsetup").write_text("#!/bin/sh\necho F00DF00DF00DF00C:0000000000000000:00000000000000A0:00000000000000B0:1:1\n")  # get-gi
    for program in "drbdadm", "drbdsetup":
        (work / program).chmod(0o755)
    (work / "watchdog").touch()
    (work / "c.conf").write_text(f"watchdog = {work}/watchdog\nwatchdog-seconds = 3600\n")  # nothing may move before the end
    for node in "ac":
        stop(agents[node])
        show_drbd(node, "cs:Connected ro:Secondary/Secondary ds:UpToDate/UpToDate")
        start_agent(node, f"LD_PRELOAD={work}/devices.so", f"PROC_DRBD={work}/{node}.drbd", f"PATH={work}:{os.environ['PATH']}",
                    f"OCF_RESKEY_state={work}/{node}.role")
    service = job("service")
    service["resources"][0].update(start=["/usr/bin/touch", f"{work}/service"], stop=["/bin/rm", "-f", f"{work}/service"],
                                   monitor=["/bin/sh", "-c", f"test -e {work}/service && ip address | grep -q 10.88.1.3/"])
    disk = {"kind": "ocf", "name": "disk", "provider": "pacemaker", "type": "Stateful", "clone": True, "promotable": True,
            "parameters": {"drbd_resource": "data"}}
    database = {"name": "database", "constraints": [{"kind": "with", "group": "disks"}], "preferences": [{"node": "a", "score": 1000}],
                "resources": [{"kind": "primary", "name": "disk-primary", "of": "disk"}]}
    disks = {"name": "disks", "resources": [disk], "preferences": [{"node": "b", "score": -1}]}
    document = topology(groups=[service, disks, database, coordinated()])
    revise(document)
    write_attributes()
    until(lambda: runs("c", "service") and runs("a", "database") and core("b").get("replicas", [{}])[0].get("current") == ["a", "c"])
    agents["c"].kill()
    show_drbd("a", "cs:WFConnection ro:Primary/Unknown ds:UpToDate/DUnknown")
    until(lambda: settled("ab") and all(core(n)["replicas"][0]["current"] == ["a"] and "lastLives" in core(n) for n in "ab"))
    for node in "ab":
        keep_state(node, "lost-" + node, "events", "*.spare")

    del document["nodes"][2], document["groups"][0]["conditions"][1], service["preferences"]
    revise(document, "ab", "?force=true")
    until(lambda: all("removed" in core(node) for node in "ab"))
    for node in "ab":
        keep_state(node, "removed-" + node, "events", "*.spare")


def record_standalone():
    for node in NODES:
        agents[node].kill()
        agents[node].wait()
        shutil.rmtree(started(node), ignore_errors=True)
        shutil.rmtree(work / node)
        (work / f"{node}.conf").unlink(missing_ok=True)
        run("ip", "-n", f"{work.name}-{node}", "address", "flush", "to", "10.88.0.50")
    document, file = topology(groups=[coordinated()], virtualServices=[]), work / "topology.json"
    document["groups"][0] = {"name": "vip", "resources": [{"kind": "ip", "name": "ip", "address": "10.88.0.50"}]}
    file.write_text(json.dumps(document))
    for node in NODES:
        words, secret = (["init", "-f", file], "") if node == "a" else (["join"], (work / "a/standalone/join-secret").read_text())
        run("ip", "netns", "exec", f"{work.name}-{node}", *agent, *words, "--node", node, "--state-dir", work / node, input=secret)
        start_agent(node)
        until(lambda: status(node))
    until(lambda: settled() and runs("a"))
    file.write_text(json.dumps({**document, "description": "edited"}))
    ask("a", "apply", "-f", file)
    write_attributes()
    for node in NODES:
        agents[node].kill()
    for node in NODES:
        agents[node].wait()
        keep_state(node, "standalone-" + node, "events", "*.spare")


def read_with_release(bodies):
    project = work / "reader"
    project.mkdir()
    shutil.copy(Path(__file__).with_name("PacketText.cs"), project)
    (project / "reader.csproj").write_text(f"""<Project Sdk="Microsoft.NET.Sdk">
        <PropertyGroup><OutputType>Exe</OutputType><TargetFramework>net11.0</TargetFramework><ImplicitUsings>enable</ImplicitUsings>
        </PropertyGroup><ItemGroup><Reference Include="{binaries}/ClusterPortal.*.dll" /></ItemGroup></Project>""")
    (project / "Program.cs").write_text("""
        using static ClusterPortal.Agent.Host.Tests.Upgrade.PacketText;
        while (Console.ReadLine() is { } hex)
            Console.WriteLine(Of(ClusterPortal.Agent.Core.Wire.HeartbeatCodec.Decode(Convert.FromHexString(hex), Nodes(), out _)));""")
    run("dotnet", "build", project, "-o", project / "bin", "--disable-build-servers")
    return run("dotnet", project / "bin/reader.dll", input="".join(body.hex() + "\n" for body in bodies)).splitlines()


def record_packets():
    exchange = {d[34:-32]: d for d in list(datagrams) if d[34] in b"?="}
    relayed = {d[34:-32]: d for d in list(datagrams) if d[34] in b"!"}
    pieces = {d[34:-32]: d for d in list(datagrams) if d[34] in b"#"}
    # The last request whose answer came to its end: on a busy machine the asking node gives up on some.
    asked = [body[1:9] for body in relayed
             if body[25] == 0 and 0 < int.from_bytes(body[21:25], "big") == int.from_bytes(body[17:21], "big") + len(body) - 26][-1]
    digest = list(pieces)[len(pieces) // 2][1:17]
    beats = [d for d in list(datagrams) if d[34] not in b"?=!#"]
    others = [*exchange.values(), *(d for body, d in relayed.items() if body[1:9] == asked),
              *(d for body, d in pieces.items() if body[1:17] == digest)]
    kept, seen = [{"datagram": d.hex()} for d in others], set()
    for datagram, reading in zip(beats, read_with_release(d[34:-32] for d in beats)):
        kinds = {datagram[21:26], *re.sub(r"\[\w+\]", "set", re.sub(r"[1-9]\d*", "N", reading)).split()}  # key, path and each field's form
        if not kinds <= seen:
            seen |= kinds
            kept.append({"datagram": datagram.hex(), "reading": reading})
    (out / "packets.jsonl").write_text("".join(json.dumps(packet) + "\n" for packet in kept))
    (out / "keys.json").write_text(json.dumps({"sendWith": max(keys), "keys": list(keys.values())}) + "\n")


def help_of(*command):
    text = run(*agent, *command, "--help", *([] if command else ["--all"]))
    lists = re.sub(r"(?ms)^(Description|Usage|(Additional )?Arguments|Options|Examples):$.*?(\n\n|\Z)", "", text)
    below = re.findall(r"^  ([a-z][\w-]*)", lists, re.M)
    return " ".join(["$", *command]) + "\n" + text + "".join(help_of(*command, word) for word in below)


def record():
    work.chmod(0o755)  # PostgreSQL runs as another user
    out.mkdir()
    socket.sethostname("HOSTNAME")  # the default of --node
    (work / "a.conf").write_text(f"metrics = {METRICS}\n")
    (out / "agent.conf").write_text(SETTINGS)
    build_network()
    threading.Thread(target=capture, daemon=True).start()
    (work / "log").touch()
    server = start_server()
    call("POST", "/api/v1/clusters", topology())
    for node in NODES:
        token = call("POST", "/api/v1/enrollment-tokens", {"cluster": "lab", "node": node})[0]
        address = [TLS_URL, "--fingerprint", re.search(r"sha256//[\w+/=]+", json.dumps(token))[0]] if node == "b" else [URL]
        ask(node, "enroll", "--portal", *address, "--token", token["secret"], "--node", node)
        start_agent(node)
    disturb()
    record_state(server)
    record_loss()
    record_packets()
    (out / "help.txt").write_text(help_of())
    record_standalone()  # last, because its packets belong to another cluster


assert not run("ip", "link", "show", "up").strip(), "run this under unshare --net --uts"
try:
    record()
finally:
    for process in reversed(processes):
        stop(process)
    for host in namespaces:
        for pid in run("ip", "netns", "pids", host).split():
            subprocess.run(["kill", "-KILL", pid])
        run("ip", "netns", "delete", host)
    for node in agents:
        shutil.rmtree(started(node), ignore_errors=True)
    Path("/dev/shm", work.name).unlink(missing_ok=True)
    Path("/run/recorded-copy").unlink(missing_ok=True)
    shutil.rmtree(work)
