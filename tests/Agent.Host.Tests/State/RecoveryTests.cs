namespace ClusterPortal.Agent.Host.Tests.State;

/// <summary><c>recover</c> with real agents. The cluster's observer fails a test in which two hosts answer.</summary>
[Trait("Suite", "extended")]
[Trait("Proves", "safety")]
public sealed class RecoveryTests : IDisposable
{
    private readonly AttributeCluster _cluster = new();

    public RecoveryTests()
    {
        _cluster.PowerOn(1, 2, 3);
        _cluster.Write("before", 1, 2, 3);
    }

    public void Dispose() => _cluster.Dispose();

    [RootFact]
    public void The_last_node_serves_with_its_records_and_the_lost_ones_join_again()
    {
        Assert.Contains("which is enough", RefusalAfterSilence());
        _cluster.PowerOff(1, 3);
        _cluster.WaitForStatus(2, "WITHOUT quorum");
        Assert.Contains("split-brain): a, c.", RefusalAfterSilence());

        Assert.Contains("every group runs", _cluster.Command(2, "recover --yes"));
        _cluster.WaitForOwner(2);
        Assert.Equal("before", _cluster.Read(2));
        _cluster.Write("after", 2);

        _cluster.Command(1, "forget-state");
        _cluster.PowerOn(1);
        _cluster.WaitForStatus(2, "2 of 3 votes, 2 needed");
        _cluster.PowerOn(3); // unprepared
        _cluster.WaitForMembers(1, 2, 3);
        Assert.All(_cluster.Network.Hosts, host => Assert.Equal("after", _cluster.Read(host)));
    }

    [RootFact]
    public void A_node_that_is_only_cut_off_is_refused()
    {
        _cluster.WaitForOwner(1);
        _cluster.Run(2, "nft 'add table ip t; add chain ip t out { type filter hook output priority 0; }; "
            + "add rule t out udp dport 694 drop; add chain ip t in { type filter hook input priority 0; }'");
        _cluster.WaitForStatus(2, "WITHOUT quorum");
        _cluster.Until(() => Refusal("--yes").Contains("has received its heartbeats"), "b does not say that it hears the others");

        _cluster.Run(2, "nft add rule t in udp dport 694 drop");
        Assert.Contains($"answers for {AgentCluster.Vip}", RefusalAfterSilence("--yes"));
    }

    private string Refusal(string options) => _cluster.Command(2, $"recover {options} </dev/null", exitCode: 1);

    private string RefusalAfterSilence(string options = "")
    {
        var refusal = "";
        _cluster.Until(() => !(refusal = Refusal(options)).Contains("10 s"), "the silence does not last");
        return refusal;
    }
}
