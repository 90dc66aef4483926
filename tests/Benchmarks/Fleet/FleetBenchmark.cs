using System.Diagnostics;
using System.Globalization;

namespace ClusterPortal.Benchmarks.Fleet;

/// <summary>What a fleet costs real portal processes and their PostgreSQL. It prints a Markdown table, row by row.</summary>
internal sealed class FleetBenchmark(string program, FleetOptions options, BenchDatabase database, string folder, CancellationToken stop)
{
    private const int EventsWhileDown = 3;

    /// <param name="program">The portal's executable, or its ClusterPortal.Server.dll.</param>
    public static async Task<int> RunAsync(string program, string[] args)
    {
        if (FleetOptions.Parse(args) is not { } options)
        {
            await Console.Error.WriteLineAsync(FleetOptions.Usage);
            return 2;
        }

        using var stop = new CancellationTokenSource(TimeSpan.FromHours(1));
        Console.CancelKeyPress += (_, e) =>
        {
            e.Cancel = true;
            stop.Cancel();
        };
        var folder = Directory.CreateTempSubdirectory("cpb");
        try
        {
            await Console.Out.WriteLineAsync($"| {options.Agents} agents, {options.Nodes} in a cluster | {program} |\n|---|---|");
            if (options.Wants("cpu", "memory", "wal", "replicas", "ack", "restart", "enrol"))
                await OnNewPortalAsync("fleet", (benchmark, portal) => benchmark.WithFleetAsync(portal));
            // What a portal does for a fleet in the background would count as the cost of the save.
            if (options.Wants("weight"))
                await OnNewPortalAsync("weight", (benchmark, portal) => benchmark.WeightsAsync(portal));
            await Console.Out.WriteLineAsync($"\n{Machine.Describe()}");
            return 0;
        }
        catch (Exception e) when (e is OperationCanceledException or InvalidOperationException or HttpRequestException)
        {
            await Console.Error.WriteLineAsync($"The benchmark did not finish: {e.Message}");
            return 1;
        }
        finally
        {
            folder.Delete(recursive: true);
        }

        async Task OnNewPortalAsync(string name, Func<FleetBenchmark, BenchPortal, Task> measure)
        {
            var own = folder.CreateSubdirectory(name).FullName;
            await using var database = new BenchDatabase();
            await database.StartAsync();
            using var portal = new BenchPortal(program, database, own, isFirst: true);
            await portal.StartAsync(stop.Token);
            await portal.ReadyAsync(stop.Token);
            await measure(new FleetBenchmark(program, options, database, own, stop.Token), portal);
        }
    }

    private static void Say(string what, FormattableString figure) =>
        Console.Out.WriteLine($"| {what} | {figure.ToString(CultureInfo.InvariantCulture)} |");

    private async Task WeightsAsync(BenchPortal portal)
    {
        var changes = new ChangeRows(portal, options, stop);
        foreach (var services in options.Services)
            Say($"one weight changed, {services} services", await changes.WeightAsync(services));
    }

    private async Task WithFleetAsync(BenchPortal portal)
    {
        var changes = new ChangeRows(portal, options, stop);
        await using var fleet = new SimulatedFleet(options);
        await fleet.StartAsync(portal, database, stop);
        var alone = options.Wants("cpu", "memory", "replicas") ? await IdleAsync("one portal", fleet, [portal]) : 0;
        if (options.Wants("ack"))
            Say("save to last acknowledgement, one portal", await changes.AcknowledgementAsync());
        if (options.Wants("enrol"))
            Say("one enrolment", await changes.EnrolmentAsync(fleet.PublicKey));
        if (options.Wants("restart"))
            await RestartAsync(fleet, portal);
        if (!options.Wants("wal", "replicas"))
            return;

        using var second = new BenchPortal(program, database, folder, isFirst: false);
        await second.StartAsync(stop);
        await second.ReadyAsync(stop);
        await fleet.MoveHalfAsync(second, stop);
        var shared = await IdleAsync("two portals", fleet, [portal, second]);
        if (options.Wants("replicas"))
            Say("agents for the same CPU per portal, two against one", $"{alone / shared:0.00} times");
        if (options.Wants("ack"))
            Say("save to last acknowledgement, two portals", await changes.AcknowledgementAsync());
    }

    /// <returns>The mean of the portals' milliseconds of CPU per agent-second.</returns>
    private async Task<double> IdleAsync(string what, SimulatedFleet fleet, BenchPortal[] portals)
    {
        await Task.Delay(TimeSpan.FromSeconds(options.WarmUp), stop);
        var (wal, postgres, connections) = (await database.WalBytesAsync(), database.CpuMs(), fleet.Agents.Sum(a => a.Connections));
        var (before, began) = (Array.ConvertAll(portals, p => p.CpuMs), Stopwatch.GetTimestamp());
        await Task.Delay(TimeSpan.FromSeconds(options.Seconds), stop);
        var agentSeconds = fleet.Agents.Count * Stopwatch.GetElapsedTime(began).TotalSeconds;
        var spent = portals.Select((p, i) => (p.CpuMs - before[i]) / agentSeconds).ToList();
        Say($"portal CPU per agent-second, {what}",
            $"{string.Join(" + ", spent.Select(s => s.ToString("0.000", CultureInfo.InvariantCulture)))} ms");
        Say($"PostgreSQL CPU per agent-second, {what}", $"{(database.CpuMs() - postgres) / agentSeconds:0.000} ms");
        Say($"write-ahead log per agent-second, {what}", $"{(await database.WalBytesAsync() - wal) / agentSeconds:0} bytes");
        Say($"resident, {what}", $"{string.Join(" + ", portals.Select(p => p.ResidentMebibytes))} MiB");

        // A portal that cannot keep up would look cheap.
        var shown = await Task.WhenAll(portals.Select(p => SimulatedFleet.ShownAsync(p, stop)));
        Say($"agents shown fresh, {what}",
            $"{string.Join(" and ", shown)}; {fleet.Agents.Sum(a => a.Connections) - connections} reconnected");
        return spent.Average();
    }

    /// <summary>SIGKILL, so that nothing is handed over. Each agent records events meanwhile.</summary>
    private async Task RestartAsync(SimulatedFleet fleet, BenchPortal portal)
    {
        portal.Kill();
        var (began, postgres) = (Stopwatch.GetTimestamp(), database.CpuMs());
        fleet.Agents.ForEach(a => a.Record(EventsWhileDown));
        await portal.StartAsync(stop);
        var listening = Stopwatch.GetElapsedTime(began).TotalSeconds;
        await fleet.UntilSettledAsync(stop);
        var (back, cpu) = (Stopwatch.GetElapsedTime(began).TotalSeconds, portal.CpuMs / 1_000);
        var stored = await database.NumberAsync("SELECT count(*) FROM events WHERE agent_id IS NOT NULL");
        Say("all agents back after a restart, with their events stored", $"{back:0.0} s, of which {listening:0.0} s until it listened");
        Say("CPU until then", $"portal {cpu:0.0} s, PostgreSQL {(database.CpuMs() - postgres) / 1_000:0.0} s");
        Say("events stored", $"{stored} of {fleet.Agents.Count * EventsWhileDown}");
    }
}
