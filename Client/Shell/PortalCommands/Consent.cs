using System.CommandLine;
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
    private const int MostPlans = 3;

    /// <summary>
    /// Sends a request with the user's consent, which the portal checks at the moment of the change. If the request would by then do
    /// worse than its plan, it is planned and approved again.
    /// </summary>
    /// <param name="announce">Shows a plan and obtains the consent. It is told whether it must make a new one. Null: there is none.</param>
    /// <param name="request">Makes the request from its query.</param>
    /// <param name="isExport">The body began as an export. Only this program knows which later changes came from the same file.</param>
    public static async Task<PortalAnswer> SendAsync(
        Session session, Func<bool, Task<ShownPlan?>> announce, Func<string, PortalRequest> request, bool isTrial = false,
        bool isExport = false)
    {
        for (var plans = 1; ; plans++)
        {
            var forecast = await announce(plans > 1);
            var mayRefuse = forecast is not null && !session.Approval.AllowsAll;
            var stops = Allowance.NeededFor(forecast?.Plan.Impacts ?? []) == Allowance.Stop;
            var accept = mayRefuse && (stops || isExport) ? forecast?.Plan.Consent : null;
            try
            {
                var query = PortalRequest.Query(
                    ("trial", isTrial ? "true" : null), ("allow", session.Args.GetValue(Flags.Allow)), ("accept", accept));
                var answer = await session.Portal.SendAsync(request(query));
                WarnOfUnshown(forecast, answer.Json);
                return answer;
            }
            catch (CliException e) when (mayRefuse && e.ProblemType == Codes.ImpactNotAllowed && plans < MostPlans)
            {
                Terminal.Note("The cluster has changed since that plan was made, so nothing was done. This is the new plan:");
            }
        }
    }

    /// <summary>Another request may have come between the plan and this one.</summary>
    private static void WarnOfUnshown(ShownPlan? shown, JsonNode answer)
    {
        var impacts = (answer["impacts"]?.AsArray() ?? []).Select(CliJson.Read<Impact>)
            .ExceptBy((shown?.Plan.Impacts ?? []).Select(Key), Key).ToList();
        foreach (var message in PlanView.Messages(impacts))
            Terminal.Note("warning: " + message);

        static (string, string, string, string?) Key(Impact impact) => (impact.Kind, impact.Subject, impact.Effect, impact.To);
    }
}
