using ClusterPortal.Agent.Core.Revisions;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Simulation;

/// <summary>The revisions of a member without a portal. The agent's code decides; signatures are left out.</summary>
public sealed partial class Machine
{
    private readonly Stack<RevisionEnvelope> _earlier = new();

    /// <value>An index of <see cref="Cluster.Revisions"/>.</value>
    internal int HeldRevision => _revision;

    /// <value>Null: its revision is from the portal.</value>
    internal RevisionEnvelope? Envelope => cluster.EnvelopeOf(_revision);

    internal List<LostEdit> LostEdits { get; } = [];

    /// <summary>It has no state, and makes a first revision of its own file.</summary>
    internal void StartFromFile(int revision)
    {
        _revision = revision;
        _earlier.Clear();
    }

    internal void TakeFromMember(int revision, string sender)
    {
        if (Envelope is { } held && cluster.EnvelopeOf(revision) is { } offered
            && RevisionOrder.Choose(held, offered, name, sender) is { } choice)
            StoreEdit(choice.IsRenumbered ? cluster.AddRevision(choice.Next) : revision, choice.Displaced);
    }

    internal void StoreEdit(int revision, RevisionEnvelope? displaced)
    {
        if (displaced is not null && LostEdit.Of(displaced, cluster.EnvelopeOf(revision)!, _earlier) is { } lost)
            LostEdits.Add(lost);
        _earlier.Push(Envelope!);
        TakeRevision(revision);
    }
}
