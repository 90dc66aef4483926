using ClusterPortal.Server.Data;
using ClusterPortal.Server.Data.Recovery;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Agents;

/// <summary>
/// Enrols a node together with the cluster that it runs. The key that signed its revision is lost, so the admin's token
/// vouches for what the node sends.
/// </summary>
public sealed class Adoption(AdoptionStore store, ClusterLoader loader)
{
    /// <param name="token">An adoption token that this node may use.</param>
    public async Task<Answer<EnrollResponse>> AdoptAsync(
        EnrollmentTokenRow token, EnrollRequest request, CancellationToken cancellationToken)
    {
        if (request is not { AgentId: { } id, State: { } packed })
            return Refused($"This is an adoption token. Use it with clusterportal-agent adopt.");
        if (HeldState.Unpack(packed) is not { Revision: { } revision, Keys: { } keys }
            || revision.ClusterId == Guid.Empty || revision.Hash != TopologyHash.Compute(revision.PreviousHash, revision.Document))
            return Refused(
                $"The revision or the heartbeat keys of {request.Node} are damaged. Adopt the other nodes, then enrol this one.");
        if (CanonicalJson.Parse(revision.Document).Topology is not { } topology)
            return Refused($"This portal cannot read the revision of {request.Node}. Upgrade the portal.");
        if (topology.Name != token.Adopts)
            return Refused(OtherCluster(token, topology.Name));
        if (topology.Nodes.All(n => n.Name != request.Node))
            return Refused(Enrolment.NoSuchNode(topology, request.Node));

        var held = new Holding(request.Node, revision.Number, revision.Hash)
        {
            Agent = new(id, revision.ClusterId, request.Node, AgentKinds.Agent, request.PublicKey),
            Revision = revision,
            Keys = keys,
            OnTrialAt = revision.OnTrial ? [request.Node] : null,
        };
        var adopted = await store.AdoptAsync(token, held, topology, cancellationToken);
        if (adopted.Value is { } head)
        {
            await loader.ReadAgentsAsync(only: null, cancellationToken);
            await loader.ReadClustersAsync(head.Id, cancellationToken); // with the secrets of earlier revisions, if it was deleted
        }

        return adopted.As(h => new EnrollResponse(id, h.Id, h.Name, request.Node, h.PortalKey, h.Keys));
    }

    internal static Sentence OtherCluster(EnrollmentTokenRow token, string held) =>
        $"The adoption token is for cluster \"{token.Adopts}\", but this node belongs to \"{held}\".";

    private static Answer<EnrollResponse> Refused(Sentence message) => Answers.Not<EnrollResponse>(Codes.Refused, message);
}
