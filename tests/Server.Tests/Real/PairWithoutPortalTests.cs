using System.Net.Http.Json;
using System.Text;
using System.Text.Json.Nodes;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Shared.Contracts;
using Xunit.Abstractions;

namespace ClusterPortal.Server.Tests.Real;

/// <summary>What the steps of docs/guides/pair.md do not show. The cluster's observer fails a test in which two hosts answer.</summary>
[Trait("Suite", "extended")]
public sealed class PairWithoutPortalTests(ITestOutputHelper output)
{
    private const string Init = "init --name real --node a --vip 10.88.0.50/24 --peer b=10.88.1.2";

    private AgentCluster _hosts = null!;

    [RootFact]
    public async Task A_witness_that_could_not_vote_does_not_join()
    {
        await using var cluster = new RealCluster();
        _hosts = cluster.Agents;
        var join = $"join --witness --node c < {StartPair()}";
        var before = Agent(1, "export").Split('\n')[1..];
        using (var host = new NamespaceThread(_hosts.Network.Host(3)))
        using (host.Run(() => new System.Net.Sockets.UdpClient(694)))
            Assert.Contains("another program has the UDP port", Agent(3, join, exitCode: 1));

        // As behind NAT: answers come back, but nothing arrives at the heartbeat port.
        _hosts.Run(3, "nft 'add table ip t; add chain ip t c { type filter hook input priority 0; }; add rule t c udp dport 694 drop'");
        Assert.Contains("the heartbeats of a, b do not arrive", Agent(3, join, exitCode: 1));
        Assert.Equal(before, Agent(1, "export").Split('\n')[1..]);

        _hosts.Run(3, "nft flush ruleset");
        Agent(3, join);
        _hosts.Start(3);
        _hosts.WaitForStatus(3, "3 of 3 votes, 2 needed");
    }

    [RootFact]
    public async Task A_pair_gains_a_witness_and_is_adopted()
    {
        await using var cluster = new RealCluster();
        _hosts = cluster.Agents;
        var secret = StartPair();
        Assert.Contains(" changed: revision 3.", Agent(3, $"join --witness --node c < {secret}"));
        _hosts.Start(3);
        _hosts.WaitForStatus(3, "3 of 3 votes, 2 needed");

        var edit = Agent(2, "export").Replace("  resources:\n", "  conditions: [{ kind: tcp, name: web, port: 81 }]\n  resources:\n");
        await File.WriteAllTextAsync(_hosts.PathOf("edit.yaml"), edit);
        var printed = Agent(2, $"plan -o json -f {_hosts.PathOf("edit.yaml")}");
        var onNode = JsonNode.Parse(printed[..(printed.IndexOf("\n}", StringComparison.Ordinal) + 2)])!; // before its standard error

        await cluster.StartEmptyPortalAsync();
        foreach (var host in _hosts.Network.Hosts)
        {
            using var made = await cluster.Api.PostAsJsonAsync("enrollment-tokens", new { cluster = "real", kind = "adopt" });
            await File.WriteAllTextAsync(_hosts.PathOf("token"), (await made.Content.ReadFromJsonAsync<CreatedEnrollmentToken>())!.Secret);
            Agent(host, $"adopt --portal {cluster.Address.Text} --token-file {_hosts.PathOf("token")}");
            Assert.False(StateDirectory.Open(_hosts.StateOf(host)).Standalone.HasKey);
            Assert.Contains(" manages ", Agent(2, "rollback", exitCode: 1));
        }

        var adopted = await cluster.UntilAsync(s => s.Nodes.All(n => n is { Connected: true, Report: not null }), "all are adopted");
        using var draft = new StringContent(edit, Encoding.UTF8, "application/yaml");
        using var planned = await cluster.Api.PutAsync("clusters/real/topology?dryRun=true", draft);
        var inPortal = (await planned.Content.ReadFromJsonAsync<JsonNode>())!;
        Assert.Contains("VIP 10.88.0.50 stops", $"{inPortal["impacts"]}");
        foreach (var part in (string[])["impacts", "caveats", "problems", "changes", "moves", "consent"])
            Assert.Equal($"{inPortal[part]}", $"{onNode[part]}");
        (await cluster.PutAsync(adopted.Topology with { Description = "adopted" })).Dispose();
        await cluster.UntilAsync(s => s.Nodes.All(n => n.Report!.RevisionNumber == 4), "the portal's revision arrives");
        Assert.Empty(_hosts.Events(1, EventKind.GroupStopping));
        _hosts.WaitForOwner(1);
        Assert.DoesNotContain((await File.ReadAllTextAsync(secret)).Split(':')[1], _hosts.Logs());
    }

    [RootFact]
    public async Task Edits_are_planned_and_never_leave_the_members_apart_in_silence()
    {
        using var hosts = _hosts = new AgentCluster(hosts: 2);
        StartPair();
        var first = Agent(2, "export");

        Assert.Contains("VIP 10.88.0.50 restarts on a", Apply(2, first.Replace("Length: 24", "Length: 32"), "--dry-run"));
        Assert.Matches("(?s)On a, b, .*eht0.*--allow stop.* stops",
            Apply(2, first.Replace("prefixLength: 24", "interface: eht0"), exitCode: 7));
        Assert.Contains("/colour", Apply(2, first + "colour: red", exitCode: 4));
        var results = await Task.WhenAll(hosts.Network.Hosts.Select(host =>
            Task.Run(() => Apply(host, $"{first}description: host {host}", exitCode: null))));
        Assert.Single(results, result => result.Contains(" changed: revision 3.", StringComparison.Ordinal));
        Assert.Equal(Agent(1, "export"), Agent(2, "export"));
        Agent(2, "rollback 2");
        Assert.Equal(first, Agent(1, "export"));

        Agent(2, "standby"); // so that the split gives the VIP no second owner
        hosts.Network.Isolate(2);
        Assert.Contains("--without b", Apply(1, first + "description: left", exitCode: 7));
        Apply(1, first + "description: left", "--without b");
        Apply(2, first + "description: right", "--without a");
        hosts.Network.Rejoin(2);
        hosts.Until(() => hosts.Report(1).RevisionHash == hosts.Report(2).RevisionHash, "the members stay apart");
        Assert.All(hosts.Network.Hosts, host => Assert.Contains(NodeWarning.RevisionReplaced, Agent(host, "status")));
        Assert.Equal(Agent(1, "export"), Agent(2, "export"));
        Apply(1, Agent(1, "export"));
        Assert.DoesNotContain(NodeWarning.RevisionReplaced, Agent(1, "status"));
    }

    [RootFact]
    public void Init_imports_keepalived_and_join_refuses_a_secret_that_no_member_answers()
    {
        using var hosts = _hosts = new AgentCluster(hosts: 2);
        foreach (var peers in (string[])["", "unicast_peer {\n10.88.0.2\n}"])
        {
            File.WriteAllText(hosts.PathOf("keepalived.conf"), "vrrp_instance web {\nstate MASTER\ninterface eth0\nvirtual_router_id 7\n"
                + $"priority 150\n{peers}\nvirtual_ipaddress {{\n10.88.0.50/24\n}}\n}}\n");
            Agent(1, $"init --replace --node a --import {hosts.PathOf("keepalived.conf")} --peer b=10.88.0.2");
            Assert.Matches(@"(?s)name: a\n.*address: 10.88.0.1\n.*name: b\n.*address: 10.88.0.2\n.*10.88.0.50", Agent(1, "export"));
        }

        Assert.Contains("already a of", Agent(1, Init, exitCode: 1));
        Assert.Contains("UDP port 694", Agent(2, $"join < {hosts.StateOf(1)}/standalone/join-secret", exitCode: 1));
        Assert.Null(StateDirectory.Open(hosts.StateOf(2)).ReadIdentity());
    }

    [RootFact]
    [Trait("Suite", "soak")]
    public void A_firewall_on_the_standby_is_in_the_plan_and_a_rollback_returns_the_VIP()
    {
        using var hosts = _hosts = new AgentCluster(hosts: 2);
        RealServedTests.Serve(hosts, "80");
        StartPair();
        Apply(1, With("clientCheck: { port: 80, intervalMs: 1000 }"));
        hosts.Until(() => hosts.Report(2).Observations!.Any(seen => seen is { Test: ClientTest.Check, State: ObservationState.Answered }),
            "the check does not pass");
        Agent(1, "standby --dry-run --allow interruption");
        hosts.Run(2, RealServedTests.Firewall);
        Assert.Contains("moves to b, which fails a test that a passes", Agent(1, "standby --allow interruption", exitCode: null));
        Assert.Matches("(?s)service has returned.*vip has moved back to a",
            Apply(1, With("preferredOnly: true\n  preferences: [{ node: b, score: 100 }]"), exitCode: 1));
        Assert.Contains("does not pass yet", Apply(1, Agent(1, "export").Replace("port: 80", "port: 81")));
        Assert.DoesNotContain("pinned", Agent(1, "status"));

        string With(string fields) => Agent(1, "export").Replace("  resources:\n", $"  {fields}\n  resources:\n");
    }

    /// <returns>A copy of the first join secret.</returns>
    private string StartPair()
    {
        var secret = _hosts.PathOf("secret");
        _hosts.Wrapper = _ => [];
        Assert.Matches("(?s)on eth0.*split-brain.*UDP port 694", Agent(1, Init));
        File.Copy($"{_hosts.StateOf(1)}/standalone/join-secret", secret);
        _hosts.Start(1);
        _hosts.WaitForStatus(1, "b DOWN");
        Assert.Contains("This host is b", Agent(2, $"join < {secret}"));
        _hosts.Start(2);
        _hosts.Until(() => _hosts.TryReport(2)?.Membership.ViewMembers.Count == 2, "b does not join");
        _hosts.WaitForOwner(1);
        Apply(2, Agent(2, "export") + "timing: { deadtimeMs: 8000 }"); // for a busy machine
        return secret;
    }

    private string Apply(int host, string topology, string flags = "", int? exitCode = 0)
    {
        File.WriteAllText(_hosts.PathOf($"{host}.yaml"), topology);
        return Agent(host, $"apply -f {_hosts.PathOf($"{host}.yaml")} {flags}", exitCode);
    }

    private string Agent(int host, string line, int? exitCode = 0)
    {
        var said = _hosts.Command(host, line, exitCode);
        output.WriteLine($"{host}# {line}\n{said}");
        return said;
    }
}
