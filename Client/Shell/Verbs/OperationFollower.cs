using System.CommandLine;
using System.Text.Json.Nodes;
using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Client.Shell.Output;
using ClusterPortal.Client.Shell.Portal;
using ClusterPortal.Client.Shell.Views;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Shell.Verbs;

/// <summary>Follows an operation to its end, with progress on standard error, and prints its result.</summary>
internal sealed class OperationFollower(ParseResult args, FollowedOperation followed, CancellationToken cancel)
{
    private readonly Dictionary<string, string> _shown = new(StringComparer.Ordinal);

    /// <param name="isCancelled">The user has asked for its end, so that counts as success.</param>
    public async Task FollowAsync(bool isCancelled = false)
    {
        var json = args.GetValue(Flags.NoWait) ? followed.Started : await WaitAsync();
        var operation = CliJson.Read<ClusterOperation>(json);
        var summary = $"{NameOf(operation)}: {Wording.Of(operation.State)}";
        if (operation.StoppedGroups is [_, ..] stopped)
            summary += $", but {string.Join(", ", stopped)} {(stopped.Count == 1 ? "stays" : "stay")} stopped";
        new Printer(args.GetRequiredValue(Flags.Output))
            .Print(json, () => [.. operation.Findings, operation.EndedAt is null ? $"{summary} ({operation.Id})" : summary]);
        var isWanted = isCancelled
            ? operation.State is OperationState.Cancelled or OperationState.RolledBack
            : operation is { State: OperationState.Done, Shortfall: null };
        if (operation.EndedAt is null)
            Terminal.Note($"{CommandWait.Skipped} {followed.Continuation()}");
        else if (!isWanted)
            throw new CliException(ExitCode.Failed, operation.Error ?? operation.Shortfall ?? summary + ".");
    }

    /// <returns>The operation at its end.</returns>
    public async Task<JsonNode> WaitAsync()
    {
        var wait = new CommandWait(args.GetValue(Flags.Timeout), cancel);
        var json = followed.Started;
        while (true)
        {
            var operation = CliJson.Read<ClusterOperation>(json);
            var hasTimedOut = wait.HasTimedOut;
            if (hasTimedOut || wait.IsLong || operation is { EndedAt: not null, State: not OperationState.Done })
                ShowProgress(operation, wait.Elapsed);
            if (operation.EndedAt is not null)
                return json;
            if (hasTimedOut)
                throw new CliException(ExitCode.TimedOut, $"{NameOf(operation)} has not ended in time. {followed.Continuation()}");
            await wait.PauseAsync();
            json = await wait.TryAsync(followed.ReadAsync, followed.Continuation()) ?? json;
        }
    }

    private string NameOf(ClusterOperation operation) => $"{operation.Kind} {followed.Subject ?? operation.Subject}";

    private void ShowProgress(ClusterOperation operation, TimeSpan elapsed)
    {
        foreach (var step in operation.Steps.Where(step => step.State != OperationState.Waiting || step.Detail.Length > 0))
        {
            var line = $"{step.Name}: {Wording.Of(step.State)}{(step.Detail.Length > 0 ? ", " + step.Detail : "")}";
            if (_shown.GetValueOrDefault(step.Name) != line)
                Terminal.Note($"[{elapsed.TotalSeconds,5:0.0} s] {line}");
            _shown[step.Name] = line;
        }
    }
}
