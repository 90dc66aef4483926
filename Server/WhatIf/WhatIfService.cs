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
        if (live.Find(cluster) is not { } there)
            return Answers.NoCluster<WhatIfAnswer>(cluster);
        if (question.Seconds is < 1 or > MostSeconds)
            return Invalid("/seconds", "out-of-range", $"seconds must be from 1 to {MostSeconds}.");
        if (question.SwitchRebootSeconds is < 1 or > WhatIfQuestion.MostSwitchRebootSeconds)
            return Invalid("/switchRebootSeconds", "out-of-range",
                $"A switch can reboot for 1 to {WhatIfQuestion.MostSwitchRebootSeconds} seconds.");
        if (FaultNames.UnknownNode(there.Head.Topology, question) is { } unknown)
            return new(null, unknown);
        ClusterTopology? draft = null;
        if (question.Document is { } document)
        {
            var parsed = TopologyText.Parse(document, there.Head.Topology);
            if (parsed.Error is { } malformed)
                return new(null, malformed);
            draft = StoredValues.Restore(parsed.Value!, there.Head.Topology).Topology; // else *** would count as a change
            if (TopologyRules.Check(draft) is var problems && TopologyRules.Forbid(problems))
                return Answers.Invalid<WhatIfAnswer>(problems);
        }

        if (FaultNames.UnknownPing(question.PingsLost, there.Head.Topology, draft ?? there.Head.Topology) is { } ping)
            return new(null, ping);
        if (FaultNames.UnknownServer(question.ServersLost, there.Head.Topology, draft ?? there.Head.Topology) is { } server)
            return new(null, server);
        return Answers.Ok(await PredictAsync(there, p => p.Answer(question, draft), cancellationToken));
    }

    /// <summary>Makes a prediction from how the cluster stands now.</summary>
    public Task<T> PredictAsync<T>(LiveCluster cluster, Func<Prediction, T> ask, CancellationToken cancellationToken)
    {
        return AloneAsync(() => ask(new Prediction(cluster.Snapshots.Now, cluster.Head.Topology, cancellationToken)), cancellationToken);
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

    private static Answer<WhatIfAnswer> Invalid(string pointer, string code, Sentence message) => Answers.Not<WhatIfAnswer>(Codes.Invalid, message, [ValidationProblem.Of(pointer, code, message)]);
}
