using System.Diagnostics;
using System.Globalization;

namespace ClusterPortal.Benchmarks.Calls;

/// <summary>How long each everyday command, REST route and page takes, beside keepalived's check of the same configuration.</summary>
internal sealed class CallsBenchmark(CallSite site, CallLoad load, CallOptions options, CallTimes times)
{
    private const double MsPerTick = 10;

    /// <value>Of this process's children that have ended: cutime and cstime in proc(5), counted from the field after the name.</value>
    private static double CommandsCpuMs => File.ReadAllText("/proc/self/stat").Split(") ")[^1].Split(' ')[13..15]
        .Sum(ticks => MsPerTick * long.Parse(ticks, CultureInfo.InvariantCulture));

    public static async Task<int> RunAsync(string portalProgram, string cli, string[] arguments)
    {
        if (CallOptions.Parse(arguments) is not { } options)
        {
            await Console.Error.WriteLineAsync(CallOptions.Usage);
            return 2;
        }

        IReadOnlyList<CallLoad> loads = options.Loads.Count > 0 ? [.. options.Loads.Distinct()] : CallLoad.All;
        var times = new CallTimes(loads);
        foreach (var load in loads)
        {
            await using var site = new CallSite(load, portalProgram);
            await new CallsBenchmark(site, load, options, times).MeasureAllAsync(cli);
            if (!times.HasCalls)
            {
                await Console.Error.WriteLineAsync($"No call has {string.Join(" or ", options.Calls)} in its name.\n{CallOptions.Usage}");
                return 2;
            }
        }

        await Console.Out.WriteLineAsync($"\n{Machine.Describe()}; medians of {options.Runs} runs\n\n{times.Table()}\n{times.Verdict()}");
        return times.HasFailure ? 1 : 0;
    }

    private async Task MeasureAllAsync(string cli)
    {
        await Console.Error.WriteLineAsync($"Starting the pair for {load.Name}");
        site.Start();
        await MeasureAsync(new Call(CallTimes.Peer, CheckWithKeepalivedAsync));
        await MeasureAsync(CommandCalls.OnNode(site).Shared().Where(options.Wants));

        var commands = CommandCalls.ThroughPortal(site, cli);
        using var portal = new PortalCalls(site);
        List<Call> calls = [.. commands.Shared(), .. commands.OfPortal(), .. portal.Routes(), .. portal.Pages()];
        calls = calls.FindAll(options.Wants);
        if (calls.Count == 0)
            return;
        await site.AdoptAsync();
        await portal.SignInAsync();
        await MeasureAsync(calls);
    }

    private Task CheckWithKeepalivedAsync()
    {
        site.OnNode(string.Join("; ", site.KeepalivedFiles.Select(file => $"keepalived -t -f {file}")));
        return Task.CompletedTask;
    }

    private async Task MeasureAsync(params IEnumerable<Call> calls)
    {
        foreach (var call in calls)
        {
            try
            {
                var median = await MedianAsync(call);
                times.Add(call.Name, load, median.Ms);
                await Console.Error.WriteLineAsync($"{median}; {call.Name}");
            }
            catch (Exception e) when (e is InvalidOperationException or HttpRequestException or TimeoutException or TaskCanceledException)
            {
                times.Add(call.Name, load, double.PositiveInfinity);
                await Console.Error.WriteLineAsync($"{call.Name} failed: {e.Message}");
            }
        }
    }

    private async Task<Sample> MedianAsync(Call call)
    {
        var samples = new List<Sample>();
        for (var run = 0; run < options.Runs; run++)
        {
            await call.Prepare();
            samples.Add(await SampleAsync(call));
            if (call.IsChange)
                await site.QuietAsync();
            await call.CleanUp();
            if (call.IsChange)
                await site.QuietAsync();
        }

        return samples.OrderBy(sample => sample.Ms).ElementAt(samples.Count / 2);
    }

    private async Task<Sample> SampleAsync(Call call)
    {
        var commandsBefore = CommandsCpuMs;
        var daemonsBefore = site.CpuMs;
        var began = Stopwatch.GetTimestamp();
        await call.Run();
        return new(Stopwatch.GetElapsedTime(began).TotalMilliseconds, CommandsCpuMs - commandsBefore, site.CpuMs - daemonsBefore);
    }

    private sealed record Sample(double Ms, double CommandMs, double DaemonsMs)
    {
        public override string ToString() =>
            FormattableString.Invariant($"{Ms,6:0} ms; CPU: {CommandMs,4:0} in the command, {DaemonsMs,4:0} in portal and agents");
    }
}
