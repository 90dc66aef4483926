using System.CommandLine;
using System.Text.Json.Nodes;
using ClusterPortal.Client.Shell.Files;

namespace ClusterPortal.Client.Cli.Commands;

internal static class ReportCommand
{
    public static Command Build()
    {
        var file = new Option<string>("--file")
        {
            Description = "The new archive. Default: a dated name in the current directory.",
            HelpName = "path",
        };
        var command = new Command("report", "Write an archive of the cluster and its nodes for a support request, without secrets.")
        {
            Session.ClusterArgument, file,
        };
        return Session.Run(command, async session =>
        {
            var (name, content) = await session.Portal.DownloadAsync($"{await session.ClusterAsync()}/report", "application/gzip");
            var path = session.Args.GetValue(file) ?? name;
            await using (var archive = LocalFiles.CreatePrivate(path))
                await archive.BaseStream.WriteAsync(content, session.Cancel);
            session.Printer.Print(new JsonObject { ["file"] = path }, () => [path]);
        });
    }
}
