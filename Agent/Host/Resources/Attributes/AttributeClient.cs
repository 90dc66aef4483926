using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Promotion;
using ClusterPortal.Agent.Host.Platform.Scheduling;

namespace ClusterPortal.Agent.Host.Resources.Attributes;

/// <summary>The core's <see cref="AttributeSession"/>, for threads that may wait.</summary>
internal sealed class AttributeClient(AttributeSession session, RoutineThread thread)
{
    public string Node => session.Node;

    public bool IsOnline => session.IsOnline;

    public AttributeTable Table => session.Table;

    public AttributeTable LocalTable => thread.Wait(async () => session.LocalTable(), Table);

    /// <inheritdoc cref="AttributeSession.Read"/>
    public AttributeTable? Read(CancellationToken cancellation) => thread.Wait(() => session.Read(cancellation), unfinished: null);

    public AttributeOutcome Write(AttributeValue change, CancellationToken cancellation) =>
        thread.Wait(() => session.Write(change, cancellation), AttributeOutcome.Unavailable);
}
