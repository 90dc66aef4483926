using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Inspection.Readiness;

/// <summary>Looks at the machine once a minute, on a thread of its own, so that what somebody has mended shows soon.</summary>
internal sealed class MachineWatch(string node, IKernel kernel, NameWatch? names, Func<ClusterTopology?> topology, Action changed) : IDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);

    private readonly Worker _worker = new("machine");
    private IReadOnlyList<PreflightFinding> _findings = [];

    /// <value>The agent's watchdog device; null: it uses none.</value>
    public string? Watchdog { get; init; }

    /// <summary>Readable from any thread.</summary>
    public IReadOnlyList<PreflightFinding> Findings => names?.Finding is { } resolution ? [.. Volatile.Read(ref _findings), resolution] : Volatile.Read(ref _findings);

    /// <summary>At once, and from then on.</summary>
    public void Start() => _worker.Post(LookAgainAndAgain);

    /// <summary>The topology has changed.</summary>
    public void LookNow() => _worker.Post(Look);

    public void Dispose() => _worker.Dispose();

    private void LookAgainAndAgain()
    {
        Look();

        // All nodes look at the full minute, so that a fault which they share is one alert.
        var intoMinute = TimeSpan.FromTicks(DateTimeOffset.UtcNow.Ticks % Interval.Ticks);
        _worker.PostAt(LeaseClock.Now + Interval - intoMinute, LookAgainAndAgain);
    }

    private void Look()
    {
        var declared = topology();
        var found = Preflight.Of(MachineFacts.Read(kernel), node, declared);
        if (declared is not null && MissingResources.Of(declared, node) is { } resources)
            found = [.. found, resources];
        if (Watchdog is not null && SystemdWatchdog.Check(Watchdog) is { } watchdog)
            found = [.. found, watchdog];
        if (declared is not null && DrbdSetup.Of(declared, node) is { } drbd)
            found = [.. found, drbd];
        if (declared is not null && PostgresSetup.Of(declared, node) is { } database)
            found = [.. found, database];
        if (!found.SequenceEqual(_findings))
        {
            Volatile.Write(ref _findings, found);
            changed();
        }

        if (declared is not null)
            names?.Ask([.. declared.Nodes.Select(n => n.Name)]);
    }
}
