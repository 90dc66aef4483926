using System.Text.Json;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.Rollouts;

/// <summary>What a member must know to watch and undo a revision. It is stored before the commit, with its documents as JSON.</summary>
/// <param name="Previous">The topology that an undo restores, with its secrets.</param>
/// <param name="Status">The cluster before the change.</param>
/// <param name="Plan">What the operator has accepted.</param>
internal sealed record RolloutStart(long Revision, string Hash, string Previous, string Status, string Plan)
{
    public static RolloutStart Of(RevisionEnvelope next, ClusterTopology previous, ClusterStatus before, TopologyPlan plan) => new(
        next.Number,
        next.Hash,
        CanonicalJson.Write(previous),
        JsonSerializer.Serialize(before, ContractJson.Default.ClusterStatus),
        JsonSerializer.Serialize(plan, ContractJson.Default.TopologyPlan));

    public ClusterStatus ReadStatus() => JsonSerializer.Deserialize(Status, ContractJson.Default.ClusterStatus)!;

    public TopologyPlan ReadPlan() => JsonSerializer.Deserialize(Plan, ContractJson.Default.TopologyPlan)!;
}
