using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Core.Peers;

/// <summary>
/// Notices that this agent did not run, as in the stun of a virtual machine. Only this node can know that, so it tells the log and its
/// peers, which would blame the network. No decision depends on it.
/// </summary>
internal sealed class Standstills(StepContext step, ClusterConfig cluster)
{
    /// <summary>The peers sum a pause up 5 s after its end, and the links may return later than the machine.</summary>
    private static readonly TimeSpan ToldFor = TimeSpan.FromSeconds(15);

    private static readonly TimeSpan LongestTold = TimeSpan.FromDays(1);

    private Instant _steppedAt = step.Now;
    private Instant _endedAt = Instant.Past;
    private TimeSpan _length;

    /// <inheritdoc cref="Heartbeat.Standstill"/>
    public TimeSpan Recent => step.Now < _endedAt + ToldFor ? _length : TimeSpan.Zero;

    /// <summary>In every step.</summary>
    /// <param name="late">How long ago the step was due.</param>
    public void Notice(TimeSpan late)
    {
        var sinceLastStep = step.Now - _steppedAt;
        _steppedAt = step.Now;
        if (late < cluster.HalfKeepalive || sinceLastStep.TotalMilliseconds <= cluster.Topology.Timing.WarntimeMs)
            return;

        // It began somewhere between the last step and the missed deadline.
        var length = late < sinceLastStep ? (sinceLastStep + late) / 2 : sinceLastStep;
        _length = length < LongestTold ? length : LongestTold;
        _endedAt = step.Now;
        step.Emit(EventKind.NodeStoodStill, EventSeverity.Warning, ("durationMs", EventField.Ms(length)));
    }
}
