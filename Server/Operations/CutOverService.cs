using ClusterPortal.Server.Access;
using ClusterPortal.Server.Agents;
using ClusterPortal.Server.Live;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.CutOver;

namespace ClusterPortal.Server.Operations;

/// <summary>Runs a take-over, its preflight alone, or a hand-back as an operation.</summary>
public sealed class CutOverService(LiveClusters live, AgentCommands agents, OperationRunner runner, TimeProvider time)
{
    private static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(15);

    public static bool Handles(string kind) => kind is OperationKind.TakeOver or OperationKind.CheckTakeOver or OperationKind.HandBack;

    /// <summary>Why a step cannot be asked of every node now; null: it can.</summary>
    public static Sentence? Absent(ClusterStatus status)
    {
        ArgumentNullException.ThrowIfNull(status);
        return status.Nodes.Where(n => !n.Connected).Select(n => n.Name).ToList() is [_, ..] away
            ? (Sentence)$"Every node needs a connected agent for this. Missing: {string.Join(", ", away)}."
            : null;
    }

    public async Task<Answer<ClusterOperation>> StartAsync(
        Actor actor, LiveCluster cluster, OperationRequest request, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(actor);
        ArgumentNullException.ThrowIfNull(cluster);
        ArgumentNullException.ThrowIfNull(request);
        var status = cluster.Snapshots.Now;
        if (!actor.Has(Roles.Admin))
            return Answers.Not<ClusterOperation>(Codes.Forbidden, $"Only an admin may take over or hand back.");
        if (status.Operations.Any(o => o.State == OperationState.Running && (Handles(o.Kind) || o.Kind == OperationKind.Apply)))
            return Answers.Not<ClusterOperation>(Codes.Conflict, $"A take-over, hand-back or rollout is in progress. Wait until it has finished.");
        if (Absent(status) is { } absent)
            return Answers.Not<ClusterOperation>(Codes.Conflict, absent);
        var operation = new ClusterOperation
        {
            Id = Guid.NewGuid(),
            Kind = request.Kind,
            Subject = KeyedText.OrVerbatim(cluster.Head.Name),
            By = actor.Name,
            Why = KeyedText.OrVerbatim(request.Why),
            StartedAt = time.GetUtcNow(),
            State = OperationState.Running,
        };
        return Answers.Ok(await runner.StartAsync(cluster.Head.Id, operation, RunAsync, context: "{}", cancellationToken));
    }

    /// <summary>The agents hold all progress, so the next portal simply runs the operation again.</summary>
    public IResumable Resuming(string kind) => new Resumable(kind, this);

    internal CutOverNodes Nodes(Guid cluster, OperationRun? run, CancellationToken cancellation) => new(
        async (node, command) => (await agents.AskAsync(cluster, node, command, AnswerWithin, cancellation)).Value, time, cancellation)
    {
        Progress = (phase, state) => run?.Step(Sentence.Text(phase), state),
        Found = findings => run?.Find(findings),
    };

    private async Task RunAsync(OperationRun run)
    {
        var head = live.Find(run.ClusterId)?.Head ?? throw new OperationFailedException($"The cluster was deleted meanwhile.");
        var nodes = Nodes(head.Id, run, run.Ending);
        var takeOver = new TakeOver(head.Topology, head.Revision.Number, nodes);
        try
        {
            await (run.Now.Kind switch
            {
                OperationKind.TakeOver => takeOver.RunAsync(),
                OperationKind.HandBack => new HandBack(head.Topology, nodes).RunAsync(),
                _ => takeOver.CheckAsync(),
            });
        }
        catch (CutOverException e)
        {
            throw new OperationFailedException(e.Reason);
        }
    }

    private sealed class Resumable(string kind, CutOverService service) : IResumable
    {
        public string Kind => kind;

        public Task ResumeAsync(OperationRun run) => service.RunAsync(run);
    }
}
