using ClusterPortal.Agent.Core.Revisions;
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

        if ((offered.Number, offered.Hash, offered.ForWatching) == (held?.Number, held?.Hash, held?.ForWatching))
            return default;
        if (offered.ForWatching && held is { ForWatching: false })
            return Refuse($"it is only for watching, and this node is a member");
        if (held is { ForWatching: false } && RevisionOrder.Objection(offered, held) is { } objection)
            return Refuse(objection);
        var parsed = CanonicalJson.Parse(offered.Document);
        return parsed.Topology is { } topology ? new(topology, null) : Refuse($"its document cannot be read: {parsed.Problems[0].Message}");
    }

    private static RevisionAcceptance Refuse(Sentence reason) => new(null, reason);
}
