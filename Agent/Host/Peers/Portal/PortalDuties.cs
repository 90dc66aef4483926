using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Signals;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Peers.Portal;

/// <summary>What the portal may ask of the agent or the probe that is connected to it.</summary>
public sealed record PortalDuties(IStatusSource Status, IRevisionReceiver Revisions, ICommandExecutor Commands)
{
    /// <value>For a portal that has lost it. A probe holds nothing.</value>
    public Func<HeldState> Held { get; init; } = static () => new(Revision: null, Keys: null);

    /// <value>Takes <see cref="PortalAccepted"/> and <see cref="PortalRevoked"/>.</value>
    public Action<NodeInput> Judged { get; init; } = static _ => { };

    /// <value>Only a probe is given targets.</value>
    public Action<ProbeTargets> SetTargets { get; init; } = static _ => { };

    /// <value>Takes the readings of the portal's clock; null: they are not asked for.</value>
    internal SignalLog? Signals { get; init; }
}

public interface IStatusSource
{
    AgentHello Hello();

    /// <summary>The newest report.</summary>
    NodeReport Report();

    /// <summary>Returns when there is something new to report, or after the time.</summary>
    Task WaitForChangeAsync(TimeSpan longest, CancellationToken cancellationToken);
}

public interface IRevisionReceiver
{
    void ApplyRevision(RevisionEnvelope revision);

    void ApplyKeys(KeyRing keys);
}

public interface ICommandExecutor
{
    Task<CommandResult> ExecuteAsync(AgentCommand command);
}
