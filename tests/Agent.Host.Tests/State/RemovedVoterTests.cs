using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Tests.State;

/// <summary>Attributes across a change of voters, with both remedies of <c>records-unconfirmed</c>.</summary>
[Trait("Suite", "soak")]
[Trait("Proves", "safety")]
public sealed class RemovedVoterTests : IDisposable
{
    private readonly AttributeCluster _cluster = new();

    public void Dispose() => _cluster.Dispose();

    [RootFact]
    public void The_removal_of_the_last_node_with_a_write_waits_until_it_has_passed_that_on()
    {
        RemoveTheLastThatRemembers(reboots: 0);
        _cluster.Until(() => _cluster.Report(2) is var b
            && (b.Membership.VotesTotal == 2 || b.Warnings.Contains($"{NodeWarning.RecordsUnconfirmed} a")),
            "the removal neither happens nor says why");
        Assert.Equal(3, _cluster.Report(2).Membership.VotesTotal);
        _cluster.Until(() => _cluster.Command(3, "status").Contains("critical: A change of the voters waits for a,"), "c does not say so");

        _cluster.Command(2, "rollback --allow stop");
        _cluster.PowerOn(1);
        _cluster.WaitForMembers(1, 2, 3);
        _cluster.Until(() => _cluster.Report(1).RevisionNumber == _cluster.Report(2).RevisionNumber, "a lacks the revision");
        _cluster.ApplyNodes(2, 3);

        WaitForVoters(2, 3);
        Assert.Equal("old", _cluster.Read(3));
        Assert.DoesNotContain("critical", _cluster.Command(3, "status"));
    }

    [RootFact]
    public void A_write_that_was_given_up_does_not_return_with_its_node()
    {
        RemoveTheLastThatRemembers(reboots: 1);
        _cluster.PowerOff(2, 3);
        _cluster.Command(2, "forget-state");
        _cluster.Command(3, "forget-state");
        _cluster.PowerOn(2, 3);
        WaitForVoters(2, 3);
        _cluster.Write("new", 2, 3);

        _cluster.ApplyNodes(1, 2, 3);
        _cluster.Command(1, $"join --replace < {_cluster.StateOf(2)}/standalone/join-secret");
        _cluster.PowerOn(1);

        WaitForVoters(1, 2, 3);
        Assert.All(_cluster.Network.Hosts, host => Assert.Equal("new", _cluster.Read(host)));
    }

    [RootFact]
    public void Attributes_stay_writable_when_a_released_coordinator_changes_the_voters()
    {
        var (released, usual) = (Environment.GetEnvironmentVariable("CLUSTERPORTAL_PREVIOUS_AGENT"), _cluster.Wrapper);
        Assert.True(released is not null, "Run this with ./portal test NAME.");
        _cluster.Wrapper = host =>
            host == 1 ? [.. usual(host), "sh", "-c", $"shift {AgentProgram.Command.Count}; exec {released} \"$@\"", "sh"] : usual(host);
        _cluster.PowerOn(1, 2, 3);
        _cluster.Write("first", 1, 2, 3);

        _cluster.ApplyNodes(1, 2);
        WaitForVoters(1, 2);
        Assert.Equal(("a", "first"), (_cluster.Report(2).Membership.Coordinator, _cluster.Read(2)));
        _cluster.Write("second", 1, 2);

        _cluster.PowerOff(3);
        _cluster.ApplyNodes(1, 2, 3);
        _cluster.Command(3, $"join --replace < {_cluster.StateOf(2)}/standalone/join-secret");
        _cluster.PowerOn(3);
        WaitForVoters(1, 2, 3);
        _cluster.Write("third", 1, 2, 3);
        _cluster.PowerOff(1);
        _cluster.WaitForMembers(2, 3);
        Assert.Equal("third", _cluster.Read(3));
    }

    private void RemoveTheLastThatRemembers(int reboots)
    {
        _cluster.PowerOn(1, 2, 3);
        _cluster.Write("first", 1, 2, 3);
        _cluster.PowerOff(3);
        for (var i = 0; i < reboots; i++) // a reboot raises the term far beyond those of nodes that start without state
        {
            _cluster.WaitForMembers(1, 2);
            _cluster.PowerOff(2);
            _cluster.PowerOn(2);
        }

        _cluster.Write("old", 1, 2);
        _cluster.PowerOff(1, 2);
        _cluster.Reinstall(2);
        _cluster.PowerOn(2, 3);
        _cluster.WaitForMembers(2, 3);
        _cluster.Read(2, exitCode: 1);
        _cluster.ApplyNodes(2, 3);
    }

    private void WaitForVoters(params int[] hosts)
    {
        Array.ForEach(hosts, host => _cluster.WaitForStatus(host, $"{hosts.Length} of {hosts.Length} votes"));
        _cluster.WaitForMembers(hosts);
    }
}
