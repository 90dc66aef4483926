using System.CommandLine;
using ClusterPortal.Client.Cli.Errors;
using ClusterPortal.Client.Cli.Output;
using ClusterPortal.Client.Cli.Portal;
using ClusterPortal.Client.Cli.Views;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Cli.Commands;

/// <summary>
/// Decides whether a command goes on although it interrupts service. A terminal asks; a script is only warned, unless it sets --allow.
/// </summary>
internal static class Consent
{
    public static readonly Option<bool> YesOption = new("--yes", "-y") { Description = "Do not ask before service is interrupted." };

    public static readonly Option<string> AllowOption = new Option<string>("--allow")
    {
        Description = "Instead of asking, exit with 7 if the effect is worse than this. An interruption is a restart or a move.",
    }.AcceptOnlyFromAmong(Allowance.None, Allowance.Interruption, Allowance.Stop);

    public static readonly Option<bool> DryRunOption = new("--dry-run") { Description = "Show the plan, and change nothing." };

    /// <summary>The query parameter, with which the portal checks again at the moment of the change.</summary>
    public static (string, object?) Parameter(Session session) => ("allow", session.Args.GetValue(AllowOption));

    public static bool IsStrict(Session session) => session.Args.GetValue(AllowOption) is Allowance.None or Allowance.Interruption;

    /// <summary>For a plan that is only shown: with --allow, it fails as the real command would.</summary>
    public static void Check(Session session, Forecast forecast)
    {
        if (session.Args.GetValue(AllowOption) is not null && forecast.Plan.Refusal is { } refusal)
            throw new CliException(ExitCode.Conflict, refusal);
        Enforce(session, forecast);
    }

    /// <summary>Returns if the command may go on.</summary>
    /// <param name="isNamed">The impacts that the command itself asks for, such as the move of a group.</param>
    public static async Task ObtainAsync(Session session, Forecast forecast, Func<Impact, bool>? isNamed = null)
    {
        Enforce(session, forecast);
        PrintObjections(forecast);
        foreach (var impact in PlanView.Impacts(forecast))
            Terminal.Note("warning: " + impact);
        var isSurprising = forecast.Objections.Count + forecast.Plan.Caveats.Count > 0
            || forecast.Plan.Impacts.Any(impact => impact.Effect == ImpactEffect.Stop || isNamed?.Invoke(impact) != true)
            || (!forecast.HasImpacts && forecast.Plan.Moves.Any(move => move.From is not null));
        if (isSurprising && Terminal.IsInteractive && !session.Args.GetValue(YesOption) && session.Args.GetValue(AllowOption) is null
            && !await Terminal.ConfirmAsync("Continue?", session.Cancel))
            throw new CliException(ExitCode.Failed, "Cancelled. Nothing was changed. --yes skips the question.");
    }

    public static void PrintObjections(Forecast forecast)
    {
        foreach (var (i, line) in forecast.Objections.Index())
            Terminal.Note(i == 0 ? "warning: " + line : line);
    }

    private static void Enforce(Session session, Forecast forecast)
    {
        if (!IsStrict(session))
            return;
        if (!forecast.HasImpacts)
            throw Forecast.TooOld("--allow");
        var allowed = session.Args.GetRequiredValue(AllowOption);
        string[] reasons =
            [.. forecast.Objections, .. PlanView.Messages(Allowance.Exceeding(allowed, forecast.Plan.Impacts)), .. forecast.Plan.Caveats];
        if (reasons.Length > 0)
            throw new CliException(ExitCode.Conflict, $"Nothing was changed: --allow {allowed} forbids this.") { Details = reasons };
    }
}
