using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Peers;

namespace ClusterPortal.Agent.Core.Groups;

/// <summary>
/// Starts an appended resource again after its back-off. Like a restart in place, that needs no order: this node has reported the
/// resource as held ever since the order that started it.
/// </summary>
internal sealed class AppendRetries(StepContext step, LocalNode self, PeerTable peers, LocalGroups groups, GroupControl control)
{
    public Instant NextDeadline { get; private set; } = Instant.Never;

    public void Advance(Instant leaseEnd)
    {
        NextDeadline = Instant.Never;
        foreach (var group in groups.All)
        {
            if (group.Phase is not GroupPhase.Running { Established.FailedAppend: { } failure })
                continue;
            if (failure.RetryAt > step.Now)
                NextDeadline = Instant.Min(NextDeadline, failure.RetryAt);
            else if (leaseEnd > step.Now && MayRetry(group))
                control.Resize(group, group.Resources.Count);
        }
    }

    /// <summary>A start that hangs would hold up the stop of a group that is about to leave.</summary>
    private bool MayRetry(LocalGroup group)
    {
        var missing = group.Probe.Resources.Bits(group.Resources.Skip(group.Established.Count));
        return !groups.IsUnmanaged(group) && !self.Standby && group is { DeferredRestart: null, Eligibility.RulesOut: false }
            && !peers.AnyReports(group.Name, report => (report.Probe.Copies & missing) != 0);
    }
}
