using ClusterPortal.Agent.Core.Groups;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Placement;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Simulation;

/// <summary>The start of an agent, and what it finds of the previous one.</summary>
public sealed partial class Machine
{
    /// <summary>By group: the agents' records in /run.</summary>
    private readonly SortedDictionary<string, Group> _runs = new(StringComparer.Ordinal);

    /// <value>What the portal says when an agent of this machine asks it, as each one does at its start.</value>
    public PortalRevoked? PortalAnswer { get; set; }

    /// <summary>What the last agent left in the kernel is removed before the node starts, but for groups whose services all run.</summary>
    public void StartAgent()
    {
        if (!Powered || Agent is not null || _predecessor is not null || !Declared)
            return;
        Leaving = false;
        var unedited = FoundGroups.Unedited(Topology, name, _runs.Values.Where(run => WatchdogTimeout == TimeSpan.Zero && AllRun(run)));
        var asLeft = FoundGroups.AsLeft(Topology, unedited);
        var start = Start() with { LeftRunning = LeftRunning(asLeft), Unedited = unedited };
        start = start with { Unstopped = Unstopped(start.LeftRunning) };
        var services = asLeft.Groups
            .Where(group => start.LeftRunning.Contains(group.Name) || start.Unstopped.Any(left => left.Group == group.Name))
            .SelectMany(ServicesOf).Where(Kernel.Services.Contains).ToList();
        Kernel.Clear();
        Kernel.Services.UnionWith(services);
        cluster.Trace.Add(6, index, (long)start.Incarnation);
        cluster.Trace.Write(name, $"agent starts, {(object?)_disk ?? "no state on disk"}");
        Agent = new AgentProcess(cluster, this, start);
        Agent.Find(start);
        if (PortalAnswer is { } answer)
            Agent.Enqueue(answer);
        TellConditions();
    }

    /// <summary>A watchdog would not be fed for them.</summary>
    private IReadOnlyList<string> LeftRunning(ClusterTopology asLeft) =>
        WatchdogTimeout > TimeSpan.Zero ? [] : FoundGroups.ToAdopt(asLeft, asLeft.Groups.Where(AllRun));

    private bool AllRun(Group group) => ServicesOf(group) is { Count: > 0 } services && services.TrueForAll(Kernel.Services.Contains);

    internal void Record(Group run) => _runs[run.Name] = run;

    /// <summary>Groups with a resource that cannot be stopped. With a watchdog the agent joins only if it did not start them.</summary>
    private List<UnstoppedGroup> Unstopped(IReadOnlyList<string> leftRunning) =>
    [
        .. Topology.Groups
            .Where(group => !leftRunning.Contains(group.Name) && Planner.IsCandidate(Topology, group, name)
                && group.Resources.Any(r => GroupTakeover.OutlivesAgent(r) && cluster.Troubles.Stop(name, r.Name) is not null))
            .Select(group => new UnstoppedGroup(group.Name, Foreign: !ServicesOf(group).Exists(Kernel.Services.Contains)))
            .Where(left => left.Foreign || WatchdogTimeout == TimeSpan.Zero),
    ];

    private static List<string> ServicesOf(Group group) =>
        [.. group.Resources.Where(resource => !resource.EndsWithLease).Select(resource => resource.Identity)];

    private void ForgetRuns() => _runs.Clear();
}
