using System.CommandLine;
using System.Text.Json.Nodes;
using ClusterPortal.Client.Cli.Portal;
using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Client.Shell.Files;
using ClusterPortal.Client.Shell.Output;
using ClusterPortal.Client.Shell.Verbs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Cli.Commands;

internal static class ExportCommand
{
    public static Command Build()
    {
        var format = new Option<string>("--format") { Description = "The file format. Default: yaml, or json with -o json." }
            .AcceptOnlyFromAmong("yaml", "json", "heartbeat", "ldirectord", "ipvsadm", "keepalived");
        var revision = Flags.Number("--revision", "number", int.MaxValue, "Export this revision instead of the newest.");
        var directory = new Option<string>("--directory")
        {
            Description = "Write new files there instead of printing.",
            HelpName = "path",
        };
        var isShort = new Option<bool>("--short") { Description = "Leave out the fields that have their default. Only for YAML." };
        var command = new Command("export", "Print the topology for apply, or another product's configuration. Secrets are masked.")
        {
            Session.ClusterArgument, format, revision, directory, isShort,
        };
        return Session.Run(command, async session =>
        {
            var chosen = session.Args.GetValue(format) ?? (session.Printer.IsJson ? "json" : "yaml");
            if (session.Args.GetValue(isShort) && chosen != "yaml")
                throw new CliException(ExitCode.Usage, "--short works only with --format yaml.");
            // YAML is written here, where control characters are escaped without changing the document.
            var cluster = await session.ClusterAsync();
            var path = $"{cluster}/export/{(chosen == "yaml" ? "json" : chosen)}";
            // Asked before the export, so that a change in between counts as a later one.
            var current = await session.Portal.SendAsync(new(HttpMethod.Get, cluster));
            var query = PortalRequest.Query(("revision", session.Args.GetValue(revision)));
            var answer = (await session.Portal.GetAsync(path + query)).AsArray();
            var stamp = ExportStamp.OfContent($"{answer.FirstOrDefault()?["text"]}");
            var seen = session.Args.GetValue(revision) is { } number
                ? await LaterChanges.TryStampOfAsync(session, cluster, number) : ExportStamp.Parse(current.ETag);
            if (chosen == "json")
                Session.BasesOf(current).ExportedAsJson(seen);
            if (chosen == "yaml")
                Session.BasesOf(current).Exported(stamp, seen);
            var files = answer.Select(file => chosen == "yaml"
                ? (Name: "topology.yaml", Lines: Yaml($"{file?["text"]}", stamp, session.Args.GetValue(isShort)))
                : (Name: Path.GetFileName($"{file?["name"]}"), Lines: $"{file?["text"]}".TrimEnd('\n').Split('\n'))).ToList();
            foreach (var lost in answer.SelectMany(file => file?["unsaid"]?.AsArray() ?? []).Select(text => $"{text}")
                .Distinct(StringComparer.Ordinal))
                Terminal.Note($"Not exported: {lost}");
            if (session.Args.GetValue(directory) is { } folder)
                Write(session, files.ConvertAll(file => (Path.Combine(folder, file.Name), file.Lines)));
            else if (chosen is "yaml" or "json")
                Terminal.Lines(files.SelectMany(file => file.Lines));
            else
                session.Printer.Print(answer, () =>
                    files.SelectMany(f => files.Count > 1 ? f.Lines.Prepend($"# ==> {f.Name} <==") : f.Lines));
        });
    }

    private static IEnumerable<string> Yaml(string json, ExportStamp stamp, bool isShort)
    {
        var lines = YamlText.Lines(JsonNode.Parse(!isShort ? json : SparseJson.Write(CanonicalJson.Parse(json).Topology
            ?? throw new CliException(ExitCode.Invalid, "This CLI does not know all of the fields. Upgrade it, or omit --short."))));
        return lines.Prepend(stamp.Comment);
    }

    private static void Write(Session session, List<(string Path, IEnumerable<string> Lines)> files)
    {
        if (files.Select(file => file.Path).FirstOrDefault(Path.Exists) is { } taken)
            throw new CliException(ExitCode.Conflict, $"{taken} exists, so nothing was written. Remove it or choose another directory.");
        foreach (var (path, lines) in files)
        {
            using var file = LocalFiles.CreatePrivate(path);
            file.Write(string.Join('\n', lines) + "\n");
        }

        session.Printer.Print(new JsonArray([.. files.Select(file => JsonValue.Create(file.Path))]), () =>
            files.Select(file => file.Path));
    }
}
