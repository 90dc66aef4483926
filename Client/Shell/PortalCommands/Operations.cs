using System.CommandLine;
using System.Diagnostics;
using System.Text.Json.Nodes;
using ClusterPortal.Client.Shell.Portal;
using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Client.Shell.Output;
using ClusterPortal.Client.Shell.Verbs;
using ClusterPortal.Client.Shell.Views;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Shell.PortalCommands;

/// <summary>Follows a long operation to its end, with progress on standard error.</summary>
internal static class Operations
{
    private static readonly Argument<Guid> Id = new("operation") { Description = "The operation's id; \"get operations\" lists them." };
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan LongestOutage = TimeSpan.FromMinutes(2);

    public static Command Wait() =>
        Session.Run(new Command("wait", "Show an operation's progress until it ends.") { Id, Flags.Timeout }, async session =>
        {
            var cluster = await session.ClusterAsync();
            await FollowAsync(session, cluster, await session.Portal.GetAsync($"{cluster}/operations/{session.Args.GetValue(Id)}"));
        });

    public static Command Cancel()
    {
        const string description =
            "Cancel an operation. A staged rollout is rolled back, a drill ends, and any other action is no longer tracked.";
        var command = new Command("cancel", description) { Id, Flags.NoWait, Flags.Timeout };
        Array.ForEach(ActionForecast.Options, command.Add);
        return Session.Run(command, async session =>
        {
            var cluster = await session.ClusterAsync();
            if (await ActionForecast.CancelAsync(session, cluster, session.Args.GetValue(Id)) is { } asked)
                await FollowAsync(session, cluster, asked, isCancelled: true);
        });
    }

    public static async Task FollowAsync(Session session, string cluster, JsonNode started, bool isCancelled = false)
    {
        var json = session.Args.GetValue(Flags.NoWait) ? started : await WaitAsync(session, cluster, started);
        var operation = CliJson.Read<ClusterOperation>(json);
        var summary = $"{operation.Kind} {operation.Subject}: {Wording.Of(operation.State)}";
        if (operation.StoppedGroups is [_, ..] stopped)
            summary += $", but {string.Join(", ", stopped)} {(stopped.Count == 1 ? "stays" : "stay")} stopped";
        if (operation is { State: OperationState.Done, Shortfall: { } shortfall })
            summary = $"{operation.Kind} {operation.Subject}: {shortfall}";
        var findings = operation.Findings.Where(finding => finding != operation.Shortfall);
        session.Printer.Print(json, () => [.. findings, operation.EndedAt is null ? $"{summary} ({operation.Id})" : summary]);
        var isWanted = operation.State == OperationState.Done || (isCancelled && operation.State != OperationState.Failed);
        if (operation.EndedAt is not null && !isWanted)
            throw new CliException(ExitCode.Failed, operation.Error ?? summary + ".");
    }

    /// <param name="cluster">Its path. The commands name it, because apply takes it from a file.</param>
    public static string Continuation(string cluster, ClusterOperation operation)
    {
        var arguments = $"{operation.Id} -c {Uri.UnescapeDataString(cluster.Split('/')[^1])}";
        var rollBack = operation is { Kind: OperationKind.Apply, MayCancel: true }
            ? $"The rollout goes on to all nodes unless you run \"clusterportal cancel {arguments}\". " : "";
        return $"{rollBack}The operation continues; follow it with: clusterportal wait {arguments}";
    }

    public static async Task<JsonNode> WaitAsync(Session session, string cluster, JsonNode json)
    {
        var (began, shown) = (Stopwatch.StartNew(), new Dictionary<string, string>(StringComparer.Ordinal));
        for (var answered = TimeSpan.Zero; ;)
        {
            var operation = CliJson.Read<ClusterOperation>(json);
            var resume = session.Continues = session.Node is null ? Continuation(cluster, operation) : "The operation continues.";
            var hasFailed = operation is { EndedAt: not null, State: not OperationState.Done };
            if (hasFailed || began.Elapsed > Confirmation.QuietFor)
                ShowProgress(operation, shown, began.Elapsed);
            if (operation.EndedAt is not null)
                return json;
            if (began.Elapsed.TotalSeconds >= session.Args.GetValue(Flags.Timeout))
                throw new CliException(ExitCode.TimedOut, $"{operation.Kind} {operation.Subject} has not ended in time. {resume}");
            try
            {
                await Task.Delay(Interval, session.Cancel);
                json = await session.Portal.GetAsync($"{cluster}/operations/{operation.Id}");
                answered = began.Elapsed;
                shown.Remove("");
            }
            catch (CliException e) when (e.IsTransient)
            {
                if (began.Elapsed - answered > LongestOutage)
                    throw new CliException(e.Code, e.Message) { Details = [$"To see how it ended: clusterportal wait {operation.Id}"] };
                if (shown.TryAdd("", ""))
                    Terminal.Note($"The portal does not answer. Trying again for {LongestOutage.TotalSeconds} s.");
            }
        }
    }

    private static void ShowProgress(ClusterOperation operation, Dictionary<string, string> shown, TimeSpan elapsed)
    {
        foreach (var step in operation.Steps.Where(step => step.State != OperationState.Waiting || step.Detail.Length > 0))
        {
            var line = $"{step.Name}: {Wording.Of(step.State)}{(step.Detail.Length > 0 ? ", " + step.Detail : "")}";
            if (shown.GetValueOrDefault(step.Name) != line)
                Terminal.Note($"[{elapsed.TotalSeconds,5:0.0} s] {shown[step.Name] = line}");
        }
    }
}
