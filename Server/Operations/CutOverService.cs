using ClusterPortal.Server.Access;
using ClusterPortal.Server.Agents;
using ClusterPortal.Server.Data;
using ClusterPortal.Server.Live;
using ClusterPortal.Server.Topologies;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.CutOver;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Operations;

/// <summary>Runs a take-over, its preflight alone, or a hand-back as an operation.</summary>
public sealed class CutOverService(
    LiveClusters live, AgentCommands agents, OperationRunner runner, RevisionStore revisions, TopologyService topologies,
    WatchEnding watchEnding, TimeProvider time)
{
    private const int MostRevisions = 20;

    private static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(15);

    public static bool Handles(string kind) => kind is OperationKind.TakeOver or OperationKind.CheckTakeOver or OperationKind.HandBack;

    /// <summary>Why a step cannot be asked of every node now; null: it can.</summary>
    public static Sentence? Absent(ClusterStatus status)
    {
        return status.Nodes.Where(n => !n.Connected).Select(n => n.Name).ToList() is [_, ..] away
            ? (Sentence)$"Every node needs a connected agent for this. Missing: {string.Join(", ", away)}."
            : null;
    }

    public async Task<Answer<ClusterOperation>> StartAsync(
        Actor actor, LiveCluster cluster, OperationRequest request, bool isStrict, CancellationToken cancellationToken)
    {
        var status = cluster.Snapshots.Now;
        if (!actor.Has(Roles.Admin))
            return Answers.Not<ClusterOperation>(Codes.Forbidden, $"Only an admin may take over or hand back.");
        if (Absent(status) is { } absent)
            return Answers.Not<ClusterOperation>(Codes.Conflict, absent);
        var start = new OperationStart(cluster.Head.Id, request.Kind, Sentence.Verbatim(cluster.Head.Name), actor.Name, request.Why)
        {
            MayCancel = false,
            Context = StoredJson.Write(new CutOverCheckpoint { Stage = CutOverStage.Preflight, IsStrict = isStrict }),
        };
        return await runner.StartAsync(start, RunAsync, cancellationToken);
    }

    public IResumable Resuming(string kind) => new Resumable(kind, RunAsync);

    internal CutOverNodes Nodes(Guid cluster, OperationRun? run, CancellationToken cancellation) =>
        Nodes(cluster, run, revision: null, cancellation);

    private CutOverNodes Nodes(Guid cluster, OperationRun? run, CutOverRevision? revision, CancellationToken cancellation)
    {
        return new(AskAsync, time, cancellation)
        {
            Progress = (phase, state) => run?.Phase(phase, state),
            Found = findings => run?.Find(findings.Where(f => !run.Now.Findings.Contains(f.ToString(), StringComparer.Ordinal))),
            Save = checkpoint => run?.CheckpointAsync(StoredJson.Write(checkpoint)) ?? Task.CompletedTask,
        };

        async Task<CommandResult?> AskAsync(string node, AgentCommand command)
        {
            var result = await agents.AskAsync(cluster, node, command with { Target = run?.Now.Id.ToString() }, AnswerWithin, cancellation);
            if (result.Value?.CutOver is { Report: not null } answer)
                revision?.Answered(node, command, answer);
            return result.Value;
        }
    }

    private async Task RunAsync(OperationRun run)
    {
        while (true)
        {
            var cluster = live.Find(run.ClusterId) ?? throw new OperationFailedException($"The cluster was deleted meanwhile.");
            if (cluster.Head.IsWatched && run.Now.Kind == OperationKind.TakeOver)
            {
                // The keys cannot be taken back, so whatever would refuse the take-over must do so before the machines get them.
                WatchEnding.RequireWhole(cluster.Head);
                if (!await TryAsync(run, cluster, OperationKind.CheckTakeOver))
                    continue;
                await watchEnding.RunAsync(run, cluster);
            }

            if (await TryAsync(run, cluster, run.Now.Kind))
                return;
        }
    }

    /// <summary>False: the topology has changed meanwhile, so it must begin again.</summary>
    private async Task<bool> TryAsync(OperationRun run, LiveCluster cluster, string kind)
    {
        var revision = new CutOverRevision(cluster);
        try
        {
            await ResumeAsync(run, revision, kind);
            return true;
        }
        catch (OperationCanceledException) when (revision.IsOutdated)
        {
            run.Ending.ThrowIfCancellationRequested();
            return false;
        }
    }

    private async Task ResumeAsync(OperationRun run, CutOverRevision revision, string kind)
    {
        var head = revision.Head;
        var nodes = Nodes(head.Id, run, revision, run.Ending);
        var checkpoint = StoredJson.Read<CutOverCheckpoint>(run.Context!);
        var takeOver = new TakeOver(head.Topology, head.Revision.Number, nodes)
        {
            Terms = new()
            {
                IsStrict = checkpoint.IsStrict,
                Earlier = run.Now.Kind == OperationKind.HandBack ? [] : await EarlierAsync(head, run.Ending),
                Commit = async merged => revision.Committed = await CommitAsync(run, head, merged),
            },
        };
        // The phase that the last portal showed as running may have ended since. If it has not, it is shown again.
        run.Tell(o => o with { Steps = [.. o.Steps.Where(s => s.State != OperationState.Running)] });
        try
        {
            await (kind switch
            {
                OperationKind.TakeOver => takeOver.ResumeAsync(checkpoint),
                OperationKind.HandBack => new HandBack(head.Topology, nodes).ResumeAsync(checkpoint),
                _ => takeOver.CheckAsync(),
            });
        }
        catch (CutOverException e)
        {
            await EndTurnAsync(run, head);
            throw new OperationFailedException(e.Reason);
        }

        if (kind == run.Now.Kind)
            await EndTurnAsync(run, head);
    }

    /// <summary>An interrupted operation keeps its turn at the agents, for the portal that resumes it.</summary>
    private async Task EndTurnAsync(OperationRun run, ClusterHead head)
    {
        var end = new AgentCommand(Guid.Empty, CutOverStep.Verb, Target: run.Now.Id.ToString()) { Step = CutOverStep.End };
        try
        {
            await Task.WhenAll(head.Topology.Nodes.Select(node => agents.AskAsync(head.Id, node.Name, end, AnswerWithin, run.Ending)));
        }
        catch (OperationCanceledException)
        {
            // The operation has its result, and the turn expires by itself.
        }
    }

    private async Task<List<ClusterTopology>> EarlierAsync(ClusterHead head, CancellationToken cancellation)
    {
        var latest = await revisions.ListAsync(head.Id, head.Revision.Number, MostRevisions, cancellation);
        var earlier = new List<ClusterTopology>();
        foreach (var number in latest.Select(revision => revision.Number).Union([1]).Order())
        {
            // An outline lacks most settings, so every difference from the files would pass for somebody's edit.
            if (await revisions.FindAsync(head.Id, number, cancellation) is { Topology.Incomplete: not true } found)
                earlier.Add(found.Topology);
        }

        return earlier;
    }

    private async Task<long> CommitAsync(OperationRun run, ClusterHead head, ClusterTopology merged)
    {
        var saved = await topologies.SaveAsync(
            new(new Actor(run.Now.By, Roles.Admin), head.Name, merged, head.ETag, Sentence.Text($"imported from the nodes")), run.Ending);
        return saved.Error is { } error ? throw new CutOverException(Sentence.Reported(error.Message)) : saved.Value!.Number;
    }
}
