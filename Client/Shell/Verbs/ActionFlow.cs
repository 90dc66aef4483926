using System.CommandLine;
using ClusterPortal.Client.Shell.Output;
using ClusterPortal.Client.Shell.Views;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Shell.Verbs;

/// <summary>One action, through a portal or on a node: its plan, the user's consent, its progress and its result.</summary>
internal sealed class ActionFlow(ParseResult args, CancellationToken cancel)
{
    private readonly PlanDialog _dialog = new(args, cancel);

    public async Task RunAsync(IActionBackEnd backEnd, ActionVerb verb)
    {
        var isDryRun = args.GetValue(Flags.DryRun);
        var isPreflight = verb.Kind == OperationKind.TakeOver && isDryRun;
        var request = isPreflight ? new(OperationKind.CheckTakeOver) : verb.RequestOf(args);
        var action = await backEnd.PlanAsync(verb, request);
        if (isDryRun && !isPreflight)
        {
            _dialog.Show(action.Plan);
            return;
        }

        var started = await _dialog.StartAsync(action, (plan, approval) =>
        {
            Announce(plan);
            return approval.ObtainAsync(plan);
        });
        if (_dialog.Printer.IsTable)
            NextStep.Print(action.Request);
        await new OperationFollower(args, started, cancel).FollowAsync();
    }

    public async Task DrillAsync(IActionBackEnd backEnd)
    {
        DrillVerb.Check(args);
        await new OperationFollower(args, await backEnd.StartDrillAsync(), cancel).FollowAsync();
    }

    /// <summary>It is its own consent. During a question, a rollout would go on to the owners.</summary>
    public async Task CancelAsync(PlannedRequest<FollowedOperation> cancellation)
    {
        if (args.GetValue(Flags.DryRun))
        {
            _dialog.Show(cancellation.Plan);
            return;
        }

        var asked = await _dialog.StartAsync(cancellation, (plan, approval) =>
        {
            Announce(plan);
            approval.Enforce(plan);
            Approval.PrintImpacts(plan);
            return Task.CompletedTask;
        });
        await new OperationFollower(args, asked, cancel).FollowAsync(isCancelled: true);
    }

    /// <summary>An action's revision is only its means, so its differences are left to --dry-run.</summary>
    private void Announce(ShownPlan plan)
    {
        foreach (var note in plan.Plan.Notes)
            Terminal.Note("Note: " + note);
        _dialog.Warn(plan);
    }
}
