using System.Security.Cryptography;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Agent.Host.State.Events;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterPortal.Agent.Host.Tests.Namespaces;

/// <summary>The cluster's disposal fails if two hosts ever answered for the VIP.</summary>
[Trait("Suite", "extended")]
public sealed class PairTests
{
    private static readonly ClusterTopology Pair = new()
    {
        Name = "lab",
        Timing = new Timing { KeepaliveMs = 500, WarntimeMs = 1_000, DeadtimeMs = 3_000, InitdeadMs = 10_000 },
        Quorum = new Quorum { Policy = QuorumPolicy.TwoNode, AcceptSplitRisk = true },
        Failback = new Failback { Mode = FailbackMode.On },
        Nodes = [AgentCluster.NodeOf(1), AgentCluster.NodeOf(2)],
        Paths = [new HeartbeatPath { Name = "direct", Kind = PathKind.Unicast }],
        Groups = [new Group { Name = "web", Resources = [new IpResource { Name = "vip", Address = AgentCluster.Vip.ToString() }] }],
    };

    [RootFact]
    public void A_standby_whose_cables_return_listens_before_it_starts_any_group()
    {
        var uplink = new IpResource { Name = "uplink", Address = "10.88.0.51", Interface = "eth0", TrackCarrier = false };
        var web = Pair.Groups[0] with { Constraints = [new GroupConstraint(ConstraintKind.After, "other") { Optional = true }] };
        using var cluster = new AgentCluster(hosts: 2);
        cluster.StartAll(Pair with { Groups = [new Group { Name = "other", Resources = [uplink] }, web] });
        cluster.WaitForOwner(1);
        cluster.WaitForStatus(2, "partition   a b (");
        var starts = cluster.Events(2, EventKind.GroupStarting).Count;

        cluster.Network.Unplug(2, network: 0);
        cluster.Network.Unplug(2, network: 1);
        cluster.Until(() => HasStarted() || Waits(plan => plan.WaitRemainingMs is null), "b does not wait for its links");
        cluster.Network.Isolate(2); // a switch port that does not forward yet
        cluster.Network.Plug(2, network: 0);
        cluster.Network.Plug(2, network: 1);
        cluster.Until(() => HasStarted() || Waits(plan => plan.WaitRemainingMs is not null), "b does not listen");
        cluster.Network.Rejoin(2);
        cluster.WaitForStatus(2, "partition   a b (");
        Assert.False(HasStarted(), cluster.Logs());

        cluster.Kill(1);
        cluster.WaitForOwner(2);

        bool HasStarted() => cluster.Events(2, EventKind.GroupStarting).Count > starts;

        bool Waits(Func<PlacementReport, bool> so) =>
            cluster.Report(2).Placement.Any(plan => plan is { Group: "other", WaitingFor: WaitReasons.Link } && so(plan));
    }

    [RootFact]
    public void A_removed_node_learns_it_from_its_former_peer_after_a_rotation_and_remembers_it()
    {
        using var cluster = new AgentCluster(hosts: 2);
        cluster.StartAll(Pair);
        cluster.WaitForOwner(1);
        cluster.WaitForStatus(2, "partition   a b (");
        cluster.Kill(1);
        cluster.WaitForOwner(2);

        cluster.Kill(2);
        cluster.WaitForOwner(0);
        cluster.Store(2, Pair with { Nodes = [AgentCluster.NodeOf(2), AgentCluster.NodeOf(3) with { Roles = [NodeRole.Director] }] });
        var keys = RotateKeys(cluster.StateOf(2));
        cluster.Start(2);
        cluster.Until(() => Votes()?.ContainsKey("a") == false && cluster.Owner == 2, "b still counts the vote of a");
        cluster.Kill(2);
        cluster.Start(2);
        cluster.WaitForStarts(2, 3);

        var starts = cluster.Events(1, EventKind.GroupStarting).Count;
        cluster.Start(1);
        cluster.WaitForStatus(1, "dismissed revision 2 no longer names this node, according to b");
        cluster.WaitForStatus(2, "former-node a");
        cluster.Until(() => StateDirectory.Open(cluster.StateOf(1)).ReadCore()?.Dismissal is not null, "a does not store its removal");

        cluster.Kill(1);
        cluster.Network.Deafen(1, other: 2);
        cluster.Start(1);
        cluster.WaitForStarts(1, 3);
        cluster.Until(() => cluster.TryReport(1)?.UptimeMs > Pair.Timing.InitdeadMs + 1_000, "initdead does not pass");
        Assert.Equal(starts, cluster.Events(1, EventKind.GroupStarting).Count);
        cluster.WaitForOwner(2);

        cluster.Kill(1);
        cluster.Kill(2);
        cluster.WaitForOwner(0);
        cluster.Network.HearAgain(1);
        cluster.Store(1, Pair with { Description = "a is back" });
        StateDirectory.Open(cluster.StateOf(1)).WriteKeyRing(keys);
        StateDirectory.Open(cluster.StateOf(2)).WriteRevision(cluster.Revision!);
        cluster.Start(2);
        cluster.Start(1);
        cluster.WaitForOwner(1);

        IReadOnlyDictionary<string, int>? Votes() => StateDirectory.Open(cluster.StateOf(2)).ReadCore()?.Votes?.Agreed.Votes;
    }

    /// <summary>As the agent stores the last step of a rotation.</summary>
    private static KeyRing RotateKeys(string directory)
    {
        var (state, time) = (StateDirectory.Open(directory), TimeProvider.System);
        using var events = new EventLog(() => EventSpool.Open(state.EventsFolder), new HybridClock(time), time, NullLogger.Instance);
        var key = new HeartbeatKey(2, Convert.ToBase64String(RandomNumberGenerator.GetBytes(32)));
        var keys = new KeyRing { SendWith = 2, Generation = 3, Keys = [key] };
        Assert.True(new AgentMemory(state, state.ReadIdentity()!, events).Accept(keys));
        return keys;
    }
}
