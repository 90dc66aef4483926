using ClusterPortal.Shared.Formats.Common;

namespace ClusterPortal.Shared.Formats.Keepalived;

/// <summary>Finds the nodes behind the files. A file is one node, unless its conditional lines show that several share it.</summary>
internal static class KeepalivedNodes
{
    /// <summary>Config ids that come from keepalived's option -i rather than from a host name.</summary>
    private static readonly string[] Roles = ["main", "master", "primary", "active", "high", "backup", "secondary", "standby", "low"];

    public static List<KeepalivedFile> Read(ImportContext context)
    {
        var budget = new KeepalivedBudget();
        var sources = context.Each(FormatKind.Keepalived);
        var texts = sources.ToDictionary(source => source, source => new KeepalivedText(context, budget, id: null).Read(source));
        var files = new List<KeepalivedFile>();
        foreach (var (source, id) in context.KnownNodes is { } known ? OwnReaders(texts, known) : Readers(sources, texts, budget))
        {
            var text = id is null ? texts[source] : new KeepalivedText(context, budget, id).Read(source);
            var file = new KeepalivedFile(source, id).Read(KeepalivedBlocks.Read(text.Lines), budget, context.AddressOf);
            if (context.KnownNodes is not null)
                file.Node = source.Path[0];
            if (file.Instances.Count > 0 || file.Services.Count > 0)
                files.Add(file);
            else if (text.Lines is [var first, ..] && id is null && text.Ids.Count == 0 && !source.Lines.Any(line => line.HasError))
                first.Source.Error(first.Column, $"This file has no vrrp_instance and no virtual_server with real servers.");
        }

        return files;
    }

    /// <summary>Gives each file's node a name, and returns the files for which it is only a guess at the host name.</summary>
    /// <param name="hostName">What hosts calls the node's own address.</param>
    public static HashSet<KeepalivedFile> Name(List<KeepalivedFile> files, Func<KeepalivedFile, string?> hostName)
    {
        (Func<KeepalivedFile, string?> Name, bool Sure)[] sources =
        [
            (file => file.Source.Name.Split('/') is [.., var node, "etc", "keepalived", _] ? node : null, true),
            (file => Roles.Contains(file.Id?.TrimEnd([.. "0123456789"]), StringComparer.OrdinalIgnoreCase) ? null : file.Id, true),
            (file => files.Count > 1 && hostName(file) is null ? OwnDirectory(file, files) : null, false),
            (file => file.Globals.RouterId?.Value is [>= 'a' and <= 'z', ..] name && !name.Contains('_', StringComparison.Ordinal)
                ? name : null,
                false),
            (hostName, true),
            (file => file.Source.Path.Length == 2 ? OwnDirectory(file, files) : null, false),
            (file => file.Globals.RouterId?.Value is { } id and not "LVS_DEVEL" && id.Any(char.IsAsciiLetter) ? id : null, false),
            (file => file.Id, false),
            (file => Hints(file.Source).FirstOrDefault(hint => files.Count(other => Hints(other.Source).Contains(hint)) == 1), false),
        ];
        var guessed = files.Where(file => file.Node.Length == 0).ToHashSet();
        foreach (var (nameOf, sure) in sources)
        {
            var offered =
                files.ToLookup(file => nameOf(file) is { Length: > 0 } name ? ImportedNames.Plain(name) : "", StringComparer.Ordinal);
            foreach (var same in offered.Where(same => same.Key.Length > 0 && !files.Exists(file => file.Node == same.Key)))
            {
                if (same.ToList() is not [{ Node: "" } file])
                    continue;
                file.Node = same.Key;
                guessed.ExceptWith(sure ? [file] : []);
            }
        }

        foreach (var file in files.Where(file => file.Node.Length == 0))
            file.Node = Unused(files.ConvertAll(other => other.Node));
        foreach (var file in files)
            file.Globals.RouterId?.Line.Translated($"This node is named {file.Node}. The name must be what uname -n prints there.");
        return guessed;
    }

    public static string Unused(IReadOnlyCollection<string> names) =>
        Enumerable.Range(names.Count(name => name.Length > 0) + 1, int.MaxValue / 2)
        .Select(number => FormattableString.Invariant($"node{number}")).First(name => !names.Contains(name, StringComparer.Ordinal));

    /// <summary>A directory that holds only this node's file, unless it names a role or abbreviates the router_id.</summary>
    private static string? OwnDirectory(KeepalivedFile file, List<KeepalivedFile> files) => file.Source.Path[..^1].LastOrDefault(name =>
        name is not ("etc" or "conf" or "config") && Uri.CheckHostName(name) is UriHostNameType.Dns && name.Any(char.IsAsciiLetter)
        && !name.EndsWith(".sh", StringComparison.Ordinal)
        && !Roles.Append("slave").Contains(name.TrimEnd([.. "-_0123456789"]), StringComparer.OrdinalIgnoreCase)
        && !name.Contains("keepalived", StringComparison.OrdinalIgnoreCase)
        && file.Globals.RouterId?.Value.StartsWith(name + ".", StringComparison.Ordinal) is not true
        && files.Count(other => other.Source.Path.Contains(name, StringComparer.Ordinal)) == 1);

    /// <summary>Each node's file with keepalived's default config id, the host name without its domain.</summary>
    private static List<(SourceFile Source, string? Id)> OwnReaders(
        Dictionary<SourceFile, KeepalivedText> texts, IReadOnlyList<string> nodes)
    {
        var readers = new List<(SourceFile Source, string? Id)>();
        foreach (var (source, text) in texts)
        {
            if (readers.Exists(other => other.Source.Path[0] == source.Path[0])
                || (text.Ids.Count > 0 && !nodes.Any(node => text.Ids.Contains(node.Split('.')[0]))))
                source.Lines[0].Error(1, $"This node has several configurations, or conditional lines that name no node.");
            else
                readers.Add((source, text.Ids.Count > 0 ? source.Path[0].Split('.')[0] : null));
        }

        return readers;
    }

    /// <summary>Each file with the config id for which it is read. Ids that no file claims are further nodes that share a file.</summary>
    private static List<(SourceFile Source, string? Id)> Readers(
        IReadOnlyList<SourceFile> sources, Dictionary<SourceFile, KeepalivedText> texts, KeepalivedBudget budget)
    {
        var open = sources.SelectMany(source => texts[source].Ids).Distinct(StringComparer.Ordinal).ToList();
        if (open.Count > KeepalivedBudget.MostIds)
        {
            budget.Exhaust(sources.First(s => texts[s].Ids.Count > 0).Lines[0],
                $"Conditional lines may name at most {KeepalivedBudget.MostIds} nodes.");
            open.Clear();
        }

        // With one id, the lines without it describe a second node.
        var hasUnnamed = open.Count == 1 && sources.Count == 1;
        var named = sources.ToDictionary(source => source, source => Claim(open.Find(id => Hints(source).Contains(id)
            || texts[source].Lines.Exists(line => line.FirstWord == "router_id" && line.From("router_id".Length).Text == id))));
        var readers = sources.Select(source => (source, named[source] ?? Claim(open.Find(texts[source].Ids.Contains)))).ToList();
        readers.AddRange(open.Select(id => (sources.First(source => texts[source].Ids.Contains(id)), (string?)id)));
        return hasUnnamed ? [.. readers, (sources[0], null)] : readers;

        string? Claim(string? id) => id is not null && open.Remove(id) ? id : null;
    }

    /// <summary>What the file's name and its folders say apart from the usual words: lb1 for keepalived-lb1.conf.</summary>
    private static List<string> Hints(SourceFile source) =>
    [
        .. Enumerable.Reverse(source.Name.Split('/', '\\'))
            .Select(part => part.Replace("keepalived", "", StringComparison.OrdinalIgnoreCase)
                .Replace(".conf", "", StringComparison.OrdinalIgnoreCase).Replace(".txt", "", StringComparison.OrdinalIgnoreCase)
                .Trim('-', '_', '.', ' '))
            .Where(part => part is not ("etc" or "conf") && part.Any(char.IsAsciiLetter)),
    ];
}
