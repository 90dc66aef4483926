using System.Collections.Concurrent;
using ClusterPortal.Agent.Host.Peers.Relay;
using ClusterPortal.Agent.Host.Resources.Coordinated;
using ClusterPortal.Agent.Host.Resources.Fencing;
using ClusterPortal.Agent.Host.State.Control;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Daemon.Commands;

/// <summary>The agent's side of <c>recover</c>. Each step answers at once, and judges the loss of quorum anew.</summary>
internal sealed class RecoverySteps(
    StatusReporter status, NodeCommands commands, RelayClient relay, CoordinatedCopies copies, FenceRunner fencing)
{
    /// <summary>Answers with a line for each database whose remaining copies are known to be stale.</summary>
    public const string FindStale = "stale";

    /// <summary>Begins to switch off the lost nodes that have a fence device.</summary>
    public const string SwitchOff = "switch-off";

    /// <summary>Followed by a node. Answers with nothing during its fencing, then with <see cref="IsOff"/> or the failure.</summary>
    public const string Outcome = "outcome";

    public const string IsOff = "off";

    private readonly ConcurrentDictionary<string, string> _outcomes = new(StringComparer.Ordinal);

    /// <param name="step">Null: give the lost nodes up.</param>
    /// <param name="confirmed">The nodes that the operator takes for lost.</param>
    public ControlResponse Run(IReadOnlyList<string>? step, IReadOnlyList<string> confirmed)
    {
        if (step is [Outcome, var node])
            return new(Ok: true, _outcomes.GetValueOrDefault(node, ""));
        if (status.Topology is not { } topology)
            return new(Ok: false, Error: "This node has no topology yet.");
        var loss = new QuorumLoss(topology, status.Report(), status.Survey(relay).Reports);
        if (loss.Obstacle() is { } obstacle)
            return new(Ok: false, Error: "No vote was given up. " + obstacle);
        if (!loss.Lost.ToHashSet(StringComparer.Ordinal).SetEquals(confirmed))
            return new(Ok: false, Error: "No vote was given up, because a node has come or gone meanwhile. Run recover again.");
        if (step is [FindStale])
            return new(Ok: true, string.Concat(copies.StaleOn(loss.Remaining).Select(StaleLine)));
        if (step is [SwitchOff])
            BeginFencing(topology, loss);
        else
            commands.GiveUp(loss.Lost);
        return new(Ok: true);
    }

    private static string StaleLine((string Clone, string LastPrimary) stale) =>
        $"The remaining data of {stale.Clone} is stale: {stale.LastPrimary} went on committing without it. "
        + $"To keep those writes, bring {stale.LastPrimary} back instead.\n";

    private void BeginFencing(ClusterTopology topology, QuorumLoss loss)
    {
        _outcomes.Clear();
        foreach (var node in loss.WithFenceDevice)
            fencing.SwitchOff(topology, node, refusal => _outcomes[node] = refusal?.ToString() ?? IsOff);
    }
}
