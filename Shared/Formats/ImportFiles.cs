using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats.Common;
using ClusterPortal.Shared.Formats.Pacemaker.Pcs;

namespace ClusterPortal.Shared.Formats;

/// <summary>The files of one import by format. Those that are not read get one line that says why.</summary>
internal sealed class ImportFiles
{
    /// <summary>XML may be one long line; in other formats such a line is damage, and costly to read.</summary>
    public const int LongestLine = 65_536;

    private readonly List<SourceFile> _all;

    private ImportFiles(List<SourceFile> all) => _all = all;

    public IReadOnlyList<SourceFile> All => _all;

    /// <value>The names, in lower case, by which haresources may call the ldirectord files that are here.</value>
    public IReadOnlySet<string> LdirectordConfigs =>
        _all.Where(f => f.Kind is FormatKind.Ldirectord).Select(f => FormatKinds.LastPart(f.Name)).ToHashSet(StringComparer.Ordinal);

    /// <value>The names of the files that were left out with a warning.</value>
    public List<string> Unread =>
        [.. _all.Where(f => f.IsRefused && f.Lines[0].Warnings.Any()).Select(f => f.Name).Distinct(StringComparer.Ordinal)];

    public SourceFile? One(FormatKind kind) => Each(kind).FirstOrDefault();

    public IEnumerable<SourceFile> Each(FormatKind kind) =>
        _all.Where(f => f.Kind == kind && f is { IsRefused: false, IsIncluded: false });

    public static ImportFiles Open(IReadOnlyList<ImportFile> uploaded)
    {
        var files = new ImportFiles([.. uploaded.SelectMany(f => Parts(f, isAlone: uploaded.Count == 1))]);
        var readable = files._all.FindAll(f => !f.IsRefused);
        foreach (var file in readable)
        {
            file.Kind = FormatSniffer.Of(file);
            if (file.Kind is not FormatKind.Cib && file.Lines.FirstOrDefault(l => l.Text.Length > LongestLine) is { } line)
                file.Refuse(files.Severity(file), $"This line has more than {LongestLine} characters, so the file was not read.",
                    line.Number);
        }
        PcsFiles.MarkContinuations(readable);
        return files;
    }

    /// <summary>Before the readers: decides which files they get.</summary>
    public void Choose(ImportContext context)
    {
        KeepalivedFolders.MarkIncluded(_all);
        new OldCopies(_all, context).LeaveOut();
        var given = _all.Where(f => !f.IsRefused && !HereDocuments.AreIn(f)).Select(f => f.Kind).ToHashSet();
        var unpacked = _all.SelectMany(f => HereDocuments.Unpack(f, given, context)).ToList();
        if (unpacked.Count > _all.Count && unpacked.Count <= ImportLimits.MaxFiles)
        {
            _all.Clear();
            _all.AddRange(unpacked);
            KeepalivedFolders.MarkIncluded(_all);
        }
        IncompletePastes.Refuse(_all);
        Templates.Refuse(_all);
        KeepalivedFolders.MarkFragments(_all);
        RefuseUnusable();
        RefuseCopies();
        RefuseRivals();
    }

    /// <summary>After the readers: says why each remaining file was not read.</summary>
    public void Close()
    {
        var anyRead = _all.Exists(f => f.Kind is not (FormatKind.Unknown or FormatKind.Script) && (!f.IsRefused || f.Lines[0].HasError));
        var partlyRead = _all.Where(f => f is { IsRefused: false, Kind: not (FormatKind.Unknown or FormatKind.Script) })
            .Select(f => f.Lines[0].File).ToHashSet(StringComparer.Ordinal);
        foreach (var file in _all.Where(f => f is { IsRefused: false, WasIncluded: false }))
        {
            if (file.IsIncluded)
                file.Refuse(ImportOutcome.Warning, $"Not read: no include line that applies names this file.");
            else if (file.Kind is FormatKind.Script && FormatSniffer.QuotesConfiguration(file))
                RefuseQuoting(file, anyRead ? ImportOutcome.Warning : ImportOutcome.Error);
            else if (anyRead && DrbdFile.Recognises(file))
                DrbdFile.Account(file);
            else if (file.Kind is FormatKind.Script && anyRead)
                file.Refuse(ImportOutcome.Ignored,
                    $"A script that declares no virtual service. If the cluster runs it, it must stay on the nodes.");
            else if (file.Kind is FormatKind.Unknown && partlyRead.Contains(file.Name))
                file.Refuse(ImportOutcome.Warning, $"This passage is skipped as prose or output. The configuration around it is read.");
            else if (file.Kind is FormatKind.Script or FormatKind.Unknown)
                RefuseUnknown(file, anyRead);
        }
        if (!anyRead && !_all.Exists(f => f.Lines[0].HasError))
            _all.FirstOrDefault()?.Lines[0].Error(1, $"None of the files is a configuration that can be imported.");
    }

    private static List<SourceFile> Parts(ImportFile file, bool isAlone)
    {
        var needed = isAlone || FormatKinds.IsUsualName(FormatKinds.LastPart(file.Name));
        var source = SourceFile.Read(file, needed ? ImportOutcome.Error : ImportOutcome.Warning);
        var last = FormatKinds.LastPart(file.Name);
        if (!needed && (last.StartsWith("readme", StringComparison.Ordinal) || last.EndsWith(".md", StringComparison.Ordinal)))
            return [RefuseDocumentation(source)];
        return source.IsRefused ? [source] : PastedText.Split(source);
    }

    private static SourceFile RefuseDocumentation(SourceFile file) =>
        file.Lines.FirstOrDefault(l => l.Text.Length <= LongestLine && PcsFiles.Configures(l.Clean)) is { } command
            ? file.Refuse(ImportOutcome.Warning, $"Not read, although this documentation has pcs commands. If they built the cluster, "
                + $"import this file alone, or the output of \"pcs cluster cib\".", command.Number)
            : FormatSniffer.QuotesConfiguration(file) ? RefuseQuoting(file, ImportOutcome.Warning)
            : file.Refuse(ImportOutcome.Ignored, $"Not read: this is documentation.");

    private static SourceFile RefuseQuoting(SourceFile file, ImportOutcome outcome) => file.Refuse(outcome,
        $"Not read, although it contains lines of a configuration. If they are in use, import the finished file from the node.");

    private ImportOutcome Severity(SourceFile file) =>
        file.Kind is FormatKind.Unknown or FormatKind.Script && _all.Count > 1 ? ImportOutcome.Warning : ImportOutcome.Error;

    private static void RefuseUnknown(SourceFile file, bool anyRead)
    {
        Sentence unknown = $"Not read: this is not a configuration of keepalived, heartbeat, ldirectord, ipvsadm, Corosync or Pacemaker.";
        if (anyRead)
        {
            file.Refuse(file.Statements.Any() ? ImportOutcome.Warning : ImportOutcome.Ignored, unknown);
            return;
        }

        Sentence remedy = $"Import unchanged copies of /etc/keepalived or /etc/ha.d, or the output of \"ipvsadm -Sn\" or \"cibadmin -Q\".";
        file.Refuse(ImportOutcome.Error, Sentence.Join([unknown, remedy]));
    }

    private void RefuseUnusable()
    {
        var pacemaker = One(FormatKind.Crm) ?? One(FormatKind.Cib);
        foreach (var file in _all.Where(f =>
            f is { IsRefused: false, IsIncluded: false, Kind: not (FormatKind.Unknown or FormatKind.Script) }))
        {
            if (file.Kind is FormatKind.Pcs or FormatKind.Haresources && pacemaker is not null)
                file.Refuse(ImportOutcome.Warning, $"Not read: under Pacemaker, the resources are those of {pacemaker.Name}.");
            else if (!file.Statements.Any() && file.Kind is not FormatKind.Pcs)
                file.Refuse(FormatKinds.Manager(file.Kind) is null && _all.Count > 1 ? ImportOutcome.Ignored : ImportOutcome.Error,
                    $"The file has no statement, only comments or blank lines. Check that it is the right file, or leave it out.");
        }
    }

    /// <summary>Two keepalived nodes may have equal files, and each is a node.</summary>
    private void RefuseCopies()
    {
        var seen = new Dictionary<(FormatKind, string), SourceFile>();
        foreach (var file in _all.Where(f => f is { IsRefused: false, IsIncluded: false }
            && f.Kind is not (FormatKind.Keepalived or FormatKind.Unknown or FormatKind.Script)))
        {
            var key = (file.Kind, string.Join('\n', file.Statements.Select(s => string.Join(' ', Token.Split(s).Select(t => t.Text)))));
            // In Pacemaker's syntax # also begins #uname.
            if (file.Kind is FormatKind.Crm or FormatKind.Cib)
                key.Item2 = string.Join('\n', file.Statements);
            else if (file.Kind is FormatKind.Pcs)
                key.Item2 = file.Text;
            // Within one session, a repeated command may undo what came between.
            if (!seen.TryAdd(key, file) && !(file.Kind is FormatKind.Pcs && seen[key].Lines[0].File == file.Lines[0].File
                && !PcsFiles.Recognises(file)))
                file.Refuse(ImportOutcome.Applied, $"Same as {seen[key].Name}; it counts once.");
        }
    }

    private void RefuseRivals()
    {
        var managed = _all.FindAll(f => f is { IsRefused: false, IsIncluded: false } && FormatKinds.Manager(f.Kind) is not null);
        // Pacemaker also ran on heartbeat, in place of Corosync.
        var onHeartbeat = managed.TrueForAll(f => f.Kind is FormatKind.HaCf or FormatKind.Authkeys or FormatKind.Crm or FormatKind.Cib);
        foreach (var file in managed.Where(f => !onHeartbeat && FormatKinds.Manager(f.Kind) != FormatKinds.Manager(managed[0].Kind)))
            file.Refuse(ImportOutcome.Error,
                $"This is a file of {FormatKinds.Manager(file.Kind)}, and {managed[0].Name} is one of "
                + $"{FormatKinds.Manager(managed[0].Kind)}: import the files of only one product at a time.");
    }
}
