using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats;

namespace ClusterPortal.Client.Model;

/// <summary>What the import wizard holds: files, name and choices, until a request is made of them.</summary>
public sealed class ImportDraft
{
    public const int MaxBytes = Importer.MaxFileBytes;

    public const int MaxFiles = ImportLimits.MaxFiles;

    private readonly List<ImportFile> _files = [];

    public IReadOnlyList<ImportFile> Files => _files;

    public string Name { get; set; } = "";

    /// <summary>file or default.</summary>
    public string Timing { get; set; } = "file";

    public bool AcceptSplitRisk { get; set; }

    public IReadOnlyList<VoterChoice> Voters { get; private set; } = [];

    /// <value>By the keys of the report's questions.</value>
    public IDictionary<string, string> Answers { get; } = new Dictionary<string, string>(StringComparer.Ordinal);

    public bool Ready => Files.Count > 0 && Name.Trim().Length > 0;

    /// <summary>The nodes' files share their names, so one that differs is kept too, as <c>keepalived-2.conf</c>.</summary>
    public void Add(string name, byte[] content)
    {
        var extension = Path.GetExtension(name);
        var place = Numbered(name[..^extension.Length]).Select(stem => stem + extension)
            .First(one => !_files.Exists(file => file.Name == one && !file.Content.AsSpan().SequenceEqual(content)));
        Remove(place);
        _files.Add(new ImportFile(place, content));
    }

    /// <summary>Moves the paths of one folder to a folder that is not in use, so that no node includes another node's fragments.</summary>
    public IReadOnlyList<string> InOwnFolder(IReadOnlyList<string> paths)
    {
        if (paths is not [var first, ..] || first.Split('/') is not [var folder, _, ..])
            return paths;
        var free = Numbered(folder).First(one => !_files.Exists(file => file.Name.StartsWith(one + "/", StringComparison.Ordinal)));
        return [.. paths.Select(path => $"{free}/{path.Split('/', 2)[^1]}")];
    }

    /// <summary>Whether the limit on all files together leaves room for that many more bytes.</summary>
    public bool HasRoom(long bytes) => _files.Sum(f => (long)f.Content.Length) + bytes <= ImportLimits.MaxBytes;

    public void Paste(string text) => Add(
        Enumerable.Range(1, _files.Count + 1).Select(i => $"pasted-{i}").First(name => !_files.Exists(f => f.Name == name)),
        System.Text.Encoding.UTF8.GetBytes(text));

    public void Remove(string name) => _files.RemoveAll(f => f.Name == name);

    /// <summary>
    /// Shows the voters that a preview proposes. What was chosen and named before stays so.
    /// True if a chosen voter is no longer proposed, so that the preview has to be made again.
    /// </summary>
    public bool Propose(IReadOnlyList<ImportVoter> voters)
    {
        var before = Request().Voters;
        Voters = [.. voters.Select(ChoiceOf)];
        return !before.ToHashSet().SetEquals(Request().Voters);
    }

    public ImportRequest Request() => new()
    {
        Name = Name.Trim(),
        Files = [.. Files],
        Timing = Timing,
        Answers = Answers.Where(a => a.Value.Length > 0).ToDictionary(StringComparer.Ordinal),
        AcceptSplitRisk = AcceptSplitRisk,
        Voters = [.. Voters.Where(v => v.Votes && v.Name.Trim().Length > 0).Select(v => new ImportVoter(v.Name.Trim(), v.Address))],
    };

    private IEnumerable<string> Numbered(string name) => Enumerable.Range(2, _files.Count).Select(i => $"{name}-{i}").Prepend(name);

    /// <summary>A proposal votes only once the user chooses it, because a voter without an agent can cost the quorum.</summary>
    private VoterChoice ChoiceOf(ImportVoter voter) =>
        Voters.FirstOrDefault(choice => choice.Address == voter.Address) ?? new(voter.Address) { Name = voter.Name };
}

/// <summary>A real server that could vote.</summary>
public sealed class VoterChoice(string address)
{
    public string Address => address;

    public string Name { get; set; } = "";

    public bool Votes { get; set; }
}
