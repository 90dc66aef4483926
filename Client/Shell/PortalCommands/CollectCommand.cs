using System.CommandLine;
using ClusterPortal.Client.Shell.Portal;
using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Client.Shell.Output;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Shell.PortalCommands;

internal static class CollectCommand
{
    public static Command Build()
    {
        var dryRun = new Option<bool>("--dry-run") { Description = "Show the report and save nothing." };
        var timing = new Option<string>("--timing") { Description = "As for import.", DefaultValueFactory = _ => "file" }
            .AcceptOnlyFromAmong("file", "default");
        var risk =
            new Option<bool>("--accept-split-risk") { Description = "Accept the split-brain risk of two nodes without a third vote." };
        var voters =
            new Option<string[]>("--voter") { Description = "An additional voting node. Can be repeated.", HelpName = "name=address" };
        var answers =
            new Option<string[]>("--answer") { Description = "A value that the files lack. Can be repeated.", HelpName = "key=value" };
        var command = new Command("collect", "Import the files that the observing agents find on their nodes, as a new revision.")
        {
            dryRun, timing, risk, voters, answers,
        };
        return Session.Run(command, session => CollectAsync(session, session.Args.GetValue(dryRun), new CollectRequest(
            session.Args.GetRequiredValue(timing),
            session.Args.GetValue(risk),
            [.. Pairs(session, voters).Select(pair => new ImportVoter(pair.Key, pair.Value))],
            Pairs(session, answers))));
    }

    private static async Task CollectAsync(Session session, bool isDryRun, CollectRequest request)
    {
        var path = await session.ClusterAsync() + "/collect";
        var answer = await session.Portal.PostAsync(path + "?dryRun=true", CliJson.Write(request));
        var report = CliJson.Read<ImportReport>(answer);
        List<string> errors =
        [
            .. report.Lines.Where(line => line.Outcome == ImportOutcome.Error)
            .Select(line => $"{line.File}:{line.Line}: error: {line.Message}"),
            .. report.Problems.Where(problem => problem.Severity == "error").Select(problem => $"error: {problem.Message}"),
        ];
        var isValid = errors.Count == 0 && report.Topology is not null;
        if (isValid && !isDryRun)
            answer = await session.Portal.PostAsync(path, CliJson.Write(request));
        string[] findings =
        [
            .. report.Lines.Select(line => "read: " + line.File).Distinct(StringComparer.Ordinal),
            .. report.Differences.Select(difference => "differs: " + difference.Message),
            .. report.Questions.Where(question => !question.Answered)
            .Select(question => $"--answer {question.Key}=...: {question.Message}"),
            .. errors,
        ];
        Array.ForEach(findings, Terminal.Note);
        if (!isValid)
            throw new CliException(ExitCode.Invalid, "The collected files cannot be imported as they are, and nothing was saved.");
        session.Printer.Print(answer, () => [isDryRun ? "The files can be imported." : "Saved as a new revision."]);
    }

    private static Dictionary<string, string> Pairs(Session session, Option<string[]> option)
    {
        var pairs = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var parts in (session.Args.GetValue(option) ?? []).Select(text => text.Split('=', 2)))
            pairs[parts[0]] = parts.ElementAtOrDefault(1)
                ?? throw new CliException(ExitCode.Usage, $"{option.Name} takes {option.HelpName}.");
        return pairs;
    }
}
