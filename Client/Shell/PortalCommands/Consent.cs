using System.Text.Json.Nodes;
using ClusterPortal.Client.Shell.Portal;
using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Client.Shell.Output;
using ClusterPortal.Client.Shell.Verbs;
using ClusterPortal.Client.Shell.Views;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Shell.PortalCommands;

/// <summary>Binds a request to the plan that <see cref="Approval"/> has let pass.</summary>
internal static class Consent
{
    private const int InternalError = 500;

    /// <summary>A prediction that fails keeps nobody from acting, unless the command needs it.</summary>
    public static async Task<ShownPlan> PlanAsync(Session session, string route, JsonNode? request)
    {
        var needsPlan = session.Args.GetValue(Flags.DryRun) || session.Args.GetValue(Flags.Trial) || session.Approval.IsStrict;
        try
        {
            return ShownPlan.Of(await session.Portal.PostAsync(route, request)).WithObstacles();
        }
        catch (CliException e) when (e.Status == InternalError && !needsPlan)
        {
            return ShownPlan.Unknown with { Remarks = [$"warning: The portal cannot predict what this interrupts. {e.Message}"] };
        }
    }

    /// <summary>Sends a request with the user's consent, which the portal checks at the moment of the change.</summary>
    /// <param name="request">Makes the request from its query.</param>
    public static async Task<PortalAnswer> SendAsync(Session session, ShownPlan plan, Func<string, PortalRequest> request)
    {
        // Only this program knows which later changes came from the same export.
        var needsConsent = Allowance.NeededFor(plan.Plan.Impacts) == Allowance.Stop || plan.File?.Stamp is not null;
        var query = PortalRequest.Query(
            ("trial", IsTrial(session, plan) ? "true" : null),
            ("allow", session.Args.GetValue(Flags.Allow)),
            ("accept", needsConsent && !session.Approval.AllowsAll ? plan.Plan.Consent : null));
        var answer = await session.Portal.SendAsync(request(query));
        WarnOfUnshown(plan, answer.Json);
        return answer;
    }

    public static bool IsTrial(Session session, ShownPlan plan) => session.Args.GetValue(Flags.Trial) && plan.Plan.Changes.Count > 0;

    /// <summary>Another request may have come between the plan and this one.</summary>
    private static void WarnOfUnshown(ShownPlan shown, JsonNode answer)
    {
        var impacts = (answer["impacts"]?.AsArray() ?? []).Select(CliJson.Read<Impact>)
            .ExceptBy(shown.Plan.Impacts.Select(Key), Key).ToList();
        foreach (var message in PlanView.Messages(impacts))
            Terminal.Note("warning: " + message);

        static (string, string, string, string?) Key(Impact impact) => (impact.Kind, impact.Subject, impact.Effect, impact.To);
    }
}
