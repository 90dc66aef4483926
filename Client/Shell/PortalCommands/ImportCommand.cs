using System.CommandLine;
using ClusterPortal.Client.Shell.Portal;
using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Client.Shell.Files;
using ClusterPortal.Client.Shell.Output;
using ClusterPortal.Client.Shell.Views;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats;

namespace ClusterPortal.Client.Shell.PortalCommands;

internal static class ImportCommand
{
    private const int MostVoters = 32;

    public static Command Build()
    {
        var paths = new Argument<string[]>("files")
        {
            Description = "Configuration files, directories that hold them, or - for pasted text.",
            Arity = ArgumentArity.OneOrMore,
        };
        var name = new Option<string>("--name") { Description = "The new cluster's name. Default: as with --cluster." };
        var dryRun = new Option<bool>("--dry-run") { Description = "Only print the report. With -o json, it lists every line." };
        var timing = new Option<string>("--timing")
        {
            Description = "Keep the heartbeat timing of the files, or use ClusterPortal's faster default.",
            DefaultValueFactory = _ => "file",
        }.AcceptOnlyFromAmong("file", "default");
        var risk = new Option<bool>("--accept-split-risk")
        {
            Description = "Accept the split-brain risk of two nodes without a third vote.",
        };
        var voters = new Option<string[]>("--voter")
        {
            Description = "A real server that will run an agent and vote. Can be repeated.",
            HelpName = "name=address",
        };
        var answers =
            new Option<string[]>("--answer") { Description = "A value that the files lack. Can be repeated.", HelpName = "key=value" };
        var answerFile =
            new Option<string>("--answers") { Description = "A file with one key=value a line, for secrets.", HelpName = "file" };
        var command = new Command("import", "Create a cluster from heartbeat, ldirectord, ipvsadm, keepalived or Pacemaker files.")
        {
            paths, name, dryRun, timing, risk, voters, answers, answerFile,
        };
        return Session.Run(command, session => ImportAsync(session, session.Args.GetValue(dryRun), new ImportRequest
        {
            Name = session.Args.GetValue(name) ?? session.NamedCluster
                ?? throw new CliException(ExitCode.Usage, "Give the new cluster a name with --name."),
            Files = Read(session.Args.GetRequiredValue(paths)),
            Timing = session.Args.GetRequiredValue(timing),
            AcceptSplitRisk = session.Args.GetValue(risk),
            Voters = [.. (session.Args.GetValue(voters) ?? []).Select(Voter)],
            Answers = Answers(session.Args.GetValue(answerFile), session.Args.GetValue(answers) ?? []),
        }));
    }

    private static async Task ImportAsync(Session session, bool isDryRun, ImportRequest request)
    {
        var body = CliJson.Write(request);
        var printsAllLines = isDryRun && !session.Printer.IsTable;
        var preview = await session.Portal.PostAsync(printsAllLines ? "import?dryRun=true" : "import?dryRun=true&brief=true", body);
        var report = CliJson.Read<ImportReport>(preview);
        if (isDryRun)
            session.Printer.Print(preview, () => ImportText.Groups(report));
        string[] findings =
        [
            .. isDryRun ? ImportText.Findings(report) : ImportText.Summary(report),
            .. report.Notes.Where(note => report.Differences.All(d => d.Message != note.Message)).Select(note => "note: " + note.Message),
            .. report.PossibleVoters.Where(possible => request.Voters.All(voter => voter.Address != possible.Address))
                .Take(MostVoters).Select(v => $"note: a real server can vote: --voter {v.Name}={v.Address}"),
            .. report.Lines.Where(line => line.Outcome is ImportOutcome.Error).Select(Describe),
            .. report.Problems.Select(problem => $"{problem.Severity}: {problem.Pointer}: {problem.Message}"),
        ];
        Array.ForEach(findings, Terminal.Note);
        if (ImportText.HasErrors(report))
            throw new CliException(ExitCode.Invalid, "The files cannot be imported, and nothing was created. Fix the errors shown above.");
        if (isDryRun)
        {
            Terminal.Note("Nothing was created. To create the cluster, run the command without --dry-run.");
            return;
        }

        var created = await session.Portal.PostAsync("import", body);
        session.Printer.Print(created, () =>
            [$"Created cluster {created["name"]}. Add each node from the dashboard, or with \"clusterportal create node-command\"."]);
    }

    private static string Describe(ImportLine line) =>
        $"{line.File}:{line.Line}:{line.Column}: {Wording.Of(line.Outcome)}: {line.Message}";

    private static ImportVoter Voter(string text) => text.Split('=', 2) is [{ Length: > 0 } name, { Length: > 0 } address]
        ? new ImportVoter(name, address)
        : throw new CliException(ExitCode.Usage, $"--voter takes NAME=ADDRESS, such as web1=192.0.2.21, not \"{text}\".");

    private static Dictionary<string, string> Answers(string? file, string[] given)
    {
        try
        {
            var lines = file is null ? [] : ImportText.AnswerLines(file, LocalFiles.Read(file, Importer.MaxFileBytes));
            return ImportText.Answers([.. lines, .. given]);
        }
        catch (FormatException e)
        {
            throw new CliException(ExitCode.Usage, e.Message);
        }
    }

    private static List<ImportFile> Read(string[] paths)
    {
        var (files, bytes) = (new List<ImportFile>(), 0L);
        foreach (var path in Find(paths))
        {
            // Without the mode: these are usually copies, and the key in authkeys is not imported.
            files.Add(new ImportFile(path, LocalFiles.Read(path, paths.Contains(path) ? Importer.MaxFileBytes : ImportLimits.MaxBytes)));
            if ((bytes += files[^1].Content.Length) > ImportLimits.MaxBytes)
                throw new CliException(ExitCode.Invalid,
                    $"An import takes at most {ImportLimits.MaxBytes} bytes. Name the files one by one.");
        }
        return files;
    }

    private static IReadOnlyList<string> Find(string[] paths)
    {
        try
        {
            return ImportText.FilesOf(paths) is { Count: > 0 and <= ImportLimits.MaxFiles } found
                ? found
                : throw new CliException(ExitCode.Invalid,
                $"An import takes 1 to {ImportLimits.MaxFiles} files. Name the files one by one.");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new CliException(ExitCode.Invalid, $"Cannot list the files: {e.Message} Check the path and its permissions.");
        }
    }
}
