using System.Text.Json.Nodes;
using ClusterPortal.Client.Shell.Portal;
using ClusterPortal.Client.Shell.Output;
using ClusterPortal.Client.Shell.Verbs;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.CutOver;

namespace ClusterPortal.Client.Shell.PortalCommands;

/// <summary>Starts a take-over or its preflight. A take-over cannot be cancelled, so a person sees its warnings first.</summary>
internal static class TakeOverStart
{
    public static bool Handles(string kind) => kind is OperationKind.TakeOver or OperationKind.CheckTakeOver;

    public static async Task<JsonNode?> StartAsync(Session session, string cluster, string kind, JsonObject body)
    {
        var allow = session.Args.GetValue(Flags.Allow);
        if (kind == OperationKind.TakeOver && session.Approval.Asks
            && !session.Args.GetValue(Flags.NoWait) && session.Args.GetValue(Flags.Timeout) is null)
        {
            var check = await session.Portal.PostAsync($"{cluster}/actions/{OperationKind.CheckTakeOver}", body);
            var warnings = CliJson.Read<ClusterOperation>(await Operations.WaitAsync(session, cluster, check)).Findings
                .Where(finding => finding.StartsWith(TakeOverTerms.WarningPrefix, StringComparison.Ordinal)).ToList();
            session.Continues = null;
            warnings.ForEach(Terminal.Note);
            if (warnings.Count > 0)
                await session.Approval.AskAsync();
        }

        return await session.Portal.PostAsync($"{cluster}/actions/{kind}{PortalRequest.Query(("allow", allow))}", body);
    }
}
