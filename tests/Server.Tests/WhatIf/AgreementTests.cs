using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using ClusterPortal.Agent.Operations.WhatIf;
using ClusterPortal.Shared.Contracts;
using Xunit.Abstractions;

namespace ClusterPortal.Server.Tests.WhatIf;

/// <summary>
/// Wherever a scenario of the core's tests does something that what-if can ask (power loss, cut links, lost ping groups, a revision),
/// the simulator is brought to rest just before. What-if gets its nodes' reports, and must predict what the simulator then does.
/// </summary>
[Trait("Suite", "extended")]
[Trait("Work", "simulation")]
public sealed partial class AgreementTests(ITestOutputHelper output)
{
    private const int Seconds = 60;

    private static readonly TimeSpan Sample = TimeSpan.FromMilliseconds(100);

    [Fact]
    public void What_if_predicts_what_the_simulator_does()
    {
        var folder = Path.Combine(Path.GetDirectoryName(Source())!, "../../Agent.Core.Tests/Scenarios");
        var files = Directory.GetFiles(folder, "*.txt", SearchOption.AllDirectories).Order(StringComparer.Ordinal).ToList();
        var asked = files.SelectMany(file => Questions(Path.GetRelativePath(folder, file), File.ReadAllText(file))).ToList();

        var (scenarios, fenced) = (asked.DistinctBy(a => a.Scenario, StringComparer.Ordinal).Count(), asked.Count(a => a.Fenced));
        var (watchdogs, pings) = (asked.Count(a => a.Watchdog), asked.Count(a => a.Ping));
        output.WriteLine($"{asked.Count} questions from {scenarios} of {files.Count} scenarios: "
            + $"{fenced} with fencing, {watchdogs} with watchdogs, {pings} with lost ping groups");
        var differences = asked.Where(a => a.Difference is not null).Select(a => $"{a.Scenario}, {a.Difference}").ToList();
        Assert.True(differences.Count == 0, string.Join('\n', differences));
        Assert.True(scenarios >= 230 && fenced >= 10 && watchdogs >= 17 && pings >= 12, "too few scenarios are compared");
    }

    private static IEnumerable<Asked> Questions(string name, string scenario)
    {
        var story = new SimulatedCluster(scenario);
        if (story.Declared.Any(Unreported().IsMatch))
            yield break;
        var actions = story.Actions.TakeWhile(action => !Unreported().IsMatch(action)).Where(action => !IsFutureFault(action)).ToList();
        var asking = false;
        foreach (var (at, action) in actions.Index())
        {
            var askable = story.With(new WhatIfQuestion(), action) is not null;
            if (askable && !asking && story.Reports.Count > 0)
                yield return Compare(name, new SimulatedCluster(scenario), actions[..at], actions[at..]);
            asking = askable;
            story.Do(action);
        }
    }

    /// <summary>No report shows a promotion that is going to hang, so the rest of the scenario is compared without that fault.</summary>
    private static bool IsFutureFault(string action) => action.StartsWith("the next promote hangs", StringComparison.Ordinal);

    private static Asked Compare(string name, SimulatedCluster simulated, List<string> before, List<string> next)
    {
        before.ForEach(simulated.Do);
        simulated.Cluster.Run(TimeSpan.FromSeconds(Seconds));
        var (status, revisions) = (simulated.Status, simulated.Cluster.Revisions.Count);
        var question = new WhatIfQuestion { Seconds = Seconds };
        foreach (var action in next.TakeWhile(action => simulated.With(question, action) is not null))
        {
            question = simulated.With(question, action)!;
            simulated.Do(action);
        }

        var draft = simulated.Cluster.Revisions.Count > revisions ? simulated.Topology : null;
        var predicted = new Prediction(status, status.Topology).Answer(question, draft);
        return new Asked(name, Difference(predicted, simulated) is { } difference ? $"at \"{next[0]}\": {difference}" : null)
        {
            Fenced = predicted.Timeline.Any(told => told.Kind == EventKind.NodeFenced),
            Watchdog = status.Nodes.Any(node => node.Report!.WatchdogMs > 0),
            Ping = question.PingsLost.Count > 0,
        };
    }

    /// <summary>Partitions and owners must be the same. Downtime may differ by the phase of the heartbeats.</summary>
    private static string? Difference(WhatIfAnswer predicted, SimulatedCluster simulated)
    {
        var (cluster, topology) = (simulated.Cluster, simulated.Topology);
        var toleranceMs = (2 * topology.Timing.KeepaliveMs) + Sample.TotalMilliseconds;
        var downMs = new double[predicted.Groups.Count];
        for (var passed = TimeSpan.Zero; passed.TotalSeconds < Seconds; passed += Sample)
        {
            cluster.Run(Sample);
            foreach (var (i, group) in predicted.Groups.Index())
                downMs[i] += Owners(simulated, group.Group).Count == 0 ? Sample.TotalMilliseconds : 0;
        }

        var partitions = Outcomes.Partitions([.. simulated.Reports.Where(r => topology.Nodes.Any(node => node.Name == r.Node))]);
        if (Text(partitions) != Text(predicted.Partitions))
            return $"predicted {Text(predicted.Partitions)}, simulated {Text(partitions)}";
        foreach (var (group, down) in predicted.Groups.Zip(downMs))
        {
            var owners = Owners(simulated, group.Group);
            if (group.After != (owners.Count > 0 ? owners[0] : null))
                return $"{group.Group} predicted on \"{group.After}\", simulated on \"{string.Join(", ", owners)}\"";
            if (group.After is not null && Math.Abs((group.GapMs ?? 0) - down) > toleranceMs)
                return $"{group.Group} predicted to be down for {group.GapMs} ms, simulated {down} ms";
        }

        return null;
    }

    /// <summary>While an edit waits, the group answers on the addresses that it had.</summary>
    private static List<string> Owners(SimulatedCluster simulated, string name) =>
        simulated.Cluster.Owners(name).Where(node => !IsHeld(simulated, node, name)).ToList() is { Count: > 0 } owners ? owners
        : [.. from report in simulated.Reports
              let former = report.Groups.Where(g => g.Group == name).SelectMany(g => g.DeferredEdit?.Previous ?? [])
              let machine = simulated.Cluster[report.Node]
              where former.Any(r => r.Address is { } vip && machine.Kernel.Answers(System.Net.IPAddress.Parse(vip), machine.Now))
              select report.Node];

    /// <summary>Like the status, what-if names no owner for a held group.</summary>
    private static bool IsHeld(SimulatedCluster simulated, string node, string group) =>
        simulated.Cluster[node] is { Healthy: true, Agent: { } agent } machine && agent.Core.LeaseEnd <= machine.Now
        && agent.Report().Groups.Any(report => report.Group == group && report.HoldRemainingMs is not null);

    private static string Text(IEnumerable<PredictedPartition> partitions) =>
        string.Join(" | ", partitions.Select(p => $"{string.Join(' ', p.Members)} quorate {p.Quorate} by {p.Coordinator}"));

    private static string Source([CallerFilePath] string path = "") => path;

    /// <summary>
    /// What-if assumes that none of this happens: starts, stops or fencing that fail or are slow, hung or dead agents,
    /// a lossy network, old agents, lost disks, copies started by hand, keys and revisions that have not reached every node.
    /// A scenario counts up to such a line.
    /// </summary>
    [GeneratedRegex(
        "cannot|stops take|takes up to|fencing takes|boot again|freeze the agent|kill the agent|stands still"
        + "|the network (loses|delays)|no fence device answers|distrusts"
        + "|first version|has no gate|the disk of|a clone of|the portal|publish:|revise on|by seed|started by hand",
        RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 600_000)]
    private static partial Regex Unreported();

    private sealed record Asked(string Scenario, string? Difference)
    {
        public bool Fenced { get; init; }

        public bool Watchdog { get; init; }

        public bool Ping { get; init; }
    }
}
