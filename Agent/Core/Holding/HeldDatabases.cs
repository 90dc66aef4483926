using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Databases;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Holding;

/// <summary>What the attributes say about holding the copies of a database.</summary>
/// <param name="assumedSynchronous">See <see cref="NodeStart.SynchronousClones"/>.</param>
internal sealed class HeldDatabases(ClusterConfig cluster, Func<AttributeTable> table, IReadOnlyList<string> assumedSynchronous)
{
    public bool IsSynchronous(string clone) => assumedSynchronous.Contains(clone, StringComparer.Ordinal)
        || PrimaryRecord.In(table(), clone) is { IsSynchronous: true, Stage: PrimaryStage.Promoted };

    /// <summary>An agent that knows no holds takes an absent standby for stopped, although a held one can confirm commits.</summary>
    public bool MayHold(Group clones) => clones.Resources.All(clone => !IsStandby(clone.Name) || AllKnowOfHolds(clone.Name));

    private bool IsStandby(string clone) => PrimaryRecord.In(table(), clone) is { } record && record.Node != cluster.Name(cluster.Self);

    private bool AllKnowOfHolds(string clone) =>
        table().Members.All(member => CopyFacts.In(table(), clone, member.Node) is not { KnowsOfHolds: false });
}
