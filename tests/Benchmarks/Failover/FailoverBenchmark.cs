namespace ClusterPortal.Benchmarks.Failover;

/// <summary>Every fault, at every keepalive, for every contender, in the same namespaces of the same run.</summary>
public static class FailoverBenchmark
{
    /// <summary>For medians within 20 % of each other.</summary>
    private const int CloseRuns = 25;

    private static readonly TimeSpan IdlePeriod = TimeSpan.FromSeconds(5);

    private static readonly string OnlyFault = Environment.GetEnvironmentVariable("PORTAL_FAULT") ?? "";

    public static async Task<int> RunAsync(Surroundings surroundings, int? runs, IReadOnlyList<TimeSpan> keepalives,
        CancellationToken cancellationToken)
    {
        var lab = new Lab(surroundings.Script, surroundings.Folder);
        using var portal = new PortalClient(surroundings.Portal, surroundings.Token);
        using var keepalived = new Keepalived(lab, surroundings.Folder);
        var product = new Product(lab, portal, surroundings.Agent, surroundings.Folder);
        var report = new Report();
        try
        {
            lab.Echo(Lab.Master);
            lab.Echo(Lab.Backup);
            foreach (var keepalive in keepalives)
            {
                foreach (var contender in new IContender[] { product, keepalived })
                    await MeasureAsync(lab, contender, keepalive, runs, report, cancellationToken);
                report.Costs[keepalive] = await AgentCosts.MeasureAsync(surroundings.Agent, IdlePeriod, cancellationToken);
                report.FirstChange[keepalive] = await FirstChangeAsync(lab, portal, keepalive, cancellationToken);
            }
        }
        finally
        {
            // Whatever was measured before something went wrong.
            report.TimesToApply = product.TimesToApply;
            report.Print(Console.Out);
        }

        return 0;
    }

    private static async Task MeasureAsync(Lab lab, IContender contender, TimeSpan keepalive, int? runs, Report report,
        CancellationToken cancellationToken)
    {
        using var client = lab.Probe("client", "watch-udp", contender.Address, $"{Lab.EchoPort}");
        using var neighbour = lab.Probe("gateway", "watch-arp", contender.Address);
        await contender.StartAsync(keepalive, cancellationToken);
        report.Heartbeats[(keepalive, contender.Name)] = await lab.HeartbeatsPerSecondAsync(contender.Heartbeats, cancellationToken);
        var measurement = new Measurement(client, neighbour, keepalive * 3);
        for (var run = 1; run <= (runs ?? CloseRuns); run++)
        {
            foreach (var fault in contender.Faults.Where(f => f.Name.Contains(OnlyFault, StringComparison.Ordinal)
                && run <= (runs ?? PublishedRuns(f))))
            {
                await Console.Error.WriteLineAsync($"{contender.Name}, keepalive {keepalive.TotalSeconds} s, run {run}: {fault.Name}", cancellationToken);
                await measurement.RunAsync(fault, report.Of(keepalive, fault.Name, contender.Name), report.Of(keepalive, $"failback after {fault.Name}", contender.Name), cancellationToken);
            }
        }

        await contender.StopAsync(cancellationToken);
    }

    private static int PublishedRuns(Fault fault) => fault.Name switch
    {
        "power loss" => CloseRuns,
        "link cut" or "restart of the daemon" => 0,
        _ => 5,
    };

    private static async Task<TimeSpan> FirstChangeAsync(Lab lab, PortalClient portal, TimeSpan keepalive, CancellationToken cancellationToken)
    {
        await Task.Delay((keepalive * 6) + TimeSpan.FromSeconds(2), cancellationToken);
        var took = await portal.FirstEventAfterAsync(Lab.Master, c => lab.DemoAsync(c, "kill", Lab.Master), cancellationToken);
        await lab.PowerOnAsync(cancellationToken);
        return took;
    }
}
