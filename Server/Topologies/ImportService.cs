using ClusterPortal.Server.Access;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Topologies;

/// <summary>Reads the files of a predecessor, and makes a cluster of them when nothing stands against it.</summary>
public sealed class ImportService(TopologyService topologies)
{
    public const int MaxFiles = ImportLimits.MaxFiles;

    /// <summary>A file with more is of another kind, and a report of every line helps nobody.</summary>
    private const int MostWrongLines = 1_000;

    /// <summary>The report, with the topology's secrets hidden.</summary>
    public async Task<Answer<ImportReport>> PreviewAsync(Actor actor, ImportRequest request, CancellationToken cancellationToken)
    {
        var read = Read(request);
        if (read.Value is not { Topology: { } topology } report)
            return read;
        var duplicates = TopologyRules.Forbid(report.Problems) ? [] : await topologies.DuplicatesAsync(actor, topology, cancellationToken);
        return Answers.Ok(report with { Topology = Secrets.Hide(topology), Problems = [.. report.Problems, .. duplicates] });
    }

    internal static Answer<ImportReport> Read(ImportRequest request)
    {
        if (Mistake(request) is { } mistake)
            return Answers.Not<ImportReport>(Codes.Invalid, mistake.Said!, [mistake]);
        var report = Importer.Read(request);
        return report.Lines.Count(l => l.Outcome == ImportOutcome.Error) is > MostWrongLines and var wrong
            ? Answers.Not<ImportReport>(Codes.Invalid, $"{wrong} lines cannot be imported. Check that these are the right files.",
                WrongLines(report))
            : Answers.Ok(report);
    }

    public async Task<Answer<ClusterInfo>> ImportAsync(Actor actor, ImportRequest request, CancellationToken cancellationToken)
    {
        var preview = Read(request);
        if (preview.Error is { } error)
            return new(null, error);
        var report = preview.Value!;
        var problems = ProblemLimits.First([.. report.Problems, .. WrongLines(report)]);
        if (report.Topology is not { } topology || problems.Any(p => p.Severity == "error"))
            return Answers.Not<ClusterInfo>(Codes.Invalid, $"The files cannot be imported as they are; dryRun=true lists every line.", problems);
        return await topologies.CreateAsync(actor, topology,
            Sentence.Text($"imported from {string.Join(", ", request.Files.Take(32).Select(f => f.Name))}"), cancellationToken);
    }

    private static IReadOnlyList<ValidationProblem> WrongLines(ImportReport report) => ProblemLimits.First(report.Lines
        .Where(l => l.Outcome == ImportOutcome.Error).Take(ProblemLimits.Most)
        .Select(l => new ValidationProblem("", "import-line", $"{l.File}, line {l.Line}, column {l.Column}: {l.Message}")));

    /// <summary>One large file among others, such as a log in a folder, is a line of the report instead.</summary>
    private static ValidationProblem? Mistake(ImportRequest request) => ImportLimits.Check(request)
        ?? (request.Files is [{ Content.Length: > Importer.MaxFileBytes } file]
            ? ValidationProblem.Of("/files/0", "too-long",
            $"{file.Name} has {file.Content.Length} bytes; at most {Importer.MaxFileBytes} are read.")
            : null);
}
