using System.CommandLine;
using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Client.Shell.Output;
using ClusterPortal.Client.Shell.Views;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Shell.Verbs;

/// <summary>
/// Decides whether a command goes on although it interrupts service. A terminal asks; a script is only warned, unless it sets --allow.
/// </summary>
/// <param name="allow">An <see cref="Allowance"/>; null: the user has given none.</param>
internal sealed class Approval(string? allow, bool yes, TimeProvider time, CancellationToken cancel)
{
    private const int PauseSeconds = 10;

    public static Approval Of(ParseResult parsed, TimeProvider time, CancellationToken cancel)
    {
        var verb = parsed.CommandResult.Command.Name;
        var given = parsed.GetValue(Flags.Allow);
        return new(given ?? ActionDefaults.AllowanceOf(verb), parsed.GetValue(Flags.Yes), time, cancel)
        {
            IsAllowGiven = given is not null,
            IsReview = EditVerb.OpensEditor(parsed),
            TakesNodeOut = verb == OperationKind.OutOfService,
        };
    }

    private bool IsAllowGiven { get; init; }

    private bool TakesNodeOut { get; init; }

    /// <value>The change comes from an editor, where a slip is easily made, so a person confirms every plan.</value>
    private bool IsReview { get; init; }

    /// <summary>The agent's default for a change of the topology: it may restart and move, but a stop needs --allow.</summary>
    public void RefuseStops(ShownPlan forecast)
    {
        if (IsReview && Asks)
            return;
        if (allow is null && Allowance.NeededFor(forecast.Plan.Impacts) == Allowance.Stop)
            throw new CliException(ExitCode.Conflict, "Nothing was changed. Correct the change, or give --allow stop for this outage.");
    }

    /// <summary>For the agent's commands, which ask only after an editor. The plan has been printed.</summary>
    public Task ProceedAsync(ShownPlan forecast)
    {
        Enforce(forecast);
        if (IsReview)
            return AskAsync();
        var isHarmful = forecast.Objections.Count > 0 || Allowance.NeededFor(forecast.Plan.Impacts) == Allowance.Stop;
        return isHarmful ? PauseAsync() : Task.CompletedTask;
    }

    public bool IsStrict => allow is Allowance.None or Allowance.Interruption;

    /// <summary>For a plan that is only shown: with --allow, it fails as the real command would.</summary>
    public void Check(ShownPlan forecast)
    {
        if (allow is not null && forecast.Plan.Refusal is { } refusal)
            throw new CliException(ExitCode.Conflict, refusal);
        Enforce(forecast);
    }

    /// <summary>Returns if the command may go on.</summary>
    /// <param name="isNamed">The impacts that the command itself asks for, such as the move of a group.</param>
    /// <param name="mayAsk">False: the command only pauses, so that a script on a terminal goes on.</param>
    public async Task ObtainAsync(ShownPlan forecast, Func<Impact, bool>? isNamed = null, bool mayAsk = true)
    {
        Enforce(forecast);
        PrintObjections(forecast);
        PrintImpacts(forecast);
        var unnamed = forecast.Plan.Impacts.Concat(forecast.Plan.LatentImpacts).Where(impact => isNamed?.Invoke(impact) != true).ToList();
        var isSurprising = forecast.Objections.Count + forecast.Plan.Caveats.Count > 0
            || unnamed.Except(forecast.Plan.LatentImpacts).Any(impact => impact.Effect != ImpactEffect.Reset);
        if (IsReview || (isSurprising && mayAsk))
            await AskAsync();
        else if (isSurprising || unnamed.Count > 0)
            await PauseAsync();
    }

    /// <summary>Gives time to cancel after a warning. A question would stop a script that runs on a terminal.</summary>
    public async Task PauseAsync()
    {
        if (!Asks)
            return;
        Terminal.Note($"Press Ctrl-C within {PauseSeconds} s to change nothing. --yes skips this wait.");
        await Task.Delay(TimeSpan.FromSeconds(PauseSeconds), time, cancel);
    }

    /// <summary>Returns unless a person at a terminal declines.</summary>
    private async Task AskAsync()
    {
        if (Asks && !await Terminal.ConfirmAsync("Continue?", cancel))
            throw new CliException(ExitCode.Failed, "Cancelled. Nothing was changed. --yes skips the question.");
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

    /// <value>A person is there, and has not answered in advance.</value>
    public bool Asks => Terminal.IsInteractive && !yes && allow is null;

    /// <summary>Returns unless <c>--allow</c> forbids the plan, or an obstacle would stop it halfway.</summary>
    public void Enforce(ShownPlan forecast)
    {
        if (TakesNodeOut && forecast.Objections.Count > 0)
            throw Refusal("Nothing was changed, because the node could not be switched off.", [.. forecast.Objections]);
        if (!IsStrict)
            return;
        string[] reasons =
            [.. forecast.Objections, .. PlanView.Messages(Allowance.Exceeding(allow!, forecast.Plan.Impacts)), .. forecast.Plan.Caveats];
        if (reasons.Length == 0)
            return;
        if (IsAllowGiven)
            throw Refusal($"Nothing was changed: --allow {allow} forbids this.", reasons);
        throw Refusal("Nothing was changed, because this could cause an outage. To accept that, give --allow stop.", reasons);
    }

    private static CliException Refusal(string message, string[] reasons) => new(ExitCode.Conflict, message) { Details = reasons };
}
