using System.CommandLine;
using System.Text.Json.Nodes;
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
    private const int MostPlans = 3;
    private const int PauseSeconds = 10;

    public static readonly Option<bool> YesOption = new("--yes", "-y") { Description = "Do not ask before service is interrupted." };

    public static readonly Option<string> AllowOption = new Option<string>("--allow")
    {
        Description = "Instead of asking, exit with 7 if the effect is worse than this. An interruption is a restart or a move.",
    }.AcceptOnlyFromAmong(Allowance.None, Allowance.Interruption, Allowance.Stop);

    public static readonly Option<bool> DryRunOption = new("--dry-run") { Description = "Show the plan, and change nothing." };

    public static bool IsStrict(Session session) => session.Args.GetValue(AllowOption) is Allowance.None or Allowance.Interruption;

    /// <summary>For a plan that is only shown: with --allow, it fails as the real command would.</summary>
    public static void Check(Session session, Forecast forecast)
    {
        if (session.Args.GetValue(AllowOption) is not null && forecast.Plan.Refusal is { } refusal)
            throw new CliException(ExitCode.Conflict, refusal);
        Enforce(session, forecast);
    }

    /// <summary>
    /// Sends a request with the user's consent, which the portal checks at the moment of the change. If the request would by then do
    /// worse than the plan that a person has seen, it is planned and asked for again.
    /// </summary>
    /// <param name="announce">Shows a plan and obtains the consent. It is told whether it must make a new one. Null: there is none.</param>
    /// <param name="request">Makes the request from its query.</param>
    public static async Task<PortalAnswer> SendAsync(
        Session session, Func<bool, Task<Forecast?>> announce, Func<string, PortalRequest> request, bool isTrial = false)
    {
        for (var plans = 1; ; plans++)
        {
            var forecast = await announce(plans > 1);
            var accept = Asks(session) ? forecast?.Plan.Consent : null;
            try
            {
                var query = PortalRequest.Query(
                    ("trial", isTrial ? "true" : null), ("allow", session.Args.GetValue(AllowOption)), ("accept", accept));
                var answer = await session.Portal.SendAsync(request(query));
                WarnOfUnshown(forecast, answer.Json);
                return answer;
            }
            catch (CliException e) when (accept is not null && e.ProblemType == Codes.ImpactNotAllowed && plans < MostPlans)
            {
                Terminal.Note("The cluster has changed since that plan was made, so nothing was done. This is the new plan:");
            }
        }
    }

    /// <summary>Returns if the command may go on.</summary>
    /// <param name="isNamed">The impacts that the command itself asks for, such as the move of a group.</param>
    /// <param name="mayAsk">False: 0.3.0 ran this command without a question.</param>
    public static async Task ObtainAsync(Session session, Forecast forecast, Func<Impact, bool>? isNamed = null, bool mayAsk = true)
    {
        Enforce(session, forecast);
        PrintObjections(forecast);
        foreach (var impact in PlanView.Impacts(forecast).Concat(PlanView.Messages(forecast.Plan.LatentImpacts)))
            Terminal.Note("warning: " + impact);
        var unnamed = forecast.Plan.Impacts.Concat(forecast.Plan.LatentImpacts).Where(impact => isNamed?.Invoke(impact) != true).ToList();
        var isSurprising = forecast.Objections.Count + forecast.Plan.Caveats.Count > 0
            || unnamed.Except(forecast.Plan.LatentImpacts).Any(impact => impact.Effect != ImpactEffect.Reset)
            || (!forecast.HasImpacts && forecast.Plan.Moves.Any(move => move.From is not null));
        if (isSurprising && mayAsk)
            await AskAsync(session);
        else if (isSurprising || unnamed.Count > 0)
            await PauseAsync(session);
    }

    /// <summary>After a warning that an earlier release did not give. A question would stop a script that runs on a terminal.</summary>
    public static async Task PauseAsync(Session session)
    {
        if (!Asks(session))
            return;
        Terminal.Note($"Press Ctrl-C within {PauseSeconds} s to change nothing. --yes skips this wait.");
        await Task.Delay(TimeSpan.FromSeconds(PauseSeconds), session.Cancel);
    }

    /// <summary>Returns unless a person at a terminal declines.</summary>
    private static async Task AskAsync(Session session)
    {
        if (Asks(session) && !await Terminal.ConfirmAsync("Continue?", session.Cancel))
            throw new CliException(ExitCode.Failed, "Cancelled. Nothing was changed. --yes skips the question.");
    }

    public static void PrintObjections(Forecast forecast)
    {
        foreach (var (i, line) in forecast.Objections.Index())
            Terminal.Note(i == 0 ? "warning: " + line : line);
    }

    private static bool Asks(Session session) =>
        Terminal.IsInteractive && !session.Args.GetValue(YesOption) && session.Args.GetValue(AllowOption) is null;

    /// <summary>Another request may have come between the plan and this one.</summary>
    private static void WarnOfUnshown(Forecast? shown, JsonNode answer)
    {
        var impacts = (answer["impacts"]?.AsArray() ?? []).Select(CliJson.Read<Impact>)
            .ExceptBy((shown?.Plan.Impacts ?? []).Select(Key), Key).ToList();
        foreach (var message in PlanView.Messages(impacts))
            Terminal.Note("warning: " + message);

        static (string, string, string, string?) Key(Impact impact) => (impact.Kind, impact.Subject, impact.Effect, impact.To);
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
