using System.CommandLine;
using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Client.Shell.Output;
using ClusterPortal.Client.Shell.Views;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Shell.Verbs;

/// <summary>Shows the plan of a change or an action, and starts it once <see cref="Approval"/> has let it pass.</summary>
internal sealed class PlanDialog(ParseResult args, CancellationToken cancel)
{
    private const int MostPlans = 3;

    public Printer Printer { get; } = new(args.GetRequiredValue(Flags.Output));

    public bool ShowsAllWarnings => args.GetValue(Flags.AllWarnings);

    /// <summary>Prints a plan that is not carried out.</summary>
    /// <param name="lines">The same for people; by default, those of the plan alone.</param>
    public void Show(ShownPlan plan, IEnumerable<string>? lines = null)
    {
        Printer.Print(plan.Json, () => lines ?? PlanView.Lines(plan, ShowsAllWarnings));
        if (!Printer.IsTable)
            Approval.PrintObjections(plan);
        Warn(plan);
        Approval.Of(args, cancel).Check(plan);
    }

    public void Warn(ShownPlan plan)
    {
        foreach (var line in PlanView.Warnings(plan, ShowsAllWarnings))
            Terminal.Note(line);
    }

    /// <summary>If the request would by then do worse than its plan, it is planned and approved again.</summary>
    /// <param name="approve">Prints a plan, and returns if it has the user's consent.</param>
    public async Task<T> StartAsync<T>(PlannedRequest<T> request, Func<ShownPlan, Approval, Task> approve)
    {
        var plan = request.Plan;
        for (var plans = 1; ; plans++)
        {
            var approval = Approval.Of(args, cancel);
            await approve(plan, approval);
            var planAgain = plan.IsUnknown || approval.AllowsAll || plans == MostPlans ? null : request.PlanAgainAsync;
            try
            {
                return await request.StartAsync(plan);
            }
            catch (CliException e) when (e.ProblemType == Codes.ImpactNotAllowed && planAgain is not null)
            {
                Terminal.Note("The cluster has changed since that plan was made, so nothing was done. This is the new plan:");
                plan = await planAgain();
            }
        }
    }
}
