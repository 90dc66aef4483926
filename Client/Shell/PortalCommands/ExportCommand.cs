using System.Text.Json.Nodes;
using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Client.Shell.Output;
using ClusterPortal.Client.Shell.Portal;
using ClusterPortal.Client.Shell.Verbs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Shell.PortalCommands;

internal static class ExportCommand
{
    public static async Task RunAsync(Session session)
    {
        var (format, revision) = (ExportVerb.FormatOf(session.Args), session.Args.GetValue(ExportVerb.Revision));
        // YAML is written here, where control characters are escaped without changing the document.
        var cluster = await session.ClusterAsync();
        var path = $"{cluster}/export/{(format == "yaml" ? "json" : format)}";
        // Asked before the export, so that a change in between counts as a later one.
        var current = await session.Portal.SendAsync(new(HttpMethod.Get, cluster));
        var files = (await session.Portal.GetAsync(path + PortalRequest.Query(("revision", revision)))).AsArray();
        var text = $"{files.FirstOrDefault()?["text"]}";
        var seen = revision is { } number ? await LaterChanges.TryStampOfAsync(session, cluster, number) : ExportStamp.Parse(current.ETag);
        if (format == "json")
            Session.BasesOf(current).ExportedAsJson(seen);
        if (format == "yaml")
        {
            var stamp = ExportStamp.OfContent(text);
            Session.BasesOf(current).Exported(stamp, seen);
            var yaml = string.Join('\n', Yaml(text, stamp, session.Args.GetValue(ExportVerb.IsShort)));
            files = new JsonArray(new JsonObject { ["name"] = "topology.yaml", ["text"] = yaml });
        }

        ExportVerb.Print(session.Args, files);
    }

    private static IEnumerable<string> Yaml(string json, ExportStamp stamp, bool isShort)
    {
        var lines = YamlText.Lines(JsonNode.Parse(!isShort ? json : SparseJson.Write(CanonicalJson.Parse(json).Topology
            ?? throw new CliException(ExitCode.Invalid, "This CLI does not know all of the fields. Upgrade it, or omit --short."))));
        return lines.Prepend(stamp.Comment);
    }
}
