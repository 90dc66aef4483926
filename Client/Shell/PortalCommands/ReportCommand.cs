using ClusterPortal.Client.Shell.Files;
using ClusterPortal.Client.Shell.Verbs;

namespace ClusterPortal.Client.Shell.PortalCommands;

internal static class ReportCommand
{
    public static async Task RunAsync(Session session)
    {
        var (name, content) = await session.Portal.DownloadAsync($"{await session.ClusterAsync()}/report", "application/gzip");
        var path = session.Args.GetValue(ReportVerb.File) ?? name;
        await using (var archive = LocalFiles.CreatePrivate(path))
            await archive.BaseStream.WriteAsync(content, session.Cancel);
        ReportVerb.Print(path, session.Printer);
    }
}
