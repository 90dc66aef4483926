using ClusterPortal.Agent.Host.State;

namespace ClusterPortal.Agent.Host.Tests.State;

/// <summary>"Restore a node" in docs/guides/backup.md. Only a and b have the last write, and b goes back to a snapshot.</summary>
[Trait("Proves", "safety")]
public sealed class RestoredNodeTests
{
    [RootFact]
    [Trait("Suite", "soak")]
    public void A_snapshot_that_a_member_knows_to_be_old_rolls_nothing_back()
    {
        using var cluster = new AttributeCluster();
        var restore = StartAndTakeSnapshot(cluster);
        cluster.Write("second", 1, 2, 3);
        cluster.Until(() => StateDirectory.Open(cluster.StateOf(3)).ReadCore() is { Attributes: { } own, PeerRecords: { } known }
            && known.Any(peer => (peer.Node, peer.Term, peer.Number) == ("b", own.Term, own.Number)), "c does not note what b has stored");
        WriteWithoutC(cluster);

        restore();

        AssertWaitsForA(cluster);
    }

    [RootFact]
    public void After_forget_state_no_snapshot_rolls_anything_back()
    {
        using var cluster = new AttributeCluster();
        var restore = StartAndTakeSnapshot(cluster);
        WriteWithoutC(cluster);

        restore();
        cluster.PowerOn(2);
        cluster.WaitForStarts(2, 2);
        Assert.Contains("systemctl stop", cluster.Command(2, "forget-state", exitCode: 1));
        cluster.Kill(2);
        cluster.Command(2, "forget-state");

        AssertWaitsForA(cluster);
    }

    private static Action StartAndTakeSnapshot(AttributeCluster cluster)
    {
        cluster.PowerOn(1, 2, 3);
        cluster.Write("first", 1, 2, 3);
        return cluster.Snapshot(2);
    }

    private static void WriteWithoutC(AttributeCluster cluster)
    {
        cluster.PowerOff(3);
        cluster.Write("last", 1, 2);
        cluster.PowerOff(1, 2);
    }

    private static void AssertWaitsForA(AttributeCluster cluster)
    {
        cluster.PowerOn(2, 3);
        cluster.WaitForMembers(2, 3);
        cluster.Read(2, exitCode: 1);
        cluster.Read(3, exitCode: 1);
        cluster.PowerOn(1);
        cluster.WaitForMembers(1, 2, 3);
        Assert.Equal("last", cluster.Read(2));
    }
}
