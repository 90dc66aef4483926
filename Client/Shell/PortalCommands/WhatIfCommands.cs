using ClusterPortal.Client.Shell.Portal;
using ClusterPortal.Client.Shell.Verbs;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Shell.PortalCommands;

/// <summary>The prediction of faults.</summary>
internal static class WhatIfCommands
{
    public static async Task PreviewAsync(Session session)
    {
        var question = CliJson.Write(PreviewVerb.Question(session.Args));
        var json = await session.Portal.PostAsync(await session.ClusterAsync() + "/preview", question);
        session.Printer.Print(json, () => PreviewVerb.Lines(CliJson.Read<WhatIfAnswer>(json)));
    }
}
