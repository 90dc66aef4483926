using System.Globalization;
using ClusterPortal.Benchmarks;
using ClusterPortal.Benchmarks.Agents;
using ClusterPortal.Benchmarks.Calls;
using ClusterPortal.Benchmarks.Checks;
using ClusterPortal.Benchmarks.Dashboard;
using ClusterPortal.Benchmarks.Failover;
using ClusterPortal.Benchmarks.Fleet;
using ClusterPortal.Benchmarks.Formats;
using ClusterPortal.Benchmarks.Ipvs;
using ClusterPortal.Benchmarks.Moves;
using ClusterPortal.Benchmarks.Pauses;
using ClusterPortal.Benchmarks.Probes;
using ClusterPortal.Benchmarks.Reliability;
using ClusterPortal.Benchmarks.Routed;
using ClusterPortal.Benchmarks.Scale;
using ClusterPortal.Benchmarks.Soak;
using ClusterPortal.Benchmarks.Traffic;

// "failover" measures; the others are its probes, each running on one host of the demonstration.
switch (args)
{
    case ["echo", var port]:
        UdpEcho.Run(int.Parse(port, CultureInfo.InvariantCulture));
        return 0;
    case ["watch-udp", var address, var port]:
        UdpWatch.Run(address, int.Parse(port, CultureInfo.InvariantCulture));
        return 0;
    case ["watch-arp", var address]:
        ArpWatch.Run(address);
        return 0;
    case ["dashboard", var url, var tokenFile, var process, var data, .. var cases]:
        using (var limit = new CancellationTokenSource(TimeSpan.FromMinutes(30)))
        await using (var dashboard = new DashboardBenchmark(new Uri(url), (await File.ReadAllTextAsync(tokenFile)).Trim(),
            int.Parse(process, CultureInfo.InvariantCulture), data, cases))
            await dashboard.RunAsync(limit.Token);
        return 0;
    case ["portal", var program, .. var options]:
        return await FleetBenchmark.RunAsync(program, options);
    case ["calls", var program, var cli, .. var options]:
        return await CallsBenchmark.RunAsync(program, cli, options);
    case ["scale-node", var row]:
        NodeScaleBenchmark.Run(row);
        return 0;
    case ["scale-portal", var program, var row]:
        await PortalScaleBenchmark.RunAsync(program, row);
        return 0;
    case ["checks"]:
        ChecksBenchmark.Run();
        return 0;
    case ["memory", var minutes]:
        MemoryBenchmark.Run(int.Parse(minutes, CultureInfo.InvariantCulture));
        return 0;
    case ["moves", var moves, var program]:
        return await GrowthBenchmark.RunAsync(int.Parse(moves, CultureInfo.InvariantCulture), program);
    case ["import"]:
        ImportBenchmark.Run();
        return 0;
    case ["answer", var port]:
        await AnsweringServer.RunAsync(int.Parse(port, CultureInfo.InvariantCulture));
        return 0;
    case ["ipvs", var bareLoop]:
        IpvsBenchmark.Run(bareLoop);
        return 0;
    case ["packets", var load]:
        PacketsBenchmark.Run(load);
        return 0;
    case ["throughput", var load]:
        ThroughputBenchmark.Run(load);
        return 0;
    case ["soak", var minutes, var ledger, var clockLibrary, .. var scenes]:
        return new MachineSoak(TimeSpan.FromMinutes(int.Parse(minutes, CultureInfo.InvariantCulture)), new Ledger(ledger), clockLibrary, Path.GetDirectoryName(ledger)!).Run(scenes);
    case ["figures", var page]:
        FiguresPage.Update(page);
        return 0;
    case ["observer"]:
        ObserverBenchmark.Run();
        return 0;
    case ["defaults"]:
        DefaultsBenchmark.Run();
        return 0;
    case ["ocf"]:
        OcfMoveBenchmark.Run();
        return 0;
    case ["pauses"]:
        PausesBenchmark.Run();
        return 0;
    case ["loss"]:
        LossBenchmark.Run();
        return 0;
    case ["reliability", var minutes]:
        ReliabilityBenchmark.Run(TimeSpan.FromMinutes(int.Parse(minutes, CultureInfo.InvariantCulture)));
        return 0;
    case ["routed", var runs, var row]:
        RoutedBenchmark.Run(int.Parse(runs, CultureInfo.InvariantCulture), row);
        return 0;
    case ["starts", var starts]:
        return StartSoak.Run(int.Parse(starts, CultureInfo.InvariantCulture));
    case ["agent", .. var counts]:
        AgentBenchmark.Run([.. counts.Select(n => int.Parse(n, CultureInfo.InvariantCulture))]);
        return 0;
    case ["addresses", var runs, var count, .. var families]:
        AddressesBenchmark.Run(int.Parse(runs, CultureInfo.InvariantCulture), int.Parse(count, CultureInfo.InvariantCulture), families);
        return 0;
    case ["failover", var runs, .. var keepalives]:
        using (var stop = new CancellationTokenSource())
        {
            Console.CancelKeyPress += (_, e) =>
            {
                e.Cancel = true;
                stop.Cancel();
            };
            return await FailoverBenchmark.RunAsync(Surroundings.FromEnvironment(),
                runs == "published" ? null : int.Parse(runs, CultureInfo.InvariantCulture),
                [.. keepalives.Select(s => TimeSpan.FromSeconds(double.Parse(s, CultureInfo.InvariantCulture)))], stop.Token);
        }

    default:
        await Console.Error.WriteLineAsync(
            "usage: failover RUNS KEEPALIVE... | addresses RUNS COUNT FAMILY... | soak MINUTES LEDGER CLOCK-LIBRARY SCENE... "
            + "| portal SERVER-DLL OPTION... | agent NODES... | loss | figures PAGE | routed RUNS ROW | starts COUNT | ipvs BARE-LOOP "
            + "| reliability MINUTES | packets LOAD | throughput LOAD | observer | echo PORT | watch-udp ADDRESS PORT | watch-arp ADDRESS");
        return 2;
}
