using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Membership;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Peers;
using ClusterPortal.Agent.Core.Quorum;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Coordination;

/// <summary>Sums a pause of the network up in one event, when the nodes have had time to return. No decision depends on it.</summary>
internal sealed class PauseLog(
    StepContext step, ClusterConfig cluster, PeerTable peers, Electorate quorum, ViewAgreement views, MemberReports members,
    Latecomers latecomers, FormerOwners formerOwners)
{
    private Pause? _pause;

    public void Update()
    {
        if (!latecomers.HasContact && latecomers.LostAt != Instant.Past)
            _pause ??= Begin();
        if (_pause is not { } pause)
            return;
        FollowViews(pause);
        foreach (var (group, node) in pause.Places)
        {
            if (GroupServices.AnyIn(group) && members.StateOf(node, group.Name) is not (GroupState.Started or GroupState.Starting))
                pause.Disturbed.Add(group.Name);
        }

        if (!latecomers.HasContact || step.Now < latecomers.RecoveredAt)
            return;
        _pause = null;
        if (IsReporter(pause) && WasNetwork(pause))
            Log(pause);
    }

    private Pause Begin()
    {
        var pause = new Pause(views.Accepted.Id.Term, step.Now - cluster.Deadtime);
        foreach (var node in cluster.Nodes)
        {
            pause.Incarnations[node] = members.IncarnationOf(node);
            pause.Places.AddRange(cluster.Topology.Groups.Where(group => RanOn(node, group)).Select(group => (group, node)));
        }

        return pause;
    }

    private bool RanOn(int node, Group group) => group.OnEveryMember
        ? views.Accepted.Members.Contains(node) && !members.ReportOf(node, group.Name).Idle
        : formerOwners.Of(group.Name) == node;

    /// <summary>A node that finds the others in a later view was away alone, or is a latecomer.</summary>
    private void FollowViews(Pause pause)
    {
        if (!quorum.Exclusive)
            return;
        foreach (var other in peers.Up)
        {
            if (peers[other].Last!.Accepted is var theirs && theirs.Id.Term > pause.Term)
                pause.FirstView ??= theirs.Members;
        }

        if (views.Accepted.Id.Term > pause.Term)
            pause.FirstView ??= views.Accepted.Members;
    }

    private bool IsReporter(Pause pause) => cluster.Best(pause.FirstView ?? views.Accepted.Members) == cluster.Self;

    /// <summary>It was neither a hang of this agent, nor a restart or standstill of the others.</summary>
    private bool WasNetwork(Pause pause)
    {
        var survivors = NodeSet.Of(cluster.Self);
        foreach (var other in peers.Up)
            survivors = RanThroughout(other, pause) ? survivors.With(other) : survivors;
        var hasHung = peers.AwakeSince >= latecomers.LostAt && peers.AwakeSince + cluster.Keepalive > latecomers.ReturnedAt;
        return survivors.Count > 1 && quorum.Quorate(survivors) && !hasHung && latecomers.ReturnedAt > latecomers.LostAt;
    }

    /// <summary>The pause is measured from the last answered heartbeat to the next, so it is longer than the standstill.</summary>
    private bool RanThroughout(int other, Pause pause)
    {
        var standstill = peers[other].Last!.Standstill;
        var stoodStill = standstill > TimeSpan.Zero && pause.LastAnsweredAt + standstill + cluster.Deadtime > latecomers.ReturnedAt;
        return pause.Incarnations.GetValueOrDefault(other) == peers[other].Incarnation && !stoodStill;
    }

    private void Log(Pause pause)
    {
        foreach (var (group, node) in pause.Places)
        {
            if (!members.All.Contains(node) || members.StateOf(node, group.Name) != GroupState.Started)
                pause.Disturbed.Add(group.Name);
        }

        // The last answered heartbeat left, on average, half a keepalive before the pause.
        var duration = latecomers.ReturnedAt - pause.LastAnsweredAt - cluster.HalfKeepalive;
        step.Emit(EventKind.NetworkPaused, EventSeverity.Warning,
            ("durationMs", EventField.Ms(duration)), ("groups", string.Join(", ", pause.Disturbed)));
    }

    /// <param name="Term">Of the view before it.</param>
    private sealed record Pause(ulong Term, Instant LastAnsweredAt)
    {
        public List<(Group Group, int Node)> Places { get; } = [];

        public Dictionary<int, ulong> Incarnations { get; } = [];

        /// <summary>The groups that have moved or restarted.</summary>
        public SortedSet<string> Disturbed { get; } = new(StringComparer.Ordinal);

        public NodeSet? FirstView { get; set; }
    }
}
