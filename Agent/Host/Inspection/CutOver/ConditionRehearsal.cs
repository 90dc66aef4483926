using System.Text.Json;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Core.Placement;
using ClusterPortal.Agent.Host.Health.Conditions;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Host.Vips;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Agent.Linux.Processes;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Inspection.CutOver;

/// <summary>Tries all that could rule this node out of its groups. See <see cref="CutOverStep.Rehearse"/>.</summary>
internal sealed class ConditionRehearsal(string node, IKernel kernel, Redactor redactor)
{
    /// <summary>One failure may be chance, and must not undo a take-over.</summary>
    private const int Tries = 3;

    /// <summary>Failover may be off meanwhile. A slower condition gets no verdict.</summary>
    private static readonly TimeSpan Longest = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(300);

    private readonly Dictionary<string, Task<Reading?>> _runs = new(StringComparer.Ordinal);

    public Dictionary<string, IReadOnlyList<ConditionReport>> Run(ClusterTopology topology, Sentence? ipvsTrouble)
    {
        using var end = new CancellationTokenSource(Longest);
        var groups = topology.Groups.Where(group => !group.Disabled && Planner.IsCandidate(topology, group, node))
            .Select(group => group with { Resources = [.. group.Resources.TakeWhile(resource => resource.Disabled != true)] }).ToList();
        // The device of a virtual MAC is created only when the node joins.
        var needs = new HostNeeds(vips => ServiceAddresses.ResolveAll([.. vips.Select(vip => vip with { VirtualMac = null })], kernel),
            () => ipvsTrouble).Look(groups, LeaseClock.Now);
        var runs = groups.SelectMany(group => (group.Conditions ?? [])
            .Where(c => c.Weight == 0 && (c.Nodes is [] || c.Nodes.Contains(node, StringComparer.Ordinal)))
            .Select(condition => (Group: group.Name, Condition: condition, Verdict: StartAsync(condition, end.Token)))).ToList();
        var reports = runs.Select(run => ConditionEffect.Of(run.Group, run.Condition, run.Verdict.GetAwaiter().GetResult())).Concat(needs)
            .ToLookup(report => report.Group, report => report with { Detail = redactor.Clean(report.Detail) }, StringComparer.Ordinal);
        return groups.ToDictionary(g => g.Name, g => (IReadOnlyList<ConditionReport>)[.. reports[g.Name]], StringComparer.Ordinal);
    }

    /// <summary>A check that several groups share runs once.</summary>
    private Task<Reading?> StartAsync(NodeCondition condition, CancellationToken end)
    {
        var check = JsonSerializer.Serialize(condition with { Name = "", Nodes = [] }, ContractJson.Default.NodeCondition);
        return _runs.TryGetValue(check, out var run) ? run : _runs[check] = Threads.Call(
            "condition", () => Read(condition, end));
    }

    private Reading? Read(NodeCondition condition, CancellationToken end)
    {
        var probe = new ConditionProbe(condition, kernel);
        for (var tries = 1; ; tries++)
        {
            var reading = probe.Read(end);
            if (end.IsCancellationRequested)
                return null;
            if (reading.Passes != condition.Reverse || tries == Tries || end.WaitHandle.WaitOne(Pause))
                return reading;
        }
    }
}
