using System.Text.Json.Nodes;
using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Client.Shell.Output;
using ClusterPortal.Client.Shell.Portal;
using ClusterPortal.Client.Shell.Verbs;
using ClusterPortal.Client.Shell.Views;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Client.Shell.PortalCommands;

internal static class StatusCommand
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    public static async Task<int> RunAsync(Session session)
    {
        var (watch, check) = (Flags.Watch, Flags.CheckHealth);
        if (session.Args.GetValue(Flags.Nagios))
            return (await PluginResult.InTimeAsync(() => ReadAsPluginAsync(session), "portal", TimeProvider.System)).Print();
        if (session.Args.GetValue(watch))
        {
            if (session.Args.GetValue(check))
                throw new CliException(ExitCode.Usage, "--check needs a command that ends. Leave out --watch.");
            await WatchAsync(session);
        }

        var screen = await ReadAsync(session);
        session.Printer.Print(screen.Document, () => screen.Lines);
        if (session.Args.GetValue(check) && !screen.Clusters.All(cluster => StatusCheck.Passes(cluster.Verdict)))
            throw new CliException(ExitCode.Unhealthy, "The status is not healthy.");
        return (int)ExitCode.Ok;
    }

    public static StatusView ViewOf(Session session, PortalAnswer status) =>
        new(CliJson.Read<ClusterStatus>(status.Json), status.Date) { ClusterSuffix = session.ClusterSuffix };

    private static async Task<PluginResult> ReadAsPluginAsync(Session session)
    {
        if (!session.Printer.IsTable || session.Args.GetValue(Flags.Watch) || session.Args.GetValue(Flags.CheckHealth))
            return PluginResult.Unknown("--nagios has its own output and exit codes. Leave out --check, --watch and --output.");
        try
        {
            var result = PluginResult.WorstOf((await ReadAsync(session)).Clusters);

            // Only the check's own token raises its state, because the check itself fails when that ends.
            if ((await session.Portal.GetAsync("me"))["tokenEndsAt"]?.GetValue<DateTimeOffset>() is not { } end)
                return result;
            return result.WithWarning($"The token of this check expires at {Wording.Time(end)}. Replace it.");
        }
        catch (Exception e) when (Session.Explain(e) is { } failure)
        {
            return PluginResult.Unknown(failure.Message);
        }
    }

    private static async Task<Screen> ReadAsync(Session session)
    {
        var cluster = session.NamedCluster;
        if (cluster is null)
        {
            var all = (await session.Portal.GetAsync("clusters")).AsArray();
            if (all.Count != 1)
            {
                var hint = all.Count == 0
                    ? "Create a cluster with import or apply. To watch one that runs, use \"create watch-command\"."
                    : "For details: clusterportal status CLUSTER";
                return new Screen(all, [.. Listing.Clusters.Lines(all), "", hint],
                    [.. all.Select(c => ($"{c?["cluster"]?["name"]}", CliJson.Read<Verdict>(c?["verdict"])))]);
            }

            cluster = $"{all[0]?["cluster"]?["name"]}";
        }

        var answer = await session.Portal.SendAsync(new(HttpMethod.Get, Session.PathOf(cluster) + "/status"));
        var view = ViewOf(session, answer);
        answer.Json["verdict"] = CliJson.Write(view.Verdict);
        return new Screen(answer.Json, [.. view.Lines()], [(cluster, view.Verdict)]);
    }

    private static async Task WatchAsync(Session session)
    {
        for (IReadOnlyList<string>? shown = null; ; await Task.Delay(Interval, session.Cancel))
        {
            Screen screen;
            try
            {
                screen = await ReadAsync(session);
            }
            catch (CliException e) when (e.IsTransient)
            {
                screen = new Screen(new JsonObject { ["error"] = e.Message }, [e.Message, "Trying again every second."], Clusters: []);
            }

            if (shown?.SequenceEqual(screen.Lines, StringComparer.Ordinal) == true)
                continue;
            shown = screen.Lines;
            if (session.Printer.IsTable && !Console.IsOutputRedirected)
                Terminal.ClearScreen();
            session.Printer.PrintNext(screen.Document, () => [$"Since {Wording.Time(DateTimeOffset.Now)}", .. screen.Lines, ""]);
        }
    }

    private sealed record Screen(JsonNode Document, IReadOnlyList<string> Lines, IReadOnlyList<(string Name, Verdict Verdict)> Clusters);
}
