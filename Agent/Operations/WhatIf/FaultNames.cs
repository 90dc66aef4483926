using ClusterPortal.Agent.Operations.Editing;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.WhatIf;

/// <summary>Checks that the faults of a question or a drill name what the cluster has.</summary>
internal static class FaultNames
{
    public static PortalError? UnknownNode(ClusterTopology topology, WhatIfQuestion question) =>
        UnknownNode(topology, [.. Ends("/cuts", question.Cuts), .. question.NodesLost.Select((n, i) => ($"/nodesLost/{i}", n))]);

    /// <summary>The error for the first name that is no node of the topology; null: all are.</summary>
    /// <param name="named">Each with its place in the request.</param>
    public static PortalError? UnknownNode(ClusterTopology topology, IEnumerable<(string Pointer, string Node)> named)
    {
        var known = topology.Nodes.Select(n => n.Name).ToHashSet(StringComparer.Ordinal);
        return named.FirstOrDefault(n => !known.Contains(n.Node)) is (not null, _) unknown
            ? Invalid(unknown.Pointer, "unknown-node",
                $"Cluster \"{topology.Name}\" has no node \"{unknown.Node}\". It has: {string.Join(", ", known)}.")
            : null;
    }

    /// <summary>The nodes that cuts name.</summary>
    /// <param name="list">The cuts' own place.</param>
    public static IEnumerable<(string Pointer, string Node)> Ends(string list, IEnumerable<LinkCut> cuts) =>
        cuts.SelectMany((c, i) => ((string, string)[])[($"{list}/{i}/from", c.From), ($"{list}/{i}/to", c.To)]);

    /// <summary>The error for the first node that is not there now, or ping group that is not there afterwards; null: all are.</summary>
    public static PortalError? UnknownPing(IReadOnlyList<PingLoss> lost, ClusterTopology now, ClusterTopology after)
    {
        foreach (var (i, loss) in lost.Index())
        {
            if (UnknownNode(now, [($"/pingsLost/{i}/node", loss?.Node!)]) is { } unknown)
                return unknown;
            if (!after.PingGroups.Any(group => group.Name == loss!.Group))
                return Invalid($"/pingsLost/{i}/group", "unknown-ping-group", $"The cluster has no ping group \"{loss!.Group}\".");
        }

        return null;
    }

    /// <summary>The error for the first name that is no real server, now or afterwards; null: all are.</summary>
    public static PortalError? UnknownServer(IReadOnlyList<string> lost, ClusterTopology now, ClusterTopology after)
    {
        var known = ServiceServer.All(now).Concat(ServiceServer.All(after)).Select(one => one.Name).Distinct(StringComparer.Ordinal);
        if (lost.Count == 0 || lost.Except(known, StringComparer.Ordinal).ToList() is not [var unknown, ..])
            return null;
        return Invalid($"/serversLost/{lost.Index().First(one => one.Item == unknown).Index}", "unknown-server",
            $"The cluster has no real server \"{unknown}\". It has: {NameList.Of(known)}.");
    }

    private static PortalError Invalid(string pointer, string code, Sentence message) =>
        PortalError.Of(Codes.Invalid, message, [ValidationProblem.Of(pointer, code, message)]);
}
