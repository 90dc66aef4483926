using System.Text.Json;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Directing;
using ClusterPortal.Agent.Host.Platform.Programs;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Agent.Linux.Ipvs;
using ClusterPortal.Agent.Linux.Memory;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;

namespace ClusterPortal.Agent.Demo;

/// <summary>
/// For the demo without ip_vs or root: a simulated IPVS table that nftables also carries out. It balances TCP over IPv4 by direct
/// routing, at random, and in proportion to the weights unless the scheduler ignores them.
/// </summary>
internal sealed class DemoForwarder(IKernel kernel) : IForwardingTable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    /// <summary>A rate over a shorter time would jump about.</summary>
    private static readonly TimeSpan ShortestSample = TimeSpan.FromSeconds(1);

    private readonly MemoryIpvs _table = new();
    private readonly Lock _lock = new();
    private Dictionary<string, IpvsStatistics> _totals = new(StringComparer.Ordinal);
    private Dictionary<string, int>? _open = new(StringComparer.Ordinal);
    private Instant _sampled = Instant.Past;
    private string? _written;
    private volatile Sentence? _trouble;

    public Sentence? Trouble => _trouble;

    public bool Available => true;

    public IReadOnlyList<IpvsRefusal> Apply(IReadOnlyList<IpvsOperation> operations)
    {
        lock (_lock)
        {
            var refusals = _table.Apply(operations);
            Write();
            return refusals;
        }
    }

    public IpvsReading Read()
    {
        lock (_lock)
        {
            var table = _table.Read().Table;
            if (table.Services.Count > 0)
            {
                Sample();
                Write();
            }

            var servers = table.Services.SelectMany(s => s.Destinations.Select(d => (Service: s.Service.Key, Destination: d.Key)))
                .ToDictionary(key => key, key => Counters(ForwarderRules.NameOf(key.Service, key.Destination)));
            var services = table.Services.ToDictionary(s => s.Service.Key, s => Sum(ForwarderRules.TotalsOf(s.Service.Key, _totals)));
            return new IpvsReading(table, services, servers);
        }
    }

    public void Flush()
    {
        _table.Flush();
        Apply([]);
    }

    public IpvsInfo Info() => _table.Info();

    public IpvsTimeouts Timeouts() => _table.Timeouts();

    public void SetTimeouts(IpvsTimeouts timeouts) => _table.SetTimeouts(timeouts);

    public IReadOnlyList<IpvsSyncDaemon> SyncDaemons() => _table.SyncDaemons();

    public void Start(IpvsSyncDaemon daemon) => _table.Start(daemon);

    public void Stop(IpvsSyncState daemon) => _table.Stop(daemon);

    public void Zero(IpvsServiceKey? service) => _table.Zero(service);

    public IReadOnlyList<IpvsConnection> Connections() => _table.Connections();

    private static ProgramEnd Nft(string command, string input = "") =>
        ProgramRun.Run(new ProgramCall(["nft", .. command.Split(' ')]) { Input = input }, Patience);

    private static IpvsStatistics Sum(IpvsStatistics[] all)
    {
        return new()
        {
            Connections = Of(s => s.Connections),
            InPackets = Of(s => s.InPackets),
            InBytes = Of(s => s.InBytes),
            ConnectionsPerSecond = Of(s => s.ConnectionsPerSecond),
            InPacketsPerSecond = Of(s => s.InPacketsPerSecond),
            InBytesPerSecond = Of(s => s.InBytesPerSecond),
        };

        ulong Of(Func<IpvsStatistics, ulong> counter) => all.Aggregate(0UL, (sum, s) => sum + counter(s));
    }

    private static IpvsStatistics WithRates(IpvsStatistics now, IpvsStatistics before, TimeSpan passed)
    {
        return now with
        {
            ConnectionsPerSecond = Rate(s => s.Connections),
            InPacketsPerSecond = Rate(s => s.InPackets),
            InBytesPerSecond = Rate(s => s.InBytes),
        };

        ulong Rate(Func<IpvsStatistics, ulong> counter) =>
            (ulong)Math.Round(Math.Max(0, (double)counter(now) - counter(before)) / passed.TotalSeconds);
    }

    /// <summary>Null where the output was cut, because it has too many connections or servers.</summary>
    private static T? Parsed<T>(ProgramEnd listing, Func<string, T> parse)
        where T : class
    {
        try
        {
            return parse(listing.Output);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    // Without a count, one connection is assumed: a drain must not end early.
    private IpvsDestinationCounters Counters(string server) =>
        new((uint)(_open?.GetValueOrDefault(server) ?? 1), 0, 0, _totals.GetValueOrDefault(server) ?? new());

    private void Sample()
    {
        var (now, listing) = (LeaseClock.Now, Nft($"-j list table {ForwarderRules.Table}"));
        if (!listing.Ok)
        {
            _written = null; // a firewall reload has removed the table
            return;
        }

        _open = Parsed(listing, ForwarderRules.OpenConnections);
        if (now < _sampled + ShortestSample)
            return;
        var totals = Parsed(_open is null ? Nft($"-j list counters table {ForwarderRules.Table}") : listing, ForwarderRules.Totals);
        _totals = (totals ?? [with(StringComparer.Ordinal)]).ToDictionary(
            t => t.Key, t => _totals.TryGetValue(t.Key, out var before) ? WithRates(t.Value, before, now - _sampled) : t.Value,
            StringComparer.Ordinal);
        _sampled = now;
    }

    private void Write()
    {
        var table = _table.Read().Table;
        var script = ForwarderRules.Script(table, kernel.Addresses.List().Select(a => a.Address).ToHashSet());
        if (script != _written && Nft("-f -", script) is { Ok: false } refused)
        {
            _trouble = IpvsSupport.ForwarderFailed(refused.Reason);
            _written = null;
            return;
        }

        _written = script;
        var declared = table.Services.Where(entry => !IpvsProbe.IsOwn(entry.Service.Key));
        _trouble = declared.All(ForwarderRules.Covers) ? null : IpvsSupport.BeyondForwarder;
    }
}
