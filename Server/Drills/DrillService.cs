using ClusterPortal.Agent.Operations.WhatIf;
using ClusterPortal.Server.Access;
using ClusterPortal.Server.Agents;
using ClusterPortal.Server.Live;
using ClusterPortal.Server.Operations;
using ClusterPortal.Server.WhatIf;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Server.Drills;

/// <summary>
/// Lets agents drop heartbeats step by step and puts what happened beside what was predicted. Each command says for how long it is good,
/// so the cluster heals by itself when the portal is gone.
/// </summary>
public sealed class DrillService(
    LiveClusters live, WhatIfService whatIf, AgentCommands agents, OperationRunner runner, PortalEvents events)
{
    private const int MostSteps = 20;
    private const int MostSeconds = 300;

    /// <summary>A step's commands outlast it by so much: the next step's replace them.</summary>
    private const int Overlap = 5;

    private static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(5);

    public async Task<Answer<ClusterOperation>> StartAsync(Actor actor, string cluster, DrillPlan plan, CancellationToken cancellationToken)
    {
        if (live.Find(cluster) is not { } there)
            return Answers.NoCluster<ClusterOperation>(cluster);
        if (Mistake(there, plan) is { } mistake)
            return new(null, mistake);
        var predicted = await whatIf.PredictAsync(there, p => p.Answer(plan.Steps), cancellationToken);
        var start = new OperationStart(there.Head.Id, OperationKind.Drill, Sentence.Verbatim(plan.Name), actor.Name, plan.Why)
        {
            Drill = [.. plan.Steps.Zip(predicted, (s, p) => new DrillStepReport(s.Name, s.Cuts, p, Happened: null, AsPredicted: null))],
        };
        return await runner.StartAsync(start, run => DoAsync(run, there, plan), cancellationToken);
    }

    private async Task DoAsync(OperationRun run, LiveCluster cluster, DrillPlan plan)
    {
        events.Say(run.ClusterId, EventKind.OperatorAction, EventSeverity.Warning,
            ("verb", OperationKind.Drill), ("target", plan.Name), ("group", ""), ("by", run.Now.By));
        var touched = plan.Steps.SelectMany(s => s.Cuts).SelectMany(c => (string[])[c.From, c.To]).Distinct(StringComparer.Ordinal).ToList();
        try
        {
            for (var i = 0; i < plan.Steps.Count; i++)
            {
                var step = plan.Steps[i];
                run.Step(step.Name, OperationState.Running);
                await CutAsync(run, touched, step.Cuts, step.Seconds + Overlap, run.Ending);
                await run.PauseAsync(TimeSpan.FromSeconds(step.Seconds));
                Compare(run, cluster, i);
                run.Step(step.Name, OperationState.Done);
            }
        }
        finally
        {
            await CutAsync(run, touched, [], seconds: 0, CancellationToken.None);
        }

        var surprises = run.Now.Drill.Where(step => step.AsPredicted != true).Select(step => step.Name).ToList();
        if (surprises.Count > 0)
            throw new OperationFailedException($"The cluster did not behave as predicted in these steps: {string.Join(", ", surprises)}.");
    }

    /// <summary>Tells every node that the drill touches whom it no longer hears; nobody: everything is as before.</summary>
    private async Task CutAsync(OperationRun run, List<string> touched, IReadOnlyList<LinkCut> cuts, int seconds, CancellationToken cancellationToken)
    {
        var answers = await Task.WhenAll(touched.Select(node => agents.AskAsync(
            run.ClusterId,
            node,
            new AgentCommand(default, OperationKind.Drill) { Seconds = seconds, Peers = [.. cuts.Where(c => c.From == node || c.To == node).Select(c => c.From == node ? c.To : c.From)] },
            AnswerWithin,
            cancellationToken)));
        if (seconds > 0 && answers.FirstOrDefault(a => !a.Ok)?.Error is { } error)
            throw new OperationFailedException($"{Paragraph.Closed($"{error.Message}")} {(Sentence)$"Everything is connected again."}");
    }

    private static void Compare(OperationRun run, LiveCluster cluster, int step)
    {
        var now = cluster.Snapshots.Now;
        var happened = Outcomes.Of(ClusterView.Of(now).Reports, now.Topology.Groups.Select(g => g.Name));
        run.Tell(o => o with
        {
            Drill = [.. o.Drill.Select((d, i) => i == step ? d with { Happened = happened, AsPredicted = Outcomes.Same(d.Predicted, happened) } : d)],
        });
    }

    private static PortalError? Mistake(LiveCluster cluster, DrillPlan plan)
    {
        if (plan.Steps is not { Count: > 0 and <= MostSteps })
            return Invalid("/steps", "out-of-range", $"A drill has 1 to {MostSteps} steps.");
        if (plan.Steps.Any(s => s.Seconds is < 1 or > MostSeconds))
            return Invalid("/steps", "out-of-range", $"A step takes 1 to {MostSeconds} seconds.");
        if (FaultNames.UnknownNode(cluster.Head.Topology,
            plan.Steps.SelectMany((s, i) => FaultNames.Ends($"/steps/{i}/cuts", s.Cuts))) is { } unknown)
            return unknown;
        return plan.Steps.SelectMany(s => s.Cuts).All(c => c.From == c.To)
            ? Invalid("/steps", "missing", $"Specify the links to cut.")
            : null;
    }

    private static PortalError Invalid(string pointer, string code, Sentence message) => PortalError.Of(Codes.Invalid, message, [ValidationProblem.Of(pointer, code, message)]);
}
