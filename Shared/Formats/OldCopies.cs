using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats.Common;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Formats;

/// <summary>
/// Leaves out the files that lie beside a configuration without being in use. People name their copies in every way, so the place of
/// a file decides; a well-known ending only spares them the warning.
/// </summary>
internal sealed class OldCopies(List<SourceFile> files, ImportContext context)
{
    /// <summary>"backup" is not among them: it often names the backup node.</summary>
    private static readonly string[] BackupWords =
        ["bak", "old", "orig", "original", "ori", "save", "sample", "example", "default", "dist", "rpmsave", "rpmnew", "dpkg", "ucf"];

    private static readonly string[] Extensions = [".conf", ".cf", ".cfg", ".xml", ".rules", ".txt", ".crm", ".sh"];

    private readonly Dictionary<SourceFile, HashSet<string>> _words = [];

    public void LeaveOut()
    {
        var originals = files.Where(f => f is { IsRefused: false, IsIncluded: false } && f.Statements.Any())
            .OrderBy(f => f.Name.Length).ToList();
        foreach (var file in files)
        {
            if (originals.Find(original => IsBackupOf(file, original)) is not { } current)
                continue;
            // A directory such as db-old may also be a node's.
            if (file.Path[^1] == current.Path[^1] && !file.IsRefused)
                Decide(file, current);
            else
                file.Refuse(ImportOutcome.Ignored, $"Not read: this is a backup or a sample of {current.Name}.");
        }

        foreach (var file in files.Where(f => f is { IsRefused: false, Kind: not (FormatKind.Unknown or FormatKind.Script) }))
        {
            if (originals.Find(original => !original.IsRefused && Displaces(original, file)) is { } current && !IsNamedByCluster(file)
                && (file.Kind is FormatKind.Keepalived || !file.Statements.SequenceEqual(current.Statements, StringComparer.Ordinal)))
                Decide(file, current);
        }
    }

    /// <summary>The ending may be that of a directory, as in lb1.old/ha.cf.</summary>
    private static bool IsBackupOf(SourceFile file, SourceFile original) =>
        file.Path.Length == original.Path.Length
        && file.Path.Zip(original.Path).Where(part => part.First != part.Second).ToList() is [var (name, current)]
        && name.StartsWith(current, StringComparison.Ordinal) && IsBackupEnding(name[current.Length..]);

    private static bool IsBackupEnding(string ending) => ending is ['~', ..]
        || (ending.Length > 6 && ending.All(c => char.IsAsciiDigit(c) || c is '.' or '-' or '_') && ending.Count(c => c == '.') < 2)
        || (ending is ['.' or '-' or '_', ..]
            && BackupWords.Contains(string.Concat(ending.Skip(1).TakeWhile(char.IsAsciiLetter)), StringComparer.OrdinalIgnoreCase));

    private static bool Displaces(SourceFile original, SourceFile file)
    {
        if (file.Kind != original.Kind || file.Name == original.Name || !IsBesideOrBelow(file, original))
            return false;
        if (IsNamedAfter(file.Path[^1], original.Path[^1]))
            return true;
        // The other formats may be spread over several files.
        return !file.IsIncluded && FormatKinds.IsUsualName(original.Path[^1]) && (file.Path[^1] == original.Path[^1]
            || file.Kind is FormatKind.Keepalived or FormatKind.HaCf or FormatKind.Haresources or FormatKind.Authkeys
                or FormatKind.Corosync or FormatKind.Cib);
    }

    private static bool IsBesideOrBelow(SourceFile file, SourceFile other) =>
        file.Path.AsSpan(..^1).StartsWith(other.Path.AsSpan(..^1), StringComparer.Ordinal);

    /// <summary>For lb.conf: lb.conf.1, lb.org, lb-old.conf and "lb (1).conf", but not lb-2.conf.</summary>
    private static bool IsNamedAfter(string name, string original)
    {
        var extension = Array.Find(Extensions, e => original.EndsWith(e, StringComparison.Ordinal)) ?? "";
        var stem = original[..^extension.Length];
        if (name == original || !name.StartsWith(stem, StringComparison.Ordinal))
            return false;
        var rest = name[stem.Length..];
        if (!Array.Exists(Extensions, e => rest.EndsWith(e, StringComparison.Ordinal)))
            return rest is ['.', ..] || IsBackupEnding(rest) || (FormatKinds.IsUsualName(original) && extension.Length == 0);
        return rest is [' ' or '(', ..] || rest.StartsWith(extension + ".", StringComparison.Ordinal)
            || IsBackupEnding(rest[..rest.LastIndexOf('.')]);
    }

    private static IEnumerable<string> Media(SourceFile file) => file.Statements.Select(s => Token.Split(s).ConvertAll(t => t.Text))
        .Where(words => words is ["ucast" or "bcast" or "mcast", ..]).Select(words => string.Join(' ', words));

    /// <summary>The settings in which the nodes of a keepalived pair differ, and which are rarely edited.</summary>
    private static IEnumerable<string> Identity(SourceFile file) => file.Statements.Select(s => Token.Split(s).ConvertAll(t => t.Text))
        .Where(words => words is ["router_id" or "state" or "unicast_src_ip", _, ..]).Select(words => words[1])
        .Distinct(StringComparer.Ordinal);

    private void Decide(SourceFile file, SourceFile current)
    {
        var (key, doubtful) = (KeyOf(file), MayBeAnotherNodes(file, current));
        // Two keepalived files with unrelated names and different identities are two nodes, so they need no answer.
        var suggested = doubtful && file.Kind is FormatKind.Keepalived && !IsNamedAfter(file.Path[^1], current.Path[^1])
            && !Identity(file).SequenceEqual(Identity(current), StringComparer.Ordinal) && file.Path[^1] != current.Path[^1]
            ? "read" : null;
        var answer = !doubtful && !context.Request.Answers.ContainsKey(key) ? null : context.Ask(key, ImportQuestionKind.Choice,
            $"Is {file.Name} in use, such as on another node (read), or is it an old copy of {current.Name} (skip)?",
            required: suggested is null, suggested, choices: ["read", "skip"]) ?? suggested;
        if (answer is "read")
            file.IsMain = true;
        else if (answer is "skip")
            file.Refuse(ImportOutcome.Ignored, $"Not read: this is a backup or a sample of {current.Name}.");
        else
            file.Refuse(ImportOutcome.Warning,
                $"Not read: {current.Name} is the configuration, and nothing includes this file. If it is in use, answer {key}=read.");
    }

    private bool MayBeAnotherNodes(SourceFile file, SourceFile current)
    {
        // Where the nodes have a directory each, nothing in it belongs to another node.
        if (files.Exists(f => f.Kind == file.Kind && f is { IsRefused: false, IsIncluded: false } && !IsBesideOrBelow(f, current)))
            return false;
        if (file.Kind is FormatKind.HaCf)
            return Media(file).Any() && !Media(file).SequenceEqual(Media(current), StringComparer.Ordinal);
        if (file.Kind is not FormatKind.Keepalived)
            return false;
        var (own, other) = (WordsOf(file), WordsOf(current));
        return file.Path[^1] == current.Path[^1] || (own.Contains("include") && other.Contains("include"))
            || (own.Contains("vrrp_instance") == other.Contains("vrrp_instance") && own.Any(word =>
                other.Contains(word) && Addresses.Parse(word) is { } shared && !System.Net.IPAddress.IsLoopback(shared)));
    }

    /// <summary>haresources and the CIB name the ldirectord files and the scripts that they run.</summary>
    private bool IsNamedByCluster(SourceFile file) => file.Kind is FormatKind.Ldirectord or FormatKind.LvsScript
        && !FormatKinds.IsUsualName(file.Path[^1])
        && files.Exists(f => f is { IsRefused: false, Kind: FormatKind.Haresources or FormatKind.Crm or FormatKind.Cib }
            && WordsOf(f).Any(word => word.Split(':').Contains(file.Path[^1], StringComparer.Ordinal)));

    private HashSet<string> WordsOf(SourceFile file) => _words.TryGetValue(file, out var words) ? words
        : _words[file] = file.Statements.SelectMany(s => Token.Split(s, " \t{}/=\"")).Select(t => t.Text)
            .ToHashSet(StringComparer.Ordinal);

    /// <summary>Without the directories that all files share, so that an answer holds wherever they are kept.</summary>
    private string KeyOf(SourceFile file)
    {
        var shared = files.Min(other => other.Path.AsSpan(..^1).CommonPrefixLength(file.Path.AsSpan(..^1), StringComparer.Ordinal));
        var name = string.Join('.', file.Path[shared..]).TakeLast(200);
        return "file." + string.Concat(name.Select(c => char.IsLetterOrDigit(c) || c is '.' or '_' ? c : '-'));
    }
}
