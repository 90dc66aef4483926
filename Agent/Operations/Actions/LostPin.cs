using ClusterPortal.Shared.Status;

namespace ClusterPortal.Agent.Operations.Actions;

/// <summary>
/// Notices that the pin of a waiting move is gone, so that the group will never arrive. The agents drop a pin as soon as its node is
/// missing from one view of the membership, however briefly.
/// </summary>
internal sealed class LostPin(string group, string target)
{
    /// <summary>A new pin has to reach the coordinator, and a coordinator that is just taking office does not report it yet.</summary>
    internal static readonly TimeSpan Grace = TimeSpan.FromSeconds(15);

    private bool _wasSeen;
    private DateTimeOffset? _missingSince;

    public bool IsLost(ClusterView view)
    {
        var seen = view.Group(group);
        _wasSeen |= seen?.PinnedTo == target;
        if (!IsMissing(seen))
        {
            _missingSince = null;
            return false;
        }

        _missingSince ??= view.Status.At;
        var deadtime = TimeSpan.FromMilliseconds(view.Status.Topology.Timing.DeadtimeMs);
        return view.Status.At - _missingSince >= Grace + deadtime;
    }

    private bool IsMissing(GroupView? seen)
    {
        if (seen is not { PinnedTo: null, Plan: { } plan } || plan.Target == target)
            return false;
        // A pin that was never seen is missing only if the coordinator passes over a node that could run the group.
        return _wasSeen || plan.Candidates.Any(candidate => candidate.Node == target && candidate.Verdict == "possible");
    }
}
