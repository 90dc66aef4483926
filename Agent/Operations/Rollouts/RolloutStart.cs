using System.Text.Json;
using ClusterPortal.Agent.Operations.Editing;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.Rollouts;

/// <summary>What a member must know to watch and undo a revision. It is stored before the commit, with its documents as JSON.</summary>
/// <param name="Previous">The topology that an undo restores, with its secrets.</param>
/// <param name="Status">The cluster before the change.</param>
/// <param name="Plan">What the operator has accepted.</param>
internal sealed record RolloutStart(long Revision, string Hash, string Previous, string Status, string Plan)
{
    /// <value>The revision's own topology. Without it, as in a portal that resumes the watch, a later edit ends the rollout.</value>
    public string? Changed { get; init; }

    /// <value>The revision is watched but never undone. It is a rollback, or the operator has consented to a stop.</value>
    public bool IsFinal { get; init; }

    /// <value>The revision is also undone if it misses its purpose, as with a new resource that does not start.</value>
    public bool IsTrial { get; init; }

    /// <param name="action">The action of which the revision is a step, if any. An undo takes back its earlier steps too.</param>
    public static RolloutStart Of(
        RevisionEnvelope next, ClusterTopology previous, ClusterStatus before, TopologyPlan plan, OperationRequest? action)
    {
        var restored = action is { Kind: OperationKind.OutOfService, Node: { } node } ? ServiceEdits.Return(previous, node) : previous;
        var status = JsonSerializer.Serialize(before, ContractJson.Default.ClusterStatus);
        var accepted = JsonSerializer.Serialize(plan, ContractJson.Default.TopologyPlan);
        return new(next.Number, next.Hash, CanonicalJson.Write(restored), status, accepted) { Changed = next.Document };
    }

    public ClusterStatus ReadStatus() => JsonSerializer.Deserialize(Status, ContractJson.Default.ClusterStatus)!;

    public TopologyPlan ReadPlan() => JsonSerializer.Deserialize(Plan, ContractJson.Default.TopologyPlan)!;

    /// <summary>The newest topology without this change, and with all later edits of other fields. Null: that is no valid one.</summary>
    public ClusterTopology? Undo(RevisionEnvelope newest)
    {
        if (newest.Hash == Hash)
            return CanonicalJson.ReadStored(Previous);
        if (Changed is null || newest.Number <= Revision)
            return null;
        var merged = CanonicalJson.Parse(JsonMerge.Join(Changed, Previous, newest.Document)).Topology;
        return merged is null || TopologyRules.Forbid(TopologyRules.Check(merged)) ? null : merged;
    }
}
