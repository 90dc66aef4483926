using ClusterPortal.Agent.Host.Cli;
using ClusterPortal.Agent.Host.Control;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Tests.Resources;

/// <summary>When a DRBD copy may write alone. The guest tests run the handler under DRBD itself.</summary>
public sealed class DrbdFencePeerTests
{
    // As DRBD 8.4.11 printed it.
    private const string Status = """
        version: 8.4.11 (api:1/proto:86-101)
        srcversion: 059B1B470318F053F5077D5
         0: cs:StandAlone ro:Primary/Unknown ds:UpToDate/DUnknown   r-----
            ns:0 nr:44570 dw:51660 dr:3305 al:8 bm:0 lo:0 pe:0 ua:0 ap:0 ep:1 wo:f oos:1044
        """;

    [Fact]
    public void Only_an_up_to_date_disk_without_a_peer_waits_for_the_cluster()
    {
        Assert.Null(Refusal(Status, "0"));
        Assert.Contains("does not list", Refusal(Status, "10"), StringComparison.Ordinal);
        Assert.Contains("missed writes", Refusal(Status.Replace("ds:UpToDate", "ds:Consistent", StringComparison.Ordinal), "0"),
            StringComparison.Ordinal);
        Assert.Contains("connected", Refusal(Status.Replace("/Unknown", "/Secondary", StringComparison.Ordinal), "0"),
            StringComparison.Ordinal);

        static string? Refusal(string status, string minors) => DrbdCommand.Refusal(DrbdCommand.Volumes(status, minors));
    }

    [Fact]
    public void A_copy_is_alone_once_every_other_member_says_that_it_runs_none()
    {
        var (own, witness) = (Report("a", GroupState.Started, "a", "b", "w"), Report("w", GroupState.Stopped));
        Assert.Null(Doubt(own, witness, Report("b", GroupState.Stopped)));
        Assert.Null(Doubt(Report("a", GroupState.Started, "a", "w"), witness));
        Assert.Contains("b does not answer", Doubt(own, witness), StringComparison.Ordinal);
        Assert.All(Enum.GetValues<GroupState>().Except([GroupState.Stopped]),
            state => Assert.Contains("b still runs", Doubt(own, witness, Report("b", state)), StringComparison.Ordinal));
    }

    [Fact]
    public void A_minority_a_lost_lease_and_a_wrong_group_prove_nothing()
    {
        var own = Report("a", GroupState.Started, "a", "w");
        Assert.NotNull(Doubt(Report("a", GroupState.Started, "a")));
        Assert.NotNull(Doubt(own with { Membership = own.Membership with { MayRun = false } }, Report("w", GroupState.Stopped)));
        Assert.NotNull(SoleCopy.Doubt("misspelt", own, new PeerReports([Report("w", GroupState.Stopped)], [])));
    }

    private static string? Doubt(NodeReport own, params NodeReport[] peers) => SoleCopy.Doubt("disks", own, new PeerReports(peers, []));

    private static NodeReport Report(string node, GroupState state, params string[] view) => new()
    {
        Node = node,
        Incarnation = "1",
        Sequence = 1,
        At = DateTimeOffset.UnixEpoch,
        AgentVersion = "",
        Groups = [new GroupReport { Group = "disks", State = state }],
        Membership = new MembershipReport { MayRun = true, Quorate = true, Votes = view.Length, VotesTotal = 3, ViewMembers = view },
    };
}
