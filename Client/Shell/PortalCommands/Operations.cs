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
    private static readonly Argument<Guid?> Id = new("operation")
    {
        Description = "The operation's id; \"get operations\" lists them. Default: the only one that runs.",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan LongestOutage = TimeSpan.FromMinutes(2);

    public static Command Wait() =>
        Session.Run(new Command("wait", "Show an operation's progress until it ends.") { Id, Flags.Timeout }, async session =>
        {
            var cluster = await session.ClusterAsync();
            var id = await ChosenAsync(session, cluster, mayHaveEnded: true);
            await FollowAsync(session, cluster, await session.Portal.GetAsync($"{cluster}/operations/{id}"));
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
            var id = await ChosenAsync(session, cluster, mayHaveEnded: false);
            if (await ActionForecast.CancelAsync(session, cluster, id) is { } asked)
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
        session.Printer.Print(json, () => [.. operation.Findings, operation.EndedAt is null ? $"{summary} ({operation.Id})" : summary]);
        var isWanted = isCancelled
            ? operation.State is OperationState.Cancelled or OperationState.RolledBack
            : operation is { State: OperationState.Done, Shortfall: null };
        if (operation.EndedAt is not null && !isWanted)
            throw new CliException(ExitCode.Failed, operation.Error ?? operation.Shortfall ?? summary + ".");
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

    /// <param name="mayHaveEnded">If none runs, the newest one is meant: it may have ended since its --no-wait.</param>
    private static async Task<Guid> ChosenAsync(Session session, string cluster, bool mayHaveEnded)
    {
        if (session.Args.GetValue(Id) is { } given)
            return given;
        var listed = await session.Portal.GetAsync($"{cluster}/operations?limit=200");
        var newestFirst = listed.AsArray().Select(json => CliJson.Read<ClusterOperation>(json!)).ToList();
        var running = newestFirst.FindAll(operation => operation.EndedAt is null);
        if (running.Count > 1)
        {
            throw new CliException(ExitCode.Usage, "Several operations are running. Name one:")
            {
                Details = [.. running.Select(operation => $"{operation.Id}  {operation.Kind} {operation.Subject}")],
            };
        }

        var chosen = running.Count == 0 && mayHaveEnded ? newestFirst.FirstOrDefault() : running.FirstOrDefault();
        return chosen?.Id ?? throw new CliException(ExitCode.NotFound, "No operation is running.");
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
