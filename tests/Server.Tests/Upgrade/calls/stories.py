"""What administrators and their scripts do. A call's text is its key in the recordings, so a changed story must be recorded again."""
from pathlib import Path

from lab import VIP, WORK, run, until

KEEPALIVED = """vrrp_instance web {
    interface eth0
    virtual_router_id 7
    unicast_src_ip 198.51.100.1
    unicast_peer {
        198.51.100.2
    }
    virtual_ipaddress {
        198.51.100.100/24
    }
}
virtual_server 198.51.100.100 80 {
    lb_algo rr
    lb_kind DR
    protocol TCP
    real_server 198.51.100.21 80 {
        weight 1
    }
}
"""
COROSYNC = "totem {\nversion: 2\ntransport: knet\n}\nnodelist {\n" + "".join(
    f"node {{\nname: n{i}\nnodeid: {i}\nring0_addr: 192.0.2.{i}\n}}\n" for i in (1, 2, 3)) + "}\n"
STARTS_ONLY_ON_A = """#!/bin/sh
host=$(ip netns identify)
case $1 in
  start) [ "${host##*-}" = a ] && touch "/run/$host" ;;
  stop) rm -f "/run/$host" ;;
  status) [ -e "/run/$host" ] || exit 3 ;;
esac
"""
ADDRESS = {"kind": "ip", "name": "ip", "address": VIP}


def topology(name, nodes="ab", **group):
    return {
        "name": name, "timing": {"keepaliveMs": 250, "warntimeMs": 2500, "deadtimeMs": 5000, "initdeadMs": 5000},
        "quorum": {"policy": "two-node", "acceptSplitRisk": True} if len(nodes) == 2 else {},
        "nodes": [{"name": node, "roles": ["director"], "addresses": [{"path": "lan", "address": f"192.0.2.{number}"}]}
                  for number, node in enumerate(nodes, 1)],
        "paths": [{"name": "lan", "kind": "unicast", "interface": "eth0"}],
        "groups": [{"name": "vip", "preferences": [{"node": "a", "score": 100}], "resources": [ADDRESS], **group}]}


def join(s):
    s.start("a")
    until(lambda: s.report("a"))
    s.agent("b", "join", text=(s.folder / "a/standalone/join-secret").read_text())
    s.start("b")


def change(s, node, line, **options):
    """Also notes whether the call made a revision."""
    stored = s.folder / node / "revision.json"
    before = stored.read_text()
    s.agent(node, line, **options)
    [*s.outcomes.values()][-1]["changes"] = stored.read_text() != before


def pair(s):
    """A script changes a pair without a portal. Since 0.4.0."""
    s.hosts("ab")
    s.agent("a", "status # before init")
    s.agent("a", f"init --vip {VIP}/24 --node a # no peer")
    run(f"rm -rf {s.folder}/a")  # since 0.7.0, that call creates a cluster
    s.agent("a", f"init --vip {VIP}/24 --peer b=192.0.2.2 --node a")
    s.agent("a", f"init --vip {VIP}/24 --peer b=192.0.2.2 --node a # again")
    s.agent("b", "join # not a secret", text="nonsense")
    join(s)
    s.settle("a")
    s.agent("a", "status", shows=["vip", VIP])
    s.await_field("routes", lambda: s.report("b"))
    s.agent("b", "status --json")
    change(s, "a", "rollback # no earlier revision")
    exported = s.agent("a", "export", shows=["^name: a$", "^groups:"])
    s.write("same.yaml", exported)
    s.write("described.yaml", exported + "description: one\n")
    s.write("invalid.yaml", exported + "colour: red\n")
    s.write("other-vip.yaml", exported.replace(VIP, "192.0.2.101"))
    for arguments in ("same.yaml", "invalid.yaml", "missing.yaml", "other-vip.yaml --dry-run", "other-vip.yaml --dry-run --allow none",
                      "other-vip.yaml", "other-vip.yaml --allow none", "other-vip.yaml --allow interruption",
                      "described.yaml --allow everything", "described.yaml --dry-run", "described.yaml --allow none"):
        change(s, "a", "apply -f " + arguments)
    s.settle("a")
    change(s, "b", "apply -f - # an older export", text=exported + "description: two\n")
    s.settle("a")
    s.agent("b", "export --revision 1", shows=["^description"])
    for arguments in "--dry-run", "999", "1 --allow none":
        change(s, "a", "rollback " + arguments)
    change(s, "a", "apply -f other-vip.yaml --allow stop")
    until(lambda: any("192.0.2.101" in run(f"ip -n pair-{node} address") for node in "ab"))
    until(lambda: s.agree([s.report(node) for node in "ab"], "a"))
    change(s, "a", "rollback # stops the other VIP")
    change(s, "a", "rollback --allow stop")
    s.settle("a")
    s.stop("b")
    s.settle("a")
    s.agent("a", "status # b is away")
    s.agent("b", "status # its agent is stopped")
    change(s, "a", "apply -f described.yaml # b is away")
    change(s, "a", "apply -f described.yaml --without b")
    change(s, "a", "rollback --without b")


def pair_moves(s):
    """A script moves the VIP of a pair without a portal. Since 0.4.0."""
    s.hosts("ab")
    s.write("pair.json", topology("pair"))
    s.agent("a", "init -f pair.json")
    join(s)
    s.settle("a")
    for node, line, owner in (
            ("a", "move vip b", "b"), ("a", "move vip a --no-wait", "a"), ("a", "move vip", "a"), ("a", "move nothing b", "a"),
            ("a", "move vip nobody", "a"), ("a", "online # it is online", "a"), ("a", "cleanup vip", "a"), ("a", "standby", "b"),
            ("a", "standby # again", "b"), ("b", "standby # the second node", ""), ("b", "status # nothing runs", ""),
            ("b", "online", "b"), ("b", "standby --no-wait # the second node", ""), ("a", "online", "a"),
            ("a", "move vip b # in standby", "a")):
        s.agent(node, line)
        s.settle(owner)


def pair_on_terminal(s):
    """A script that runs on a terminal must meet no new question. Since 0.4.0."""
    s.hosts("ab")
    s.write("pair.json", topology("pair"))
    s.write("described.json", {**topology("pair"), "description": "one"})
    s.write("stopped.json", topology("pair", disabled=True))
    s.write("on-b.json", topology("pair", preferences=[{"node": "b", "score": 100}], preferredOnly=True))
    s.agent("a", "init -f pair.json", terminal=True)
    s.agent("b", "join", terminal=True)
    join(s)
    s.settle("a")
    for line, owner in ("apply -f described.json", "a"), ("apply -f stopped.json", "a"), ("apply -f on-b.json", "b"), ("rollback", "b"):
        change(s, "a", line, terminal=True)
        s.settle(owner)
    for node, line, owner in (("a", "status", "b"), ("a", "move vip a", "a"), ("a", "standby", "b"),
                              ("b", "standby # the second node", ""), ("a", "online", "a")):
        s.agent(node, line, terminal=True)
        s.settle(owner)


def pair_restores(s):
    """A script restores its own backup, and adds the test of a page that it deploys next. Since 0.4.0."""
    s.hosts("ab")
    s.write("pair.json", topology("pair"))
    s.write("described.json", {**topology("pair"), "description": "one"})
    s.agent("a", "init -f pair.json")
    join(s)
    s.settle("a")
    until(lambda: s.answers("a"))
    before = s.agent("a", "export")
    s.write("before.yaml", before)
    s.write("edited.yaml", before + "description: two\n")
    for line in "apply -f described.json", "apply -f edited.yaml --allow none", "apply -f before.yaml --allow none", "rollback 1":
        change(s, "a", line)
        s.settle("a")
    s.call("export | cmp - before.yaml", ["cmp", "-", "before.yaml"], text=s.agent("b", "export"))
    s.write("revived.yaml", s.agent("a", "export --revision 2").replace("description: one", "description: three"))
    change(s, "a", "apply -f revived.yaml --allow none")
    s.settle("a")
    until(lambda: any(seen["state"] == "answered" for seen in (s.report("b") or {}).get("observations", [])))
    s.write("tested.json", topology("pair", clientCheck={"type": "negotiate", "service": "http", "port": 80, "request": "/next"}))
    change(s, "a", "apply -f tested.json")


def workstation(s):
    s.write("keepalived.conf", KEEPALIVED)
    s.write("corosync.conf", COROSYNC)
    s.write("cluster.crm", "primitive db ocf:site:store\nms db-clone db\n")
    s.agent(None, "check-config keepalived.conf")
    s.agent(None, "check-config corosync.conf cluster.crm # a promotable clone with the site's own agent")
    s.agent(None, "routing-config frr --as 65001 --peer-as 65000 --peer 192.0.2.254 --router-id 192.0.2.1",
            shows=["^no ip forwarding", "^router bgp 65001"])


def stored(s):
    """A cluster without agents."""
    plain = topology(s.name)
    s.rest("POST /clusters", plain)
    s.rest("POST /clusters # again", plain)
    s.rest("POST /clusters # invalid", {"name": "empty"})
    loopback = {"name": "local", "kind": "broadcast", "interface": "lo", "port": 695}
    s.rest("POST /clusters # a path on lo beside another", {**plain, "name": "loopback", "paths": [*plain["paths"], loopback]})
    for path in "", "/status", "/topology", "/nodes/a", "/nodes/z", "/revisions", "/events", "/readiness", "/export/keepalived":
        s.rest("GET ~" + path)
    s.rest("GET /clusters # a wrong token", headers={"Authorization": "Bearer wrong"})
    described, current = {**plain, "description": "one"}, {"If-Match": s.send("GET ~/topology")[2]}
    s.rest("PUT ~/topology # without If-Match", described)
    s.rest("PUT ~/topology?dryRun=true", described, current)
    s.rest("PUT ~/topology", described, current)
    s.rest("PUT ~/topology # outdated", plain, current)
    s.write("plain.json", plain)
    s.write("similar.json", {**plain, "name": "similar"})
    s.write("keepalived.conf", KEEPALIVED)
    for line in "validate -f plain.json", "plan -f plain.json --check", "apply -f plain.json", "status --check", "status nothing":
        s.cli(line)
    s.cli("apply -f similar.json -c similar", terminal=True)
    s.cli("import keepalived.conf --name imported --accept-split-risk")
    s.cli("export imported # 0.3.0 cannot validate a file with clientCheck", shows=["clientCheck:", "^virtualServices:"])


def enrol(s, document):
    nodes = [node["name"] for node in document["nodes"]]
    s.hosts(nodes)
    s.rest("POST /clusters", document)
    for node in nodes:
        token = s.send("POST /enrollment-tokens", {"cluster": s.name, "node": node})[1]["secret"]
        s.agent(node, f"enroll --portal unix:{WORK}/socket --token-file - --node {node}", text=token)
    for node in nodes:
        s.start(node)
        until(lambda: (s.report("a") or {}).get("groups"))  # or b and c might start the VIP without it
    shown(s, "a")


def shown(s, owner):
    def is_current():
        status = s.send("GET ~/status")[1]
        reports = [node.get("report") for node in status["nodes"]]
        return s.agree(reports, owner) and reports[0]["revisionNumber"] == status["cluster"]["revision"]
    s.settle(owner)
    until(is_current)


def running(s):
    """The CLI and the API on a pair of directors."""
    servers = [{"name": f"web{number}", "address": f"192.0.2.{number}"} for number in (21, 22)]
    service = {"name": "http", "group": "vip", "address": VIP, "port": 80, "check": {"type": "on"}, "realServers": servers}
    enrol(s, {**topology(s.name, resources=[ADDRESS, {"kind": "director", "name": "table"}]), "virtualServices": [service]})
    s.rest("POST ~/preview?dryRun=true", {"nodesLost": ["a"]})
    s.rest("POST ~/actions/plan?dryRun=true", {"kind": "standby", "node": "a"})
    s.rest("POST ~/actions/standby # an unknown node", {"node": "z"})
    until(lambda: s.answers("a"))
    s.agent("a", "status")
    s.send("GET ~/readiness")  # on a busy machine, the check in the background may be minutes away
    s.await_field("readiness", lambda: s.send("GET ~/status")[1])
    for line, owner in (
            ("status -o json", "a"), ("edit --remove /virtualServices/http/realServers/web22 --allow none", "a"), ("rollback 1", "a"),
            ("stop vip --allow interruption", "a"), ("standby a --allow none", "a"), ("standby a", "b"),
            ("standby b --allow interruption # the second node", "b"), ("online a", "b")):
        s.cli(line)
        shown(s, owner)
    s.cli("move vip a", terminal=True)
    shown(s, "a")
    document = s.send("GET ~/topology")[1]
    document["groups"][0]["preferredOnly"] = True
    s.write("only-a.json", document)
    s.cli("apply -f only-a.json # loses the failover", terminal=True)
    shown(s, "a")
    s.cli("edit --set /groups/vip/disabled=true", terminal=True)
    shown(s, "")


def cancel(s):
    """The long deadtime keeps the rollout open."""
    before = topology(s.name, "a")
    enrol(s, before)
    other = {"name": "other", "resources": [{"kind": "ip", "name": "other", "address": "192.0.2.101"}]}
    after = {**before, "groups": [*before["groups"], other], "timing": {**before["timing"], "deadtimeMs": 30000, "initdeadMs": 30000}}
    rollout = s.rest("PUT ~/topology?trial=true", after, {"If-Match": s.send("GET ~/topology")[2]})
    until(lambda: [group["state"] for group in s.send("GET ~/status")[1]["nodes"][0]["report"]["groups"]] == ["started"] * 2)
    s.cli("cancel OPERATION --no-wait # stops the new group", operation=rollout["id"], terminal=True)


def ping(s):
    """The nodes begin to drop ping. 0.3.0 has no observations to wait for."""
    def echo_is(state):
        reports = [node["report"] for node in s.send("GET ~/status")[1]["nodes"]]
        return "observations" not in reports[0] or any(
            (seen["test"], seen["state"]) == ("echo", state) for report in reports for seen in report["observations"])

    def drop_on(nodes):
        for node in nodes:
            run(f"ip netns exec ping-{node} sh -c 'echo 1 >/proc/sys/net/ipv4/icmp_echo_ignore_all'")

    enrol(s, topology(s.name, "abc"))
    until(lambda: echo_is("answered") and s.send("GET ~/status")[1]["verdict"]["grade"] == "good")
    s.cli("status --check")
    drop_on("b")
    s.cli("move vip b --timeout 40 # b drops ping")
    drop_on("ac")
    shown(s, "b")
    until(lambda: echo_is("failed") and not (echo_is("pending") and "observations" in s.report("a")))
    s.cli("status --check # all drop ping")


def failing(s):
    """No successor can start the group."""
    Path("/etc/init.d/only-a").write_text(STARTS_ONLY_ON_A)
    Path("/etc/init.d/only-a").chmod(0o755)
    enrol(s, topology(s.name, "abc", resources=[ADDRESS, {"kind": "lsb", "name": "job", "script": "only-a"}], takeover="timeout"))
    until(lambda: s.answers("a"))
    s.agent("a", "standby")


STORIES = {story.__name__: story for story in (
    pair, pair_moves, pair_on_terminal, pair_restores, workstation, stored, running, cancel, ping, failing)}
