using System.Text.Json.Nodes;
using ClusterPortal.Client.Shell.Views;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Client.Shell.Verbs;

/// <summary>What <c>status</c> has learnt.</summary>
/// <param name="Document">For <c>-o json</c>. That of a large cluster is costly, so it is made on demand.</param>
internal abstract record StatusReading(Func<JsonNode> Document)
{
    /// <value>For <c>--json</c>, if that is another document.</value>
    public Func<JsonNode>? OwnReport { get; init; }

    /// <param name="View">Null: the node has no topology yet.</param>
    /// <param name="Failovers">Newest first.</param>
    /// <param name="Agent">Null: a portal was asked.</param>
    public sealed record OfCluster(Func<JsonNode> Document, ClusterView? View, IReadOnlyList<FailoverStory> Failovers, AskedAgent? Agent)
        : StatusReading(Document);

    /// <summary>The summaries of a portal that has several clusters, or none.</summary>
    public sealed record OfFleet(JsonArray Clusters) : StatusReading(() => Clusters);

    /// <summary>All that an agent tells a user other than root.</summary>
    /// <param name="Text">From <see cref="StatusText.Summary"/>.</param>
    public sealed record OfSummary(JsonNode Summary, string Text, bool IsProvisional) : StatusReading(() => Summary);
}
