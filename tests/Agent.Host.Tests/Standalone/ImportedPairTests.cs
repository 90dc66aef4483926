using ClusterPortal.Agent.Host.Tests.CutOver;
using Xunit.Abstractions;

namespace ClusterPortal.Agent.Host.Tests.Standalone;

/// <summary>init --import beside real keepalived, without a portal.</summary>
[Trait("Suite", "soak")]
public sealed class ImportedPairTests(ITestOutputHelper output) : IDisposable
{
    private readonly KeepalivedPair _pair = new();

    [RootFact]
    public async Task The_agents_observe_take_over_without_losing_a_packet_and_hand_back()
    {
        _pair.StartKeepalived();
        using var traffic = new ClientTraffic(_pair.Network, KeepalivedPair.Client);
        Init(1);
        Assert.Contains("no answer from b", Agent(1, "take-over", exitCode: 1));
        Join(2);
        await File.WriteAllTextAsync(_pair.PathOf("edit.yaml"), Agent(2, "export") + "description: edited");
        Assert.Contains(" changed: revision 2.", Agent(2, $"apply -f {_pair.PathOf("edit.yaml")}"));
        Assert.Contains("web runs on a", Agent(2, "take-over --dry-run"));
        Assert.Equal(4, _pair.Keepaliveds(1).Length + _pair.Keepaliveds(2).Length);
        Assert.Empty(_pair.Run(1, "nft list ruleset") + _pair.Run(2, "nft list ruleset"));

        var both = await Task.WhenAll(_pair.Network.Hosts.Select(host => Task.Run(() => Agent(host, "take-over", exitCode: null))));
        Assert.All(both, said => Assert.Matches("The agents are in charge|Nothing was changed. a says: another", said));
        traffic.AssertNothingLost();
        AssertTakenOver();

        Agent(2, "hand-back");
        Assert.All(_pair.Network.Hosts, host => Assert.NotEmpty(_pair.Keepaliveds(host)));
        traffic.AssertConnected();
        Assert.Empty(_pair.Journal);
    }

    [RootFact]
    public void An_interrupted_take_over_is_completed_also_with_the_file_of_the_backup()
    {
        _pair.StartKeepalived();
        using var traffic = new ClientTraffic(_pair.Network, KeepalivedPair.Client);
        Init(2);
        Join(1);
        Agent(1, "cut-over prepare");
        Agent(2, "cut-over prepare");
        Agent(2, "cut-over retire");

        Agent(1, "take-over");
        _pair.Until(() => !_pair.Report(2).Membership.Standby, "b stays in standby");
        AssertTakenOver();
        traffic.AssertNothingLost();
        Assert.Matches("(?s)moves from a to b.*standby a: done", Agent(1, "standby"));
    }

    [RootFact]
    public void A_node_whose_keepalived_is_stopped_takes_nothing_before_the_take_over()
    {
        _pair.StartKeepalived();
        _pair.Run(2, $"kill $(cat {_pair.PathOf("keepalived2.conf.pid")})");
        _pair.Until(() => _pair.Keepaliveds(2) is [], "keepalived does not stop");
        using var traffic = new ClientTraffic(_pair.Network, KeepalivedPair.Client);
        Init(1);
        Assert.Contains("in standby", Join(2));
        _pair.Until(() => _pair.TryReport(2) is { Membership: { Quorate: true, Standby: true } }, "b does not form a cluster");

        Agent(1, "take-over");
        AssertTakenOver();
        traffic.AssertNothingLost();
    }

    [RootFact]
    public void A_backup_that_has_the_VIP_ranks_above_its_unknown_peer()
    {
        _pair.StartKeepalived();
        Agent(1, $"init --node a --import {_pair.PathOf("keepalived2.conf")} --peer b=10.88.0.2");
        Assert.Matches(@"node: b\s+score: 99\n", Agent(1, "export"));
    }

    [RootFact]
    public void With_a_weighted_check_the_peers_priority_is_not_guessed()
    {
        File.WriteAllText(_pair.PathOf("keepalived.conf"), "vrrp_instance web {\nstate MASTER\ninterface eth0\nvirtual_router_id 7\n"
            + "priority 101\nvirtual_ipaddress {\n10.88.0.50/24\n}\ntrack_interface {\neth1 weight 2\n}\n}\n");
        var init = $"init --node a --import {_pair.PathOf("keepalived.conf")} --peer b=10.88.0.2";
        Assert.Contains("--answer priority.b.web=NUMBER", Agent(1, init, exitCode: 2));
        Assert.DoesNotContain("too small", Agent(1, init + " --answer priority.b.web=100"));
    }

    [RootFact]
    public void An_answer_may_name_this_host()
    {
        File.WriteAllText(_pair.PathOf("keepalived.conf"), "vrrp_instance web {\ninterface eth0\nvirtual_router_id 7\n"
            + "virtual_ipaddress {\n10.88.0.50/24\n}\n}\n"
            + "virtual_server 10.88.0.50 3306 {\nprotocol TCP\nlb_kind DR\nreal_server 10.88.0.1 3306 {\nTCP_CHECK {\n}\n}\n}\n");
        Agent(1, $"init --node a --import {_pair.PathOf("keepalived.conf")} --peer b=10.88.0.2 --answer servers.tcp-10.88.0.50-3306=a");
        Assert.Contains("realServers:", Agent(1, "export"));
    }

    public void Dispose() => _pair.Dispose();

    private void AssertTakenOver()
    {
        Assert.Empty(_pair.Keepaliveds(1).Concat(_pair.Keepaliveds(2)));
        Assert.Contains("set, gate open", Agent(1, "status --details"));
        Assert.False(_pair.HasVip(2));
    }

    private void Init(int host)
    {
        Assert.Contains("only observes keepalived", Agent(host, $"init --node {AgentCluster.NameOf(host)} "
            + $"--import {_pair.PathOf($"keepalived{host}.conf")} --peer {AgentCluster.NameOf(3 - host)}=10.88.0.{3 - host}"));
        _pair.Start(host);
        _pair.WaitForStatus(host, "observing");
    }

    private string Join(int host)
    {
        var said = Agent(host, $"join < {_pair.StateOf(3 - host)}/standalone/join-secret");
        _pair.Start(host);
        _pair.Until(() => File.ReadAllText(_pair.LogOf(host)).Contains("lan is open", StringComparison.Ordinal), "no path opens");
        return said;
    }

    private string Agent(int host, string line, int? exitCode = 0)
    {
        var said = _pair.Command(host, line, exitCode);
        output.WriteLine($"{host}# {line}\n{said}");
        return said;
    }
}
