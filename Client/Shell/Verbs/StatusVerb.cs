using System.CommandLine;
using System.Text.Json.Nodes;
using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Client.Shell.Output;
using ClusterPortal.Client.Shell.Portal;
using ClusterPortal.Client.Shell.Views;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Client.Shell.Verbs;

/// <summary><c>status</c>: once, as a check, or whenever it changes.</summary>
internal sealed class StatusVerb(ParseResult args, IClusterReader reader, CancellationToken cancel)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan LongestHandover = TimeSpan.FromSeconds(5);

    private static readonly Option<bool> Details = new("--details")
    {
        Description = "Add the internals, such as peers, conditions, lease and watchdog: of this node, or through a portal of every node.",
    };

    private readonly bool _isCheck = args.GetValue(Flags.CheckHealth);
    private readonly bool _wantsOwnReport = args.GetValue(Flags.Json) && args.GetValue(Flags.Output) == "table";
    private readonly Printer _printer = new(args.GetValue(Flags.Json) ? "json" : args.GetRequiredValue(Flags.Output));

    public static Command Build() =>
        new("status", "Show the cluster's health, where its groups run, and each problem with its remedy. A portal lists its clusters.")
        {
            Flags.ClusterArgument, Details, Flags.Watch, Flags.CheckHealth, Flags.Nagios, Flags.Json,
        };

    /// <returns>The exit code.</returns>
    public async Task<int> RunAsync()
    {
        if (args.GetValue(Flags.Nagios))
            return (await PluginResult.InTimeAsync(ReadAsPluginAsync, reader.Source, TimeProvider.System)).Print();
        if (args.GetValue(Flags.Watch))
        {
            if (_isCheck)
                throw new CliException(ExitCode.Usage, "--check needs a command that ends. Leave out --watch.");
            await WatchAsync();
        }

        var reading = _isCheck ? await ReadSettledAsync() : await reader.StatusAsync(withFailovers: _printer.IsTable);
        Terminal.Lines(_printer.IsTable ? Lines(reading) : _printer.Lines(DocumentOf(reading)));
        var isHealthy = Verdicts(reading) is [_, ..] all && all.TrueForAll(cluster => StatusCheck.Passes(cluster.Verdict));
        return (int)(_isCheck && !isHealthy ? ExitCode.Unhealthy : ExitCode.Ok);
    }

    private static List<(string Name, Verdict Verdict)> Verdicts(StatusReading reading) => reading switch
    {
        StatusReading.OfCluster { View: { } view } => [(view.Status.Cluster.Name, view.Verdict)],
        StatusReading.OfFleet fleet =>
            [.. fleet.Clusters.Select(summary => ($"{summary?["cluster"]?["name"]}", CliJson.Read<Verdict>(summary?["verdict"])))],
        StatusReading.OfSummary node when node.Summary["verdict"] is { } verdict => [("", CliJson.Read<Verdict>(verdict))],
        _ => [],
    };

    private static bool IsProvisional(StatusReading reading) =>
        reading is StatusReading.OfCluster { View.IsProvisional: true } or StatusReading.OfSummary { IsProvisional: true };

    private static IEnumerable<string> FleetLines(JsonArray clusters) =>
    [
        .. Listing.Clusters.Lines(clusters),
        "",
        clusters.Count == 0
            ? "Create a cluster with import or apply. To watch one that runs, use \"create watch-command\"."
            : "For details: clusterportal status CLUSTER",
    ];

    private JsonNode DocumentOf(StatusReading reading) => _wantsOwnReport && reading.OwnReport is { } own ? own() : reading.Document();

    private IEnumerable<string> Lines(StatusReading reading)
    {
        if (reading is StatusReading.OfFleet fleet)
            return FleetLines(fleet.Clusters);
        if (reading is StatusReading.OfSummary summary)
        {
            var lines = summary.Text.TrimEnd('\n').Split('\n');
            return args.GetValue(Details) ? lines.Append($"{new StatusLine("details", "Only root may read them.")}") : lines;
        }

        var cluster = (StatusReading.OfCluster)reading;
        var text = new StatusText(cluster.View)
        {
            Agent = cluster.Agent,
            Failovers = cluster.Failovers,
            WithDetails = args.GetValue(Details),
            ClusterSuffix = Flags.ClusterOf(args) is { } name ? $" -c {name}" : "",
        };
        return text.Lines();
    }

    /// <summary>One look cannot tell a handover that is stuck from one that has just begun, so a check looks again.</summary>
    private async Task<StatusReading> ReadSettledAsync()
    {
        var began = TimeProvider.System.GetTimestamp();
        var reading = await reader.StatusAsync(withFailovers: false);
        while (IsProvisional(reading) && TimeProvider.System.GetElapsedTime(began) < LongestHandover)
        {
            await Task.Delay(Interval, cancel);
            reading = await reader.StatusAsync(withFailovers: false);
        }

        return reading;
    }

    private async Task<PluginResult> ReadAsPluginAsync()
    {
        if (!_printer.IsTable || _isCheck || args.GetValue(Flags.Watch) || args.GetValue(Details))
            return PluginResult.Unknown("--nagios has its own output and exit codes. Leave out the other options of status, and --output.");
        try
        {
            var result = PluginResult.WorstOf(Verdicts(await ReadSettledAsync()));

            // Only the check's own token raises its state, because the check itself fails when that ends.
            if (await reader.TokenEndAsync() is not { } end)
                return result;
            return result.WithWarning($"The token of this check expires at {Wording.Time(end)}. Replace it.");
        }
        catch (CliException failure)
        {
            return PluginResult.Unknown(failure.Message);
        }
    }

    private async Task WatchAsync()
    {
        for (string? shown = null; ; await Task.Delay(Interval, cancel))
        {
            var (document, lines) = await ReadScreenAsync();
            // These two lines count time, so they differ at every look.
            var state = string.Join('\n', lines.Where(line => line.Split(' ')[0] is not ("agent" or "lease")));
            if (state == shown)
                continue;
            shown = state;
            if (_printer.IsTable && !Console.IsOutputRedirected)
                Terminal.ClearScreen();
            if (_printer.IsTable)
                Terminal.Lines([$"Since {Wording.Time(DateTimeOffset.Now)}", .. lines, ""]);
            else
                _printer.PrintNext(document(), () => lines);
        }
    }

    private async Task<(Func<JsonNode> Document, List<string> Lines)> ReadScreenAsync()
    {
        try
        {
            var reading = await reader.StatusAsync(withFailovers: false);
            return (() => DocumentOf(reading), [.. Lines(reading)]);
        }
        catch (CliException e) when (e.IsTransient)
        {
            return (() => new JsonObject { ["error"] = e.Message }, [e.Message, "Trying again every second."]);
        }
    }
}
