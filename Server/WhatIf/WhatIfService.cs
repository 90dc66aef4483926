using ClusterPortal.Agent.Operations.Editing;
using ClusterPortal.Agent.Operations.WhatIf;
using ClusterPortal.Server.Live;
using ClusterPortal.Server.Topologies;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.WhatIf;

/// <summary>Answers what would happen. One prediction at a time: it takes a processor for itself.</summary>
public sealed class WhatIfService(LiveClusters live) : IDisposable
{
    private const int MostSeconds = 600;

    private readonly SemaphoreSlim _predicting = new(1, 1);

    public void Dispose() => _predicting.Dispose();

    public async Task<Answer<WhatIfAnswer>> AskAsync(string cluster, WhatIfQuestion question, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(question);
        if (live.Find(cluster) is not { } there)
            return Answers.NoCluster<WhatIfAnswer>(cluster);
        if (question.Seconds is < 1 or > MostSeconds)
            return Invalid("/seconds", "out-of-range", $"seconds must be from 1 to {MostSeconds}.");
        if (UnknownNode(there.Head.Topology, [.. Ends("/cuts", question.Cuts), .. question.NodesLost.Select((n, i) => ($"/nodesLost/{i}", n))]) is { } unknown)
            return new(null, unknown);
        ClusterTopology? draft = null;
        if (question.Document is { } document)
        {
            var parsed = TopologyText.Parse(document);
            if (parsed.Error is { } malformed)
                return new(null, malformed);
            draft = TopologySecrets.Restore(parsed.Value!, there.Head.Topology).Topology; // else *** would count as a change
            if (TopologyRules.Check(draft) is var problems && TopologyRules.Forbid(problems))
                return Answers.Invalid<WhatIfAnswer>(problems);
        }

        if (UnknownPing(question.PingsLost, there.Head.Topology, draft ?? there.Head.Topology) is { } ping)
            return new(null, ping);
        return Answers.Ok(await PredictAsync(there, p => p.Answer(question, draft), cancellationToken));
    }

    /// <summary>Makes a prediction from how the cluster stands now.</summary>
    public Task<T> PredictAsync<T>(LiveCluster cluster, Func<Prediction, T> ask, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(cluster);
        return AloneAsync(() => ask(new Prediction(cluster.Snapshots.Now, cluster.Head.Topology)), cancellationToken);
    }

    /// <summary>Runs work that makes predictions, while no other does.</summary>
    internal async Task<T> AloneAsync<T>(Func<T> work, CancellationToken cancellationToken)
    {
        await _predicting.WaitAsync(cancellationToken);
        try
        {
            return await Task.Run(work, cancellationToken);
        }
        finally
        {
            _predicting.Release();
        }
    }

    /// <summary>The error for the first name that is no node of the topology; null: all are.</summary>
    /// <param name="named">Each with its place in the request.</param>
    public static PortalError? UnknownNode(ClusterTopology topology, IEnumerable<(string Pointer, string Node)> named)
    {
        ArgumentNullException.ThrowIfNull(topology);
        var known = topology.Nodes.Select(n => n.Name).ToHashSet(StringComparer.Ordinal);
        return named.FirstOrDefault(n => !known.Contains(n.Node)) is (not null, _) unknown
            ? Invalid(unknown.Pointer, "unknown-node", $"Cluster \"{topology.Name}\" has no node \"{unknown.Node}\". It has: {string.Join(", ", known)}.").Error
            : null;
    }

    /// <summary>The nodes that cuts name.</summary>
    /// <param name="list">The cuts' own place.</param>
    public static IEnumerable<(string Pointer, string Node)> Ends(string list, IEnumerable<LinkCut> cuts) =>
        cuts.SelectMany((c, i) => ((string, string)[])[($"{list}/{i}/from", c.From), ($"{list}/{i}/to", c.To)]);

    /// <summary>The error for the first node that is not there now, or ping group that is not there afterwards; null: all are.</summary>
    public static PortalError? UnknownPing(IReadOnlyList<PingLoss> lost, ClusterTopology now, ClusterTopology after)
    {
        ArgumentNullException.ThrowIfNull(after);
        foreach (var (i, loss) in lost.Index())
        {
            if (UnknownNode(now, [($"/pingsLost/{i}/node", loss?.Node!)]) is { } unknown)
                return unknown;
            if (!after.PingGroups.Any(group => group.Name == loss!.Group))
                return Invalid($"/pingsLost/{i}/group", "unknown-ping-group", $"The cluster has no ping group \"{loss!.Group}\".").Error;
        }

        return null;
    }

    private static Answer<WhatIfAnswer> Invalid(string pointer, string code, Sentence message) => Answers.Not<WhatIfAnswer>(Codes.Invalid, message, [ValidationProblem.Of(pointer, code, message)]);
}
