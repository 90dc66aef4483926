using System.CommandLine;
using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Client.Shell.Output;
using ClusterPortal.Client.Shell.Views;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Shell.Verbs;

/// <summary>
/// Decides by <see cref="Allowance"/> whether a command goes on. Where a script without --allow is refused, a terminal asks.
/// </summary>
/// <param name="allow">An <see cref="Allowance"/>; null: the user has given none.</param>
internal sealed class Approval(string? allow, bool yes, CancellationToken cancel)
{
    /// <summary>A person has confirmed, and is not asked again for the same plan.</summary>
    private bool _isConfirmed;

    public bool IsStrict => Allowance.IsLimit(allow);

    /// <value>No prediction can refuse the command.</value>
    public bool AllowsAll => allow == Allowance.Stop;

    /// <value>A person is there, and has not answered in advance.</value>
    public bool Asks => Terminal.IsInteractive && !yes && allow is null;

    private bool TakesNodeOut { get; init; }

    /// <value>The change comes from an editor, where a slip is easily made, so a person confirms every plan.</value>
    private bool IsReview { get; init; }

    public static Approval Of(ParseResult parsed, CancellationToken cancel)
    {
        var verb = parsed.CommandResult.Command.Name;
        return new(parsed.GetValue(Flags.Allow) ?? ActionDefaults.AllowanceOf(verb), parsed.GetValue(Flags.Yes), cancel)
        {
            IsReview = EditVerb.OpensEditor(parsed),
            TakesNodeOut = verb == OperationKind.OutOfService,
        };
    }

    public static void PrintImpacts(ShownPlan forecast)
    {
        foreach (var impact in PlanView.Impacts(forecast).Concat(PlanView.Messages(forecast.Plan.LatentImpacts)))
            Terminal.Note("warning: " + impact);
    }

    public static void PrintObjections(ShownPlan forecast)
    {
        foreach (var (i, line) in forecast.Objections.Index())
            Terminal.Note(i == 0 ? "warning: " + line : line);
    }

    /// <summary>A consented stop is never undone: after a false alarm, the undo would start what must stay off.</summary>
    public bool MayUndo(TopologyPlan plan) => !AllowsAll && Allowance.NeededFor(plan.Impacts) != Allowance.Stop;

    /// <summary>Prints the objections and impacts, and returns if the command may go on.</summary>
    public async Task ObtainAsync(ShownPlan forecast)
    {
        if (!Asks)
            Require(forecast); // a refusal lists its reasons itself
        PrintObjections(forecast);
        PrintImpacts(forecast);
        Enforce(forecast);
        if (IsReview || Unconsented(forecast).Length > 0)
            await AskAsync();
    }

    /// <summary>
    /// For a plan that is only shown. It fails if no consent could make the real command succeed. With --allow, and for out-of-service,
    /// it fails as a script's real command would.
    /// </summary>
    public void Check(ShownPlan forecast)
    {
        if (forecast.Plan.Refusal is { } refusal)
            throw new CliException(ExitCode.Conflict, refusal);
        if (TakesNodeOut)
            Require(forecast);
        else
            Enforce(forecast);
        if (forecast is { Objections.Count: > 0, ErasesChanges: false })
            throw Refusal("The action would fail now.", [.. forecast.Objections]);
    }

    /// <summary>Returns unless <c>--allow</c> forbids the plan, or an obstacle would stop it halfway.</summary>
    public void Enforce(ShownPlan forecast)
    {
        if (TakesNodeOut && forecast.Objections.Count > 0)
            throw Refusal("Nothing was changed, because the node could not be switched off.", [.. forecast.Objections]);
        if (!IsStrict)
            return;
        if (forecast is { Objections.Count: > 0, ErasesChanges: false })
            throw Refusal("Nothing was changed, because the action would fail now.", [.. forecast.Objections]);
        string[] reasons =
            [.. forecast.Objections, .. PlanView.Messages(Allowance.Exceeding(allow, forecast.Plan.Impacts)), .. forecast.Plan.Caveats];
        if (reasons.Length > 0)
            throw Refusal($"Nothing was changed: --allow {allow} forbids this.", reasons);
    }

    /// <summary>Returns unless a person at a terminal declines.</summary>
    public async Task AskAsync()
    {
        if (!Asks || _isConfirmed)
            return;
        _isConfirmed = await Terminal.ConfirmAsync("Continue?", cancel);
        if (!_isConfirmed)
            throw new CliException(ExitCode.Failed, "Cancelled. Nothing was changed.");
    }

    /// <summary>Returns if a script may go on.</summary>
    public void Require(ShownPlan forecast)
    {
        Enforce(forecast);
        if (Unconsented(forecast) is not [_, ..] reasons)
            return;
        var harm = forecast.ErasesChanges ? "the file is outdated" : "this could cause an outage";
        throw Refusal($"Nothing was changed, because {harm}. To accept that, give --allow stop.", reasons);
    }

    private static CliException Refusal(string message, string[] reasons) => new(ExitCode.Conflict, message) { Details = reasons };

    private string[] Unconsented(ShownPlan forecast)
    {
        var erased = forecast.ErasesChanges && !AllowsAll ? forecast.Objections : [];
        return [.. erased, .. PlanView.Messages(Allowance.Exceeding(allow, forecast.Plan.Impacts, forecast.NamedStop))];
    }
}
