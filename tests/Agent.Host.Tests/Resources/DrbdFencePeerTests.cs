using ClusterPortal.Agent.Host.Cli;
using ClusterPortal.Agent.Host.Inspection.Readiness;
using ClusterPortal.Agent.Host.Resources.Replication;
using ClusterPortal.Agent.Host.State.Control;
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

    // The fields that drbdsetup 9.22 prints for three nodes with disks and a diskless client.
    private const string Events = """
        exists resource name:data role:Primary suspended:fencing
        exists connection name:data peer-node-id:1 conn-name:b connection:Connected role:Secondary
        exists connection name:data peer-node-id:2 conn-name:c connection:Connecting role:Unknown
        exists connection name:data peer-node-id:3 conn-name:w connection:Connected role:Secondary
        exists device name:data volume:0 minor:0 disk:UpToDate client:no quorum:yes
        exists peer-device name:data peer-node-id:1 conn-name:b volume:0 replication:Established peer-disk:UpToDate peer-client:no
        exists peer-device name:data peer-node-id:2 conn-name:c volume:0 replication:Off peer-disk:DUnknown peer-client:no
        exists peer-device name:data peer-node-id:3 conn-name:w volume:0 replication:Established peer-disk:Diskless peer-client:yes
        exists -
        """;

    [Theory]
    [InlineData("cs:StandAlone ro:Primary/Unknown ds:UpToDate/DUnknown   r-----", "replica-split", null)]
    [InlineData("cs:WFConnection ro:Primary/Unknown ds:UpToDate/DUnknown C s---F-", "replica-frozen", null)]
    [InlineData("cs:WFConnection ro:Secondary/Unknown ds:Consistent/DUnknown C r-----", "replica-degraded", null)]
    [InlineData("cs:WFConnection ro:Secondary/Unknown ds:Outdated/DUnknown C r-----",
        "replica-degraded", "The local disk is not up to date.")]
    [InlineData("cs:SyncSource ro:Primary/Secondary ds:UpToDate/Inconsistent C r-----", "replica-degraded", "The peer is connected again.")]
    [InlineData("cs:Connected ro:Primary/Secondary ds:UpToDate/UpToDate C r-----", null, "The peer is connected again.")]
    public void The_status_of_version_8_gives_the_problem_and_whether_the_handler_waits(string line, string? problem, string? refusal)
    {
        var text = Status.Replace("cs:StandAlone ro:Primary/Unknown ds:UpToDate/DUnknown   r-----", line, StringComparison.Ordinal);
        var drbd = DrbdStatus.FromProc(text, ["0"])!;
        Assert.Equal((problem, refusal), (ReplicaProblems.CodeOf(drbd), DrbdCommand.Refusal(drbd)));
        Assert.False(DrbdStatus.FromProc(text, ["0", "1"])!.State.InSync);
        Assert.Null(DrbdStatus.FromProc(text, ["10"]));
    }

    [Fact]
    public void The_status_of_version_9_names_the_peers_that_are_up_to_date()
    {
        var drbd = DrbdStatus.FromEvents(Events)!;
        Assert.Equal(["b"], drbd.State.UpToDatePeers);
        Assert.Equal(("replica-frozen", null, true), (ReplicaProblems.CodeOf(drbd), DrbdCommand.Refusal(drbd), drbd.State.Primary));
        var repaired = Events.Replace("Off peer-disk:DUnknown", "Established peer-disk:UpToDate", StringComparison.Ordinal);
        Assert.True(DrbdStatus.FromEvents(repaired)!.State.InSync);
        Assert.Null(DrbdStatus.FromEvents("exists -\n"));
    }

    [Theory]
    [InlineData("", "", "8.4.11", "good")]
    [InlineData("", "", "9.2.12", "warn")]
    [InlineData("protocol           C", "protocol           A", "8.4.11", "warn")]
    [InlineData("resource-and-stonith", "resource-only", "8.4.11", "bad")]
    [InlineData("drbd-fence-peer disks", "drbd-fence-peer other", "8.4.11", "bad")]
    [InlineData("fence-peer       \"", "split-brain      \"", "8.4.11", "bad")]
    public void The_preflight_judges_fencing_handler_protocol_and_version(string setting, string instead, string version, string grade)
    {
        const string dump = """
            resource data {
                net {
                    protocol           C;
                }
                disk {
                    fencing          resource-and-stonith;
                }
                handlers {
                    fence-peer       "/usr/sbin/clusterportal-agent drbd-fence-peer disks";
                }
            }
            """;
        var text = setting.Length == 0 ? dump : dump.Replace(setting, instead, StringComparison.Ordinal);
        Assert.Equal(grade, DrbdSetup.Judge("data", "disks", text, version).Grade);
        Assert.Equal(grade == "good" ? "warn" : grade, DrbdSetup.Judge("data", "disks", text, version, selinuxEnforces: true).Grade);
    }

    [Fact]
    public void A_copy_is_alone_once_every_other_member_says_that_it_runs_none()
    {
        var (own, witness) = (Report("a", GroupState.Started, "a", "b", "w"), Report("w", GroupState.Stopped));
        Assert.Null(Doubt(own, witness, Report("b", GroupState.Stopped)));
        Assert.Null(Doubt(own, witness, Report("b", GroupState.Failed)));
        Assert.Null(Doubt(Report("a", GroupState.Started, "a", "w"), witness));
        Assert.Contains("b does not answer", Doubt(own, witness), StringComparison.Ordinal);
        Assert.All(Enum.GetValues<GroupState>().Except([GroupState.Stopped, GroupState.Failed]),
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
