using ClusterPortal.Agent.Core.Startup;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Simulation.Hosts;

/// <summary>An agent between its start and its first heartbeat. Only a stop takes time, so most starts end at once.</summary>
internal sealed class SimulatedStart(Cluster cluster, Machine machine, Action<LeftOverCleanup> join) : ILeftOverHost
{
    private readonly Queue<Action> _due = new();
    private readonly Dictionary<string, long> _busyUntil = new(StringComparer.Ordinal);

    /// <value>The agent has joined, or has been killed.</value>
    public bool HasEnded { get; set; }

    public IReadOnlyList<Group> Started => machine.Kernel.Records.Started;

    public IReadOnlyList<Group> Runs => machine.Kernel.Records.Runs;

    public bool Unrecorded => false;

    private LeftOverCleanup Cleanup => field ??= new(this, machine.Name, keep: machine.WatchdogTimeout == TimeSpan.Zero);

    /// <summary>At the start, and with each revision.</summary>
    public void Advance() => Run(AskAgain);

    public void CompleteRecords()
    {
        // Every simulated agent keeps records.
    }

    public void Replace(string group, Resource before, Resource after) => machine.Kernel.Records.Replace(group, before, after);

    public void Find(string group, IReadOnlyList<Resource> resources, Action<bool> done)
    {
        if (machine.Copy is { } copy)
            copy.Find(group, resources, runs => Run(() => done(runs)));
        else
            _due.Enqueue(() => done(resources.All(IsRunning)));
    }

    public void Clear(string group, Resource resource, Action<string?> done)
    {
        if (machine.Copy is { } copy && resource is OcfResource or PrimaryResource)
        {
            copy.Stop(group, resource, refusal => Run(() => done(refusal?.ToString())));
            return;
        }

        var takes = !IsRunning(resource) ? TimeSpan.Zero
            : cluster.HostRandom.Between(TimeSpan.Zero, cluster.Speed.StopMax) + cluster.Troubles.Takes;
        var end = _busyUntil[group] = Math.Max(_busyUntil.GetValueOrDefault(group), cluster.Scheduler.Now) + takes.Ticks;
        After(new TimeSpan(end - cluster.Scheduler.Now), () => done(machine.Stop(group, resource)));
    }

    public void After(TimeSpan delay, Action action)
    {
        if (delay == TimeSpan.Zero)
            _due.Enqueue(action);
        else
            cluster.Scheduler.After(delay, () => Run(action));
    }

    public void AskAgain() => _due.Enqueue(() =>
    {
        HasEnded = Cleanup.Settle(machine.Topology) && machine.Declared;
        if (HasEnded)
            join(Cleanup);
    });

    private bool IsRunning(Resource resource) => machine.Kernel.Services.Contains(resource.Identity);

    private void Run(Action action)
    {
        _due.Enqueue(action);
        while (!HasEnded && _due.TryDequeue(out var next))
            next();
    }
}
