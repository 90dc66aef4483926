using System.Text.Json.Nodes;
using ClusterPortal.Client.Shell.Portal;
using ClusterPortal.Client.Shell.Output;
using ClusterPortal.Client.Shell.Verbs;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.CutOver;

namespace ClusterPortal.Client.Shell.PortalCommands;

/// <summary>A take-over cannot be cancelled, so a person sees the warnings of its preflight first.</summary>
internal static class TakeOverStart
{
    public static async Task WarnAsync(Session session, string cluster, JsonObject body)
    {
        if (!session.Approval.Asks || session.Args.GetValue(Flags.NoWait) || session.Args.GetValue(Flags.Timeout) is not null)
            return;
        var check = await session.Portal.PostAsync($"{cluster}/actions/{OperationKind.CheckTakeOver}", body);
        var ended = await new OperationFollower(session.Args, Operations.Followed(session, cluster, check), session.Cancel).WaitAsync();
        var warnings = CliJson.Read<ClusterOperation>(ended).Findings
            .Where(finding => finding.StartsWith(TakeOverTerms.WarningPrefix, StringComparison.Ordinal)).ToList();
        session.Continues = null;
        warnings.ForEach(Terminal.Note);
        if (warnings.Count > 0)
            await session.Approval.AskAsync();
    }
}
