using System.Text.Json.Nodes;
using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Shell.Verbs;

/// <summary>
/// The data of the commands that only read, from a portal or from the agent of this node. Documents stay JSON, so that <c>-o json</c>
/// also shows what a newer portal adds. Secrets are masked, and a failure is a <see cref="CliException"/>.
/// </summary>
internal interface IClusterReader
{
    /// <value>Who answers: "portal" or "agent".</value>
    string Source { get; }

    /// <summary>This machine's name in that cluster; null: it is no node of it.</summary>
    string? OwnNodeIn(string cluster);

    /// <param name="withFailovers">A node needs another round of questions for them.</param>
    Task<StatusReading> StatusAsync(bool withFailovers);

    /// <summary>When the user's token expires, if that is soon.</summary>
    Task<DateTimeOffset?> TokenEndAsync();

    Task<ClusterView> ViewAsync();

    Task<JsonObject> TopologyAsync();

    /// <summary>Those of the chosen cluster; if none is chosen, of all that the user may see.</summary>
    Task<IEnumerable<ClusterVip>> VipsAsync();

    /// <summary>The latest ones, oldest first.</summary>
    Task<JsonArray> EventsAsync(EventFilter filter);

    /// <summary>Hands over the latest events and then each new one, for ever. It outlasts a restart of the source.</summary>
    Task FollowEventsAsync(EventFilter filter, Action<JsonNode> take);

    /// <summary>Newest first.</summary>
    Task<KnownRows> FailoversAsync();

    Task<JsonNode> ReadinessAsync();

    /// <summary>Newest first.</summary>
    Task<KnownRows> RevisionsAsync(int limit);

    Task<JsonArray> ChangesAsync(long revision);

    Task<JsonNode> ConnectionsAsync(string service, ConnectionFilter filter);

    Task<JsonNode> PreviewAsync(WhatIfQuestion question);

    /// <summary>The archive for a support request.</summary>
    Task<(string Name, byte[] Content)> ReportAsync();

    /// <summary>For a YAML file. The export is remembered, so that <c>apply</c> can tell which changes came later.</summary>
    /// <param name="revision">Null: the newest.</param>
    Task<(ClusterTopology Topology, ExportStamp Stamp)> ExportTopologyAsync(long? revision);

    /// <summary>The same for any other format. Each entry has a name, a text, and what the format leaves unsaid.</summary>
    Task<JsonArray> ExportFilesAsync(string format, long? revision);
}

/// <summary>A list, as far as the source knows it.</summary>
/// <param name="Gaps">A sentence for each reason why it may be incomplete.</param>
internal sealed record KnownRows(JsonArray Rows, IReadOnlyList<string> Gaps);
