#!/usr/bin/env python3
"""Records what a release of the portal writes, as test data for the upgrade tests.

    sudo unshare --net ./record.py CHECKOUT PORTAL OUTPUT

CHECKOUT  the release's source, after: dotnet build Agent/Host -c Release; dotnet build Client/Cli -c Release
PORTAL    the folder written there by: dotnet publish Server -c Release -o PORTAL
OUTPUT    a new folder beside this script, named after the release's commit

The portal runs with its own PostgreSQL and is filled over REST. Three real agents run in network namespaces.
Every key, token and password in the output was made for this recording and protects nothing.
This script uses the features of the newest release; its history has the versions that recorded the earlier ones.
The data of a release is never recorded again or edited: a failing upgrade test means that the product has to change.
Only the newest release keeps its openapi.json, help.txt, metrics.txt and status.json: delete those of the release before it.
"""
import base64, json, os, re, shutil, subprocess, sys, tempfile, time, urllib.error, urllib.request
from pathlib import Path
from xml.etree import ElementTree

checkout, portal, out = (Path(a).resolve() for a in sys.argv[1:])
work = Path(tempfile.mkdtemp(prefix="record"))
server = ["dotnet", portal / "ClusterPortal.Server.dll"]
agent = ["dotnet", checkout / "Agent/Host/bin/Release/net11.0/clusterportal-agent.dll"]
cli = ["dotnet", checkout / "Client/Cli/bin/Release/net11.0/clusterportal.dll"]
URL, PASSWORD, NODES, WEB = "http://127.0.0.1:5080", "a password of the release", ["a", "b", "c"], "/api/v1/clusters/web"
processes, namespaces, admin = [], [], None


def run(*command, **options):
    return subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True, **options).stdout


def start(*command):
    processes.append(subprocess.Popen(command, stdout=open(work / "log", "a"), stderr=subprocess.STDOUT))
    return processes[-1]


def save(name, value):
    (out / name).write_text(value if isinstance(value, str) else json.dumps(value, indent=1, ensure_ascii=False) + "\n")


def send(method, path, body=None, headers=None):
    headers = {"Authorization": f"Bearer {admin}", "Content-Type": "application/json", **(headers or {})}
    content = body if body is None or isinstance(body, bytes) else json.dumps(body).encode()
    request = urllib.request.Request(URL + path, content, headers, method=method)
    try:
        answer = urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request)
    except urllib.error.HTTPError as refused:
        answer = refused
    return answer.status, answer.headers, answer.read().decode()


def call(method, path, body=None, headers=None):
    status, headers, text = send(method, path, body, headers)
    assert status < 300, (method, path, status, text)
    return json.loads(text) if "json" in headers.get("Content-Type", "") else text


def change(method, path, body=None, query=""):
    etag = send("GET", path)[1]["ETag"]
    return call(method, path + query, body, {"If-Match": etag, "X-Change-Reason": "recorded change"})


def until(condition):
    deadline = time.monotonic() + 300
    while not condition():
        assert time.monotonic() < deadline, (work / "log").read_text()[-4000:]
        time.sleep(0.3)


def owner():
    return re.findall(r'vip_owner\{cluster="web",[^}]*node="(\w)"', call("GET", "/metrics"))


def settled():
    status = call("GET", WEB + "/status")
    return all(n["connected"] and n.get("report", {}).get("revisionNumber") == status["cluster"]["revision"]
               and len(n["report"]["membership"]["viewMembers"]) == 3 for n in status["nodes"])


def finish(operation):
    until(lambda: "endedAt" in call("GET", f"{WEB}/operations/{operation['id']}"))


def add_access():
    for name, role in ("ada", "admin"), ("otto", "operator"), ("vera", "viewer"), ("gone", "viewer"):
        call("PUT", f"/api/v1/users/{name}", {"role": role, "password": PASSWORD}, {"If-None-Match": "*"})
    change("DELETE", "/api/v1/users/gone")
    tokens = {name: call("POST", "/api/v1/tokens", {"name": name, "role": name.replace("revoked", "admin"), "days": 0})["secret"]
              for name in ("admin", "operator", "viewer", "revoked")}
    limit = {"role": "operator", "clusters": ["web"]}
    call("PUT", "/api/v1/users/lim", {**limit, "password": PASSWORD}, {"If-None-Match": "*"})
    tokens["limited"] = call("POST", "/api/v1/tokens", {**limit, "name": "limited", "days": 0})["secret"]
    change("DELETE", "/api/v1/tokens/" + next(t["id"] for t in call("GET", "/api/v1/tokens") if t["name"] == "revoked"))
    for password in PASSWORD, "a wrong password":
        send("POST", "/api/v1/sign-in", {"name": "ada", "password": password})
    return tokens


def add_imports():
    for name in "lvs-dr-pair", "keepalived-pair", "pacemaker-partition", "heartbeat-http":
        files = [{"name": f.name, "content": base64.b64encode(f.read_bytes()).decode()}
                 for f in sorted((checkout / "tests/Shared.Tests/Fixtures" / name).iterdir())]
        call("POST", "/api/v1/import", {"name": name, "files": files, "acceptSplitRisk": True})
        topology = call("GET", f"/api/v1/clusters/{name}/topology")
        change("PUT", f"/api/v1/clusters/{name}/topology", {**topology, "alerts": {"mail": ["ops@example.invalid"]}})
    change("DELETE", "/api/v1/clusters/heartbeat-http")
    etag = send("GET", "/api/v1/clusters/lvs-dr-pair")[1]["ETag"]
    call("POST", "/api/v1/clusters/lvs-dr-pair/revisions/1/rollback", None, {"If-Match": etag})


def add_examples():
    for example in sorted((checkout / "examples").glob("*.yaml")):
        call("POST", "/api/v1/clusters", example.read_bytes(), {"Content-Type": "application/yaml"})
    call("POST", "/api/v1/clusters", rare_fields())


def rare_fields():
    """What no example has."""
    nodes = [{"name": n, "roles": ["director"], "interfaces": {"eth0": "ens3"}} for n in NODES]
    nodes[2].update(standby=True, outOfService={"standby": True, "drained": ["http/192.0.2.4:80"]})
    conditions = [{"kind": "script", "name": "script", "command": ["/bin/true", "--token", "a token"], "user": "nobody", "weight": -5},
                  {"kind": "process", "name": "process", "process": "sshd", "arguments": ["-D"], "match": "partial", "maximum": 9},
                  {"kind": "systemd", "name": "unit", "unit": "ssh.service", "rise": 2, "fall": 3, "initFail": True},
                  {"kind": "interface", "name": "link", "interface": "eth0", "nodes": ["a"]},
                  {"kind": "file", "name": "file", "file": "/run/drain", "reverse": True},
                  {"kind": "tcp", "name": "port", "port": 22}, {"kind": "http", "name": "page", "port": 80, "request": "/health"},
                  {"kind": "check", "name": "resolves", "check": {"type": "negotiate", "service": "dns", "request": "example.net"}}]
    routing = [{"kind": "ip", "name": "ip", "address": "192.0.2.100", "trackCarrier": False},
               {"kind": "director", "name": "table", "conntrack": True, "timeouts": {"tcpSeconds": 7200}},
               {"kind": "route", "name": "route", "destination": "default", "via": "192.0.2.254", "table": 7, "metric": 5, "prepend": True},
               {"kind": "route", "name": "hole", "destination": "198.51.100.0/24", "type": "blackhole"},
               {"kind": "rule", "name": "rule", "priority": 100, "from": "192.0.2.100", "fwmark": 3, "table": 7}]
    services = [{"kind": "filesystem", "name": "share", "device": "//192.0.2.9/share", "directory": "/srv/share", "fsType": "cifs",
                 "options": "username=share,password=of-the-share", "mustAnswer": True},
                {"kind": "lsb", "name": "init", "script": "legacy", "statusWords": True},
                {"kind": "ocf", "name": "ocf", "type": "Dummy", "parameters": {"fake": "two\nlines"}, "secretParameters": ["fake"],
                 "disabled": True}]
    check = {"type": "negotiate", "service": "http", "request": "/", "statuses": "200-299 302", "redirects": 2, "retryIntervalMs": 500,
             "login": "check", "password": "of the check"}
    return {
        "name": "rare", "nodes": nodes, "paths": [{"name": "lan", "kind": "broadcast", "network": "192.0.2.0"}],
        "timing": {"holdMs": 30000},
        "groups": [{"name": "vip", "resources": routing, "conditions": conditions, "scoreRange": {"lowest": 1, "highest": 254},
                    "clientCheck": {**check, "port": 80}, "moveWhenNotServed": True,
                    "preferences": [{"node": "a", "score": 100, "failback": {"mode": "after", "afterMs": 5000}}],
                    "notify": [{"on": "start", "command": ["/bin/true", "{score}"], "user": "nobody", "timeoutMs": 5000}]},
                   {"name": "services", "resources": services, "takeover": "timeout", "unmanaged": True,
                    "constraints": [{"kind": "after", "group": "vip", "optional": True}]},
                   {"name": "client", "resources": [{"kind": "systemd", "name": "client", "unit": "client.service"}],
                    "constraints": [{"kind": "after", "group": "vip", "restart": True}]}],
        "virtualServices": [{"name": "http", "group": "vip", "address": "192.0.2.100", "port": 80, "check": check,
                             "realServers": [{"address": "192.0.2.3", "selfTest": False},
                                             {"name": "c", "address": "192.0.2.4", "drain": True}]}],
        "fenceDevices": [{"name": "power", "agent": "fence_ipmilan", "nodes": NODES, "parameters": {"password": "of the device"},
                          "nodeDelaysMs": {"a": 5000}, "randomDelayMs": 1000, "plugParameter": "none"},
                         {"name": "disk", "agent": "fence_scsi", "nodes": NODES, "action": "off", "unfence": True}],
        "fenceLevels": [{"name": "both", "nodes": NODES, "devices": ["disk", "power"]}],
        "alerts": {"webhooks": [URL + "/no-receiver?token=of-the-webhook"], "command": ["/bin/true"]}}


def start_agent(node):
    return start("ip", "netns", "exec", f"{work.name}-{node}", "env", "CLUSTERPORTAL_SIMULATE_IPVS=1",
                 *agent, "run", "--state-dir", work / node)


def add_running_cluster():
    call("POST", "/api/v1/clusters", {
        "name": "web", "timing": {"keepaliveMs": 500, "warntimeMs": 2000, "deadtimeMs": 4000, "initdeadMs": 8000},
        "nodes": [{"name": n, "roles": ["director"], "addresses": [{"path": "lan", "address": f"192.0.2.{i + 1}"}]}
                  for i, n in enumerate(NODES)],
        "paths": [{"name": "lan", "kind": "unicast", "interface": "eth0"}],
        "groups": [{"name": "vip", "preferences": [{"node": "a", "score": 100}, {"node": "b", "score": 50}],
                    "resources": [{"kind": "ip", "name": "ip", "address": "192.0.2.100"}, {"kind": "director", "name": "table"}],
                    "conditions": [{"kind": "file", "name": "drain", "file": "/run/no-such-file"}],
                    "notify": [{"on": "start", "command": ["/bin/false"]}]}],
        "virtualServices": [{"name": "http", "group": "vip", "address": "192.0.2.100", "port": 80,
                             "realServers": [{"address": "192.0.2.3"}]}],
        "alerts": {"mail": ["ops@example.invalid"], "webhooks": [URL + "/no-receiver"]}})
    run("ip", "link", "add", "lan", "up", "type", "bridge")
    agents = {}
    for i, node in enumerate(NODES):
        host = f"{work.name}-{node}"
        run("ip", "netns", "add", host)
        namespaces.append(host)
        run("ip", "link", "add", "to-" + node, "up", "master", "lan", "type", "veth", "peer", "name", "eth0", "netns", host)
        run("ip", "-n", host, "-batch", "-", input=f"link set lo up\nlink set eth0 up\naddress add 192.0.2.{i + 1}/24 dev eth0\n")
        token = call("POST", "/api/v1/enrollment-tokens", {"cluster": "web", "node": node})["secret"]
        run(*agent, "enroll", "--portal", f"unix:{work}/socket", "--token", token, "--node", node, "--state-dir", work / node)
        agents[node] = start_agent(node)
    until(lambda: settled() and owner() == ["a"])
    run("ip", "link", "set", "to-a", "down")
    until(lambda: owner() == ["b"])
    run("ip", "link", "set", "to-a", "up")
    until(settled)
    for kind, body in ("standby", {"node": "b", "why": "new disk, 换硬盘"}), ("online", {"node": "b"}), ("rotate-keys", {}):
        finish(call("POST", f"{WEB}/actions/{kind}", body, {"Idempotency-Key": kind}))
    topology = call("GET", WEB + "/topology")
    topology["virtualServices"][0]["scheduler"] = "rr"
    finish(change("PUT", WEB + "/topology", topology, "?trial=true"))
    until(lambda: settled() and owner() == ["a"])
    call("POST", WEB + "/alerts/test")
    revoked = call("POST", "/api/v1/enrollment-tokens", {"cluster": "rare"})
    call("POST", f"/api/v1/enrollment-tokens/{revoked['token']['id']}/revoke")
    call("POST", WEB + "/alerts/silence", {"minutes": 60, "node": "c", "reason": "kernel update"})
    return agents


def stored_answers(moment):
    """What depends on the database alone, so that it has to be the same after an upgrade."""
    paths = ["/api/v1/users", "/api/v1/tokens", "/api/v1/audit?limit=500", f"{WEB}/status?at={moment}"]
    for name in "web", "lvs-dr-pair", "keepalived-pair", "pacemaker-partition":
        cluster = "/api/v1/clusters/" + name
        paths += [cluster + p for p in ("", "/topology", "/revisions", "/revisions/2/diff", "/operations", "/events?limit=500")]
        paths += [f"{cluster}/revisions/{r['number']}" for r in call("GET", cluster + "/revisions")]
    for name in "rare", *sorted(example.stem for example in (checkout / "examples").glob("*.yaml")):
        paths += [f"/api/v1/clusters/{name}", f"/api/v1/clusters/{name}/topology"]
    return {path: call("GET", path) for path in paths}


def help_of(*command):
    text = run(*cli, *command, "--help", *([] if command else ["--all"]))
    lists = re.sub(r"(?ms)^(Description|Usage|(Additional )?Arguments|Options|Examples):$.*?(\n\n|\Z)", "", text)
    below = re.findall(r"^  ([a-z][\w-]*)", lists, re.M)
    return " ".join(["$", *command]) + "\n" + text + "".join(help_of(*command, word) for word in below)


def record_messages():
    catalog = ElementTree.parse(checkout / "Shared/Contracts/MessageCatalog.resx")
    save("messages.json", {row.get("name"): row.findtext("value") for row in catalog.findall("data")})


def record():
    global admin
    work.chmod(0o755)  # PostgreSQL runs as another user
    out.mkdir()
    run("ip", "link", "set", "lo", "up")
    data = ["--DataDirectory", work / "data"]
    start(*server, *data, "--urls", URL, "--UnixSocket", work / "socket", "--Bootstrap:TokenFile", work / "token")
    until(lambda: "Sign in:" in (work / "log").read_text())
    admin = (work / "token").read_text().strip()
    tokens = add_access()
    add_imports()
    add_examples()
    agents = add_running_cluster()
    moment = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
    save("status.json", call("GET", WEB + "/status"))
    save("metrics.txt", call("GET", "/metrics").replace(str(work), "WORK"))
    save("openapi.json", call("GET", "/swagger/v1/swagger.json"))
    for process in agents.values():
        process.terminate()
        process.wait()
    time.sleep(5)  # the last events and audit.head are written
    save("answers.json", stored_answers(moment))
    save("credentials.json", {"password": PASSWORD, "tokens": tokens})
    for name in "sealing.key", "audit.head":
        shutil.copy(work / "data" / name, out)
    shutil.copy(work / "a/agent.key", out)
    state = {name: json.loads((work / f"a/{name}.json").read_text()) for name in ("identity", "keyring", "revision")}
    del state["identity"]["portal"]  # a temporary path
    save("agent.json", state)
    password = (work / "data/pg/password").read_text().strip()
    run("psql", "-h", work / "data/pg", "-U", "portal", "postgres", "-c",  # the slot names this machine and a temporary file
        "UPDATE api_tokens SET slot = 'portal /var/lib/clusterportal/token' WHERE slot IS NOT NULL",
        env={**os.environ, "PGPASSWORD": password})
    run(*server, "backup", out / "portal.backup", "--ConnectionStrings:Portal",
        f"Host={work}/data/pg;Username=portal;Database=postgres;Password={password}")
    dump = run("pg_dump", "--inserts", "--no-owner", "-h", work / "data/pg", "-U", "portal", "postgres",
               env={**os.environ, "PGPASSWORD": password})
    save("portal.sql", re.sub(r"^\\(un)?restrict .*\n", "", dump, flags=re.M))  # psql's own commands are not SQL
    save("help.txt", help_of())
    save(".gitattributes", "* -text linguist-generated\n")
    record_messages()


assert not run("ip", "link", "show", "up").strip(), "run this under unshare --net"
try:
    record()
finally:
    for process in reversed(processes):
        process.terminate()
        process.wait()
    for host in namespaces:
        for pid in run("ip", "netns", "pids", host).split():
            subprocess.run(["kill", "-KILL", pid])
        run("ip", "netns", "delete", host)
    shutil.rmtree(work)
