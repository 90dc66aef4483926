using System.Text;
using System.Text.RegularExpressions;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.CutOver;
using static ClusterPortal.Agent.Host.Inspection.CutOver.PredecessorProcess;

namespace ClusterPortal.Agent.Host.Inspection.CutOver;

/// <summary>Collects the predecessors' configuration. Only this host decides which files those are: a request names none.</summary>
/// <param name="root">Put before every path; empty for the host's own files.</param>
internal sealed partial class PredecessorFiles(string root)
{
    public const string Cib = "/var/lib/pacemaker/cib/cib.xml";

    private const int MostFiles = 250;
    private const int MostBytes = 4 * 1024 * 1024;
    private const int MostPatterns = 1_000;

    private readonly Dictionary<string, byte[]> _files = new(StringComparer.Ordinal);
    private long _bytes;
    private int _patterns;

    [GeneratedRegex("""^[ \t]*(?:@\S+[ \t]+)?include[rmwba]?[ \t]+"?(?<path>[^\s"]+)""",
        RegexOptions.Multiline | RegexOptions.ExplicitCapture, 1_000)]
    private static partial Regex Include { get; }

    [GeneratedRegex("""ldirectord::(?<path>[^\s:]+)|name="configfile"\s+value="(?<path>[^"]*ldirectord[^"]*)""",
        RegexOptions.ExplicitCapture, 1_000)]
    private static partial Regex DirectorFile { get; }

    [GeneratedRegex(@"^(?<method>[ \t]*\d+[ \t]+\S+)[ \t]+\S.*$", RegexOptions.Multiline | RegexOptions.ExplicitCapture, 1_000)]
    private static partial Regex Key { get; }

    [GeneratedRegex(@"\{(?<choices>[^{}]*)\}", RegexOptions.ExplicitCapture, 1_000)]
    private static partial Regex Braces { get; }

    [GeneratedRegex(@"\[[^\]]+\]", RegexOptions.None, 1_000)]
    private static partial Regex CharacterClass { get; }

    /// <exception cref="CutOverException">There are too many, or they are too large.</exception>
    public List<ImportFile> Collect(IEnumerable<Predecessor> predecessors)
    {
        foreach (var predecessor in predecessors)
        {
            var words = predecessor.Command ?? [];
            switch (predecessor.Program)
            {
                case Keepalived:
                    AddKeepalived(Path.GetFullPath(ConfigOption(words)
                        ?? "/etc/keepalived/keepalived.conf", predecessor.Directory ?? "/"));
                    break;
                case LinuxHa:
                    AddManager("/etc/ha.d/ha.cf", "/etc/ha.d/haresources", "/etc/ha.d/authkeys", "/etc/hosts");
                    break;
                case Pacemaker:
                    AddManager("/etc/corosync/corosync.conf", Cib, "/etc/hosts");
                    break;
                case Ldirectord:
                    AddDirector(words.FirstOrDefault(word => word.EndsWith(".cf", StringComparison.Ordinal)) ?? "ldirectord.cf");
                    break;
            }
        }

        return [.. _files.Select(file => new ImportFile(file.Key, file.Value))];
    }

    private static string? ConfigOption(IReadOnlyList<string> words) => words.Select((word, i) => word switch
    {
        "-f" or "--use-file" => words.ElementAtOrDefault(i + 1),
        ['-', 'f', .. var rest] => rest,
        _ => word.Split('=', 2) is ["--use-file", var file] ? file : null,
    }).LastOrDefault(file => file is not null);

    private static IEnumerable<string> Paths(Regex pattern, string? text) =>
        pattern.Matches(text ?? "").Select(m => m.Groups["path"].Value);

    private static CutOverException TooMuch() =>
        new($"The configuration has more than {MostFiles} files or 4 MB. Upload it on the Import page instead.");

    private void AddKeepalived(string path)
    {
        foreach (var pattern in Paths(Include, Add(path)))
        {
            foreach (var included in Expand(Path.GetFullPath(pattern, Path.GetDirectoryName(path)!)))
                AddKeepalived(included);
        }
    }

    private void AddManager(params string[] paths)
    {
        foreach (var name in paths.SelectMany(path => Paths(DirectorFile, Add(path))).ToList())
            AddDirector(name);
    }

    private void AddDirector(string name)
    {
        string[] folders = ["/etc/ha.d", "/etc/ha.d/conf", "/etc"];
        if (folders.Select(folder => Path.GetFullPath(name, folder)).FirstOrDefault(path => File.Exists(root + path)) is { } found)
            Add(found);
    }

    /// <summary>The text of a file that is new in the collection; else null.</summary>
    private string? Add(string path)
    {
        if (_files.ContainsKey(path) || !File.Exists(root + path))
            return null;
        var length = (File.ResolveLinkTarget(root + path, returnFinalTarget: true) as FileInfo ?? new FileInfo(root + path)).Length;
        if (_files.Count == MostFiles || (_bytes += length) > MostBytes)
            throw TooMuch();
        // Pipes and devices have no length, and reading one might never end.
        var text = length == 0 ? "" : Encoding.Latin1.GetString(File.ReadAllBytes(root + path));
        // The importer reads only the method, so the key need not leave the node.
        _files[path] =
            Encoding.Latin1.GetBytes(Path.GetFileName(path) == "authkeys" ? Key.Replace(text, "${method} not-collected") : text);
        return text;
    }

    private List<string> Expand(string pattern)
    {
        if (++_patterns > MostPatterns)
            throw TooMuch();
        if (Braces.Match(pattern) is { Success: true } braces)
        {
            return [.. braces.Groups["choices"].Value.Split(',')
                .SelectMany(choice => Expand(pattern[..braces.Index] + choice + pattern[(braces.Index + braces.Length)..]))];
        }

        List<string> paths = [""];
        // A character class matches any character here. The importer applies the exact pattern.
        foreach (var part in CharacterClass.Replace(pattern, "?").Split('/', StringSplitOptions.RemoveEmptyEntries))
        {
            paths = [.. paths.SelectMany(folder => Matches(folder, part)).Take(MostFiles + 1)];
            if (paths.Count > MostFiles)
                throw TooMuch();
        }

        return paths;
    }

    private IEnumerable<string> Matches(string folder, string part) =>
        part.AsSpan().IndexOfAny('*', '?') < 0 ? [$"{folder}/{part}"]
        : !Directory.Exists($"{root}{folder}/") ? []
        : Directory.EnumerateFileSystemEntries($"{root}{folder}/", part, new EnumerationOptions())
            .Select(entry => $"{folder}/{Path.GetFileName(entry)}");
}
