using System.CommandLine;
using System.Globalization;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats;

namespace ClusterPortal.Agent.Host.Cli;

/// <summary><c>check-config</c>: what an import would make of files, line by line.</summary>
internal static class CheckConfigCommand
{
    public static Command Build()
    {
        var files = new Argument<string[]>(
            "FILE")
        { Description = "Configuration files, or directories that contain them.", Arity = ArgumentArity.OneOrMore };
        var answers =
            new Option<string[]>("--answer") { Description = "A value that the files lack. Can be repeated.", HelpName = "key=value" };
        var answerFile =
            new Option<string>("--answers") { Description = "A file with one key=value a line, for secrets.", HelpName = "file" };
        var command =
            new Command("check-config", "Check configuration files as an import would, and report errors with file, line and column.")
        {
            files, answers, answerFile,
        };
        command.SetAction(parsed => Check(parsed.GetRequiredValue(files), Console.Out,
        [
            .. parsed.GetValue(answerFile) is { } path ? AnswerLines(path) : [],
            .. parsed.GetValue(answers) ?? [],
        ]));
        return command;
    }

    /// <returns>The exit code.</returns>
    internal static int Check(IReadOnlyList<string> paths, TextWriter output, IReadOnlyList<string>? answers = null)
    {
        // That two nodes may both run is for whoever imports them to accept; a note says it here.
        var request = new ImportRequest { Name = "check", Files = Files(paths), AcceptSplitRisk = true, Answers = Answers(answers ?? []) };
        var report = Importer.Read(request);
        // The summary leaves out the other warnings, because each follows with its file, line and column.
        var summarised = report with { Lines = [.. report.Lines.Where(line => line.Outcome is not ImportOutcome.Warning)] };
        foreach (var line in ImportText.Summary(summarised))
            output.WriteLine(line);
        foreach (var line in report.Lines.Where(l => l.Outcome is ImportOutcome.Error or ImportOutcome.Warning or ImportOutcome.Ignored))
            output.WriteLine($"{line.File}:{line.Line}:{line.Column}: {line.Outcome.ToString().ToLowerInvariant()}: {line.Message}");
        foreach (var file in request.Files.Where(f => Path.GetFileName(f.Name) == "authkeys" && IsOpenToOthers(f.Name)))
            output.WriteLine(
                $"{file.Name}:1:1: warning: Bad permissions on keyfile, 600 recommended. "
                + $"heartbeat refuses it; the import does not take its keys.");
        foreach (var problem in report.Problems)
            output.WriteLine($"{problem.Pointer}: {problem.Severity}: {problem.Message}");
        foreach (var note in report.Notes.Where(n => !n.Differs))
            output.WriteLine($"note: {note.Message}");
        var errors = report.Lines.Count(l => l.Outcome == ImportOutcome.Error) + report.Problems.Count(p => p.Severity == "error");
        output.WriteLine(string.Create(CultureInfo.InvariantCulture,
            $"{report.Lines.Count} lines of {request.Files.Count} files, {errors} errors"));
        return errors == 0 ? ExitCodes.Ok : ExitCodes.ConfigErrors;
    }

    private static bool IsOpenToOthers(string path) => ((int)File.GetUnixFileMode(path) & 0b000_111_111) != 0;

    internal static Dictionary<string, string> Answers(IReadOnlyList<string> texts)
    {
        try
        {
            return ImportText.Answers(texts);
        }
        catch (FormatException e)
        {
            throw new AgentException(e.Message, e);
        }
    }

    /// <summary>Stops once the files exceed the import's limit, which then refuses them.</summary>
    internal static List<ImportFile> Files(IReadOnlyList<string> paths)
    {
        var (files, bytes) = (new List<ImportFile>(), 0L);
        foreach (var path in Reading(string.Join(", ", paths), () => ImportText.FilesOf(paths))
            .TakeWhile(_ => bytes <= ImportLimits.MaxBytes))
        {
            files.Add(new ImportFile(path, Reading(path, () => Read(path))));
            bytes += files[^1].Content.Length;
        }
        return files;
    }

    private static string[] AnswerLines(string path)
    {
        try
        {
            return ImportText.AnswerLines(path, Reading(path, () => Read(path)));
        }
        catch (FormatException e)
        {
            throw new AgentException(e.Message, ExitCodes.Usage);
        }
    }

    /// <summary>At most a little more than the import's limit, because a device or a pipe may never end.</summary>
    private static byte[] Read(string path)
    {
        using var source = File.OpenRead(path);
        using var content = new MemoryStream();
        var buffer = new byte[64 * 1024];
        for (int length; content.Length <= ImportLimits.MaxBytes && (length = source.Read(buffer)) > 0;)
            content.Write(buffer, 0, length);
        return content.ToArray();
    }

    private static T Reading<T>(string path, Func<T> read)
    {
        try
        {
            return read();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new AgentException($"{path} cannot be read: {e.Message}", e);
        }
    }
}
