using System.Net.Sockets;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using Microsoft.Extensions.Logging;

namespace ClusterPortal.Agent.Host.Directing;

/// <summary>One <see cref="ConnectionTransfer"/> for each sync daemon that the topology declares. Changed by one thread.</summary>
/// <param name="received">See <see cref="ConnectionTransfer"/>.</param>
internal sealed class ConnectionTransfers(string node, IKernel kernel, Action received, ILogger log) : IDisposable
{
    // By the interface's index too: the sockets do not outlive an interface that is created again.
    private readonly Dictionary<(IpvsSyncDaemon Daemon, int Interface), ConnectionTransfer> _open = [];
    private volatile Dictionary<string, ConnectionTransfer> _byGroup = new(StringComparer.Ordinal); // replaced, never changed
    private volatile DeclaredServices _services = DeclaredServices.None;
    private volatile IReadOnlyList<Sentence> _trouble = [];

    /// <summary>Readable from any thread.</summary>
    public IReadOnlyList<Sentence> Trouble => _trouble;

    public SyncPeers Peers { get; } = new();

    /// <summary>Null: the group has no sync daemon, or its interface cannot be used. Safe from any thread.</summary>
    public ConnectionTransfer? Of(string group) => _byGroup.GetValueOrDefault(group);

    public void Keep(DeclaredServices services, IReadOnlySet<string> running)
    {
        _services = services;
        var synced = services.All.Where(s => s.Director.SyncDaemon is not null).DistinctBy(s => s.Group.Name, StringComparer.Ordinal)
            .ToLookup(s => SyncDaemons.Daemon(s.Director.SyncDaemon!, master: true), s => s.Group.Name);
        var links = synced.Count == 0 ? [] : kernel.Links.List();
        var (byGroup, trouble) = (new Dictionary<string, ConnectionTransfer>(StringComparer.Ordinal), new List<Sentence>());
        foreach (var groups in synced)
        {
            // The kernel's daemon reports a missing interface.
            if (links.FirstOrDefault(l => l.Name == groups.Key.Interface) is not { } link
                || Open(groups.Key, link.Index, trouble) is not { } transfer)
                continue;
            transfer.Own(groups.Where(running.Contains).ToHashSet(StringComparer.Ordinal));
            foreach (var group in groups)
                byGroup[group] = transfer;
        }

        if (!byGroup.Values.ToHashSet().SetEquals(_byGroup.Values))
            Peers.Listen(byGroup.Count == 0 ? null : LeaseClock.Now);
        (_byGroup, _trouble) = (byGroup, trouble);
        foreach (var (key, unused) in _open.Where(pair => !byGroup.ContainsValue(pair.Value)).ToList())
        {
            _open.Remove(key);
            unused.Dispose();
        }
    }

    /// <summary>Call it once a second. Does not block.</summary>
    public void Greet()
    {
        foreach (var transfer in _open.Values)
            transfer.Greet(node);
    }

    /// <summary>Replaces entries of this standby's own table.</summary>
    /// <param name="groups">Each with a function that gives the replacement of an entry, or null.</param>
    public void Correct(IEnumerable<(string Group, Func<IpvsConnection, IpvsConnection?> Replacement)> groups)
    {
        foreach (var same in groups.GroupBy(group => Of(group.Group)))
        {
            same.Key?.Correct(() => Entries(
                same.Select(group => group.Group).ToHashSet(StringComparer.Ordinal),
                connection => same.Select(group => group.Replacement(connection)).FirstOrDefault(found => found is not null)));
        }
    }

    public void Dispose() => Keep(DeclaredServices.None, new HashSet<string>(StringComparer.Ordinal));

    private ConnectionTransfer? Open(IpvsSyncDaemon daemon, int index, List<Sentence> trouble)
    {
        try
        {
            return _open.GetValueOrDefault((daemon, index))
                ?? (_open[(daemon, index)] = new ConnectionTransfer(new SyncChannel(daemon, index), Entries, received, Peers, log));
        }
        catch (SocketException e)
        {
            trouble.Add($"the connection table cannot be transferred over {daemon.Interface}: {e.Message}");
            return null;
        }
    }

    private IEnumerable<SyncEntry> Entries(IReadOnlySet<string> groups) => Entries(groups, connection => connection);

    private IEnumerable<SyncEntry> Entries(IReadOnlySet<string> groups, Func<IpvsConnection, IpvsConnection?> select)
    {
        var services = _services;
        var entries = new SyncEntries(kernel.Ipvs.Read().Table, key => services.Find(key) is { } s && groups.Contains(s.Group.Name));
        return kernel.Ipvs.EnumerateConnections().Select(select).OfType<IpvsConnection>().SelectMany(entries.Of);
    }
}
