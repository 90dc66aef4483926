using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.State;

/// <summary>Whether a revision may replace the one that is held.</summary>
/// <param name="Topology">Set when it is accepted.</param>
/// <param name="Refusal">Why not, for people; null when it is accepted or is the one that is held.</param>
public readonly record struct RevisionAcceptance(ClusterTopology? Topology, Sentence? Refusal)
{
    /// <summary>Pure: the same arguments, the same answer.</summary>
    /// <param name="held">Null: none yet.</param>
    public static RevisionAcceptance Judge(RevisionEnvelope offered, RevisionEnvelope? held, AgentIdentity identity)
    {
        ArgumentNullException.ThrowIfNull(offered);
        ArgumentNullException.ThrowIfNull(identity);
        if (offered.ClusterId != identity.ClusterId)
            return Refuse($"it belongs to cluster {offered.ClusterId:D}, but this agent belongs to {identity.ClusterId:D}");
        switch (RevisionSigning.Verify(offered, identity.PortalKey))
        {
            case RevisionVerdict.WrongHash:
                return Refuse($"its document does not match its hash");
            case RevisionVerdict.WrongSignature:
                return Refuse($"it is not signed by the portal");
            case RevisionVerdict.UnusableKey:
                return Refuse($"the portal's key in identity.json cannot be used; enrol again");
        }

        if (held is not null && Lineage(offered, held) is { } objection)
            return objection;
        var parsed = CanonicalJson.Parse(offered.Document);
        return parsed.Topology is { } topology ? new(topology, null) : Refuse($"its document cannot be read: {parsed.Problems[0].Message}");
    }

    private static RevisionAcceptance? Lineage(RevisionEnvelope offered, RevisionEnvelope held)
    {
        if (offered.Number == held.Number)
            return offered.Hash == held.Hash
                ? new(null, null)
                : Refuse($"the agent has a different revision {held.Number}, from another history");
        if (offered.Number < held.Number)
            return Refuse($"the agent already has the newer revision {held.Number}");
        return offered.Number == held.Number + 1 && offered.PreviousHash != held.Hash
            ? Refuse($"it is not a successor of the agent's revision {held.Number}")
            : null;
    }

    private static RevisionAcceptance Refuse(Sentence reason) => new(null, reason);
}
