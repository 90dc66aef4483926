using System.CommandLine;
using System.Text.Json.Nodes;
using ClusterPortal.Client.Shell.Files;
using ClusterPortal.Client.Shell.Output;

namespace ClusterPortal.Client.Shell.Verbs;

/// <summary>The options and the output of <c>report</c>.</summary>
internal static class ReportVerb
{
    private static readonly Option<string> File = new("--file")
    {
        Description = "The new archive. Default: a dated name in the current directory.",
        HelpName = "path",
    };

    public static Command Build() =>
        new("report", "Write an archive for a support request, without secrets: of the whole cluster, or on a node of that node.")
        {
            Flags.ClusterArgument, File,
        };

    public static async Task RunAsync(ParseResult args, IClusterReader reader, Printer printer)
    {
        var (name, content) = await reader.ReportAsync();
        var path = args.GetValue(File) ?? name;
        await using (var archive = LocalFiles.CreatePrivate(path))
            await archive.BaseStream.WriteAsync(content);
        printer.Print(new JsonObject { ["file"] = path }, () => [path]);
    }
}
