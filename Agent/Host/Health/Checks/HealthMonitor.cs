using ClusterPortal.Agent.Host.Health.Checks.Protocols;
using ClusterPortal.Agent.Host.State.Events;
using ClusterPortal.Agent.Linux.Processes;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Health.Checks;

/// <summary>
/// Checks every real server of the services it is given, each at its own interval: the first time at once, then spread over the interval. Nothing here is on the
/// path of a failover.
/// </summary>
public sealed class HealthMonitor : IAsyncDisposable
{
    /// <summary>Multiples of it, modulo 1, are spread evenly however many there are.</summary>
    private const double GoldenRatio = 0.6180339887;

    private readonly CheckSurroundings _around;
    private readonly ConnectRounds _rounds;
    private readonly Action<string> _changed;
    private OrderedDictionary<(string Service, string Server), ServerWatch> _watches = []; // replaced, never changed
    private Dictionary<string, ServicePool> _pools = new(StringComparer.Ordinal); // the same
    private double _phase;

    /// <param name="events">Takes what happens to servers.</param>
    /// <param name="changed">Takes the name of a service when the verdict on one of its servers changed; called from any thread, and often when many change.</param>
    /// <param name="time">The clock of intervals and timeouts.</param>
    public HealthMonitor(EventLog events, Action<string> changed, TimeProvider time)
    {
        _changed = changed;
        var budget = CheckBudget.Within(ProcessLimits.CurrentOpenFiles);
        _around = new CheckSurroundings(
            events, time, new SemaphoreSlim(budget.Conversations), new SemaphoreSlim(budget.Programs), new HostProbe(budget.HostProbes),
            Changed, HasOthers, HasFallback);
        _rounds = new ConnectRounds(time, budget.Connects);
    }

    /// <summary>What stays as it is goes on being checked as before; what is asked otherwise keeps its verdict until the next answer.</summary>
    public void Follow(IReadOnlyList<VirtualService> services)
    {
        // The pools come first. One that still listed a removed server would find no watch of it, and count it as up.
        FollowPools(services);
        var before = _watches;
        var now = new OrderedDictionary<(string Service, string Server), ServerWatch>();
        foreach (var target in services.SelectMany(s => s.RealServers.Select(r => new CheckTarget(s, r))))
        {
            var known = before.GetValueOrDefault((target.Service, target.Name));
            now[(target.Service, target.Name)] = known?.Target.Asks(target) == true ? known : Watch(target, known);
        }
        Volatile.Write(ref _watches, now);
        foreach (var pool in _pools.Values)
            pool.Count(_around.Events, Serves);
        foreach (var (key, watch) in before)
        {
            if (now.GetValueOrDefault(key) != watch)
                _ = watch.DisposeAsync().AsTask();
        }
    }

    /// <summary>
    /// Whether a real server should take connections. Of one that was not checked yet the table is believed: a restarted agent changes nothing, and a server
    /// that is added to a service waits for its first good answer. A service that is new itself begins with all of them, so that it is never empty.
    /// </summary>
    /// <param name="service">The service.</param>
    /// <param name="server">One of its servers.</param>
    /// <param name="held">The service as the table has it; null: not yet.</param>
    public bool IsUp(VirtualService service, RealServer server, IpvsServiceEntry? held)
    {
        var watch = Find(service, server);
        if (watch is { InDoubt: true })
            return watch.IsUp != false && IsHeld();
        return watch?.IsUp ?? (held is null || IsHeld());

        bool IsHeld() => held is not null && held.Destinations.Any(d =>
            d.Key == IpvsCompiler.DestinationKey(service, server) && (d.Weight > 0 || server.Weight == 0 || server.Drain));
    }

    /// <summary>
    /// Names all servers whose node is lost now. Those that are new in the list are checked at once and are not added to a table
    /// meanwhile; those that left it are checked until they are back. Call it from the thread that calls <see cref="Follow"/>, and again
    /// after that.
    /// </summary>
    public void Suspect(IReadOnlyDictionary<(string Service, string Server), NodeLoss> servers)
    {
        foreach (var (key, watch) in _watches)
            watch.Suspect(servers.GetValueOrDefault(key));
    }

    /// <summary>Whether a real server answers; null: not known yet.</summary>
    public bool? IsUp(VirtualService service, RealServer server) => Find(service, server)?.IsUp;

    /// <inheritdoc cref="ServerWatch.IsGone"/>
    internal bool IsGone(VirtualService service, RealServer server) => Find(service, server) is { IsGone: true };

    /// <inheritdoc cref="ServerWatch.Answers"/>
    internal bool? Answers(VirtualService service, RealServer server) => Find(service, server)?.Answers;

    /// <inheritdoc cref="ServerWatch.SincePassed"/>
    internal TimeSpan? SincePassed(VirtualService service, RealServer server) => Find(service, server)?.SincePassed;

    /// <summary>The server has passed its last check, and gets clients.</summary>
    internal bool Works(VirtualService service, RealServer server) => Serves(service, server) == true && Answers(service, server) == true;

    /// <summary>Shows in its report and events that a server which passes its check gets no clients, or that this has ended.</summary>
    internal void Withhold(VirtualService service, RealServer server, Withholding? reason)
    {
        Find(service, server)?.Withhold(reason);
        Changed(service.Name);
    }

    /// <summary>The clock of <see cref="IsDecided"/>.</summary>
    internal long Now => _around.Time.GetElapsedTime(0).Ticks;

    /// <summary>Whether every server is known to be up, or has failed an attempt that began no earlier than this.</summary>
    internal bool IsDecided(VirtualService service, long since) =>
        service.RealServers.All(server => Find(service, server)?.IsDecided(since) != false);

    /// <summary>The service with the weights that its checks asked for. Until a server's first answer the table is believed.</summary>
    public VirtualService Weigh(VirtualService service, IpvsServiceEntry? held)
    {
        return service.RealServers.Any(IsDynamic)
            ? service with
            {
                RealServers = [.. service.RealServers.Select(r => IsDynamic(r) ? r with { Weight = Weight(r) ?? r.Weight } : r)],
            }
            : service;

        bool IsDynamic(RealServer server) => (server.Check ?? service.Check).DynamicWeight is true;

        int? Weight(RealServer server) => Find(service, server) is { IsUp: not null } watch
            ? watch.Weight
            : (int?)held?.Destinations.FirstOrDefault(d => d.Key == IpvsCompiler.DestinationKey(service, server))?.Weight;
    }

    /// <summary>The newest results, in the order of the topology.</summary>
    public IReadOnlyList<CheckReport> Reports() => [.. Volatile.Read(ref _watches).Values.Select(watch => watch.Report)];

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_watches.Values.Select(w => w.DisposeAsync().AsTask()));
        _rounds.Dispose();
    }

    private void FollowPools(IReadOnlyList<VirtualService> services)
    {
        var pools = new Dictionary<string, ServicePool>(StringComparer.Ordinal);
        foreach (var service in services)
        {
            var pool = _pools.GetValueOrDefault(service.Name) ?? new ServicePool(service);
            pool.Follow(service);
            pools.Add(service.Name, pool);
        }

        foreach (var removed in _pools.Values.Except(pools.Values))
            removed.Close();
        Volatile.Write(ref _pools, pools);
    }

    private ServerWatch? Find(VirtualService service, RealServer server)
    {
        return Volatile.Read(ref _watches).GetValueOrDefault((service.Name, IpvsCompiler.ServerName(service, server)));
    }

    private bool? Serves(VirtualService service, RealServer server)
    {
        var watch = Find(service, server);
        return watch is { FailsSelfTest: true } ? false : watch?.IsUp;
    }

    private ServerWatch Watch(CheckTarget target, ServerWatch? before)
    {
        ServerWatch watch = ConnectWatch.Suits(target) ? new ConnectWatch(target, _around, _rounds)
            : HttpWatch.Supports(target) ? new HttpWatch(target, _around, _rounds)
            : new ConversationWatch(target, _around);
        watch.Inherit(before);
        watch.Start(_phase = (_phase + GoldenRatio) % 1);
        return watch;
    }

    // Servers on other lost nodes do not count: they may be taken out in the same moment.
    private bool HasOthers(ServerWatch watch, long since) =>
        Volatile.Read(ref _pools).GetValueOrDefault(watch.Target.Service) is { IsEmpty: false, Service: var service }
        && service.RealServers.Any(r =>
        r is { Weight: > 0, Drain: false } && Find(service, r) is { IsUp: true, InDoubt: false, FailsSelfTest: false } other
        && other != watch && other.HasAnsweredSince(since));

    private bool HasFallback(string service) => Volatile.Read(ref _pools).GetValueOrDefault(service)?.Service.Fallback is not null;

    private void Changed(string service)
    {
        _changed(service);
        Volatile.Read(ref _pools).GetValueOrDefault(service)?.Count(_around.Events, Serves);
    }
}
