using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Ipvs;

namespace ClusterPortal.Agent.Host.Directing;

/// <summary>A real server that has left the table after its drain.</summary>
/// <param name="Reason">ended: its connections have; deadline: they were given up; failed: its check failed.</param>
public sealed record Drained(DeclaredService Service, IpvsDestinationKey Server, string Reason);

/// <summary>
/// Real servers on their way out and in. Who is drained, or declared no more, takes no new connections and leaves when the old ones have ended
/// or the drain time is over; who returns begins with little and takes the service's slow start to reach its weight. Failed servers are none of
/// this: <see cref="ServiceShaper"/> decides when they leave.
/// </summary>
/// <param name="notes">Since when: a restarted agent goes on where it was.</param>
public sealed class Transitions(DirectorNotes notes)
{
    private readonly SortedDictionary<string, long> _leaving = notes.Leaving;
    private readonly SortedDictionary<string, long> _returning = notes.Returning;

    /// <summary>Time alone will change what the table should be.</summary>
    public bool UnderWay => _leaving.Count > 0 || _returning.Count > 0;

    /// <summary>Forgets all but these real servers of a service.</summary>
    public void Forget(string service, IReadOnlySet<string>? except = null)
    {
        foreach (var times in (SortedDictionary<string, long>[])[_leaving, _returning])
        {
            foreach (var gone in times.Keys.Where(k => k.StartsWith(service + " ", StringComparison.Ordinal) && except?.Contains(k) != true).ToList())
                times.Remove(gone);
        }
    }

    /// <summary>Forgets services that are declared no more.</summary>
    public void Follow(DeclaredServices services)
    {
        foreach (var service in _leaving.Keys.Concat(_returning.Keys).Select(k => k[..k.LastIndexOf(' ')]).Distinct(StringComparer.Ordinal).Where(s => services.Find(s) is null).ToList())
            Forget(service);
    }

    /// <summary>What the table should hold of a service now.</summary>
    /// <param name="declared">The service.</param>
    /// <param name="wanted">What declaration and checks ask for.</param>
    /// <param name="before">What the table was to hold until now; null: the service is new.</param>
    /// <param name="connections">How many connections a server still has, and since when that is known.</param>
    /// <param name="drained">Takes who has left.</param>
    /// <param name="hasFailed">Whether a draining server must leave at once.</param>
    /// <param name="takesOver">As a standby, this director had left the other servers out. They need no slow start.</param>
    public IpvsServiceEntry Shape(
        DeclaredService declared, IpvsServiceEntry wanted, IpvsServiceEntry? before,
        Func<IpvsDestinationKey, (long Count, Instant At)> connections, Instant now, ICollection<Drained> drained,
        Func<IpvsDestinationKey, bool>? hasFailed = null, bool takesOver = false)
    {
        if (before is null)
            return wanted;
        var old = before.Destinations.ToDictionary(d => d.Key);
        var draining = declared.Service.RealServers.Zip(declared.Servers).Where(p => p.First.Drain).Select(p => p.Second).ToHashSet();
        var result = new List<IpvsDestination>();
        var starting = new Dictionary<IpvsDestinationKey, double>();
        foreach (var destination in wanted.Destinations)
        {
            if (!draining.Contains(destination.Key) || (destination.Weight > 0 && destination.Key != declared.Fallback))
                Add(destination);
            else if (old.ContainsKey(destination.Key) && Stays(destination.Key))
                result.Add(destination);
        }

        var known = declared.Servers.Concat(wanted.Destinations.Select(d => d.Key)).ToHashSet();
        result.AddRange(before.Destinations.Where(d => !known.Contains(d.Key) && d.Key != declared.Fallback && Stays(d.Key)).Select(d => d with { Weight = 0 }));
        if (UnderWay)
            Forget(declared.Service.Name, except: result.Select(d => declared.PlaceOf(d.Key)).ToHashSet(StringComparer.Ordinal));
        return SlowStart.Apply(wanted with { Destinations = result }, starting);

        void Add(IpvsDestination server)
        {
            result.Add(server);
            var returns = !takesOver && (old.GetValueOrDefault(server.Key)?.Weight ?? 0) == 0;
            var progress = Progress(declared, server, returns, now);
            if (progress < 1)
                starting[server.Key] = progress;
        }

        bool Stays(IpvsDestinationKey server)
        {
            var key = declared.PlaceOf(server);
            var since = new Instant(_leaving.TryGetValue(key, out var began) ? began : _leaving[key] = now.Ticks);
            var (count, at) = connections(server);
            var limit = TimeSpan.FromSeconds(Drains.SecondsFor(declared.Service));
            var reason = hasFailed?.Invoke(server) == true ? "failed" : now - since >= limit ? "deadline"
                : at > since && count == 0 ? "ended" : null;
            if (reason is null)
                return true;
            drained.Add(new Drained(declared, server, reason));
            return false;
        }
    }

    /// <summary>The part of the server's slow start that has passed; 1 if it has none.</summary>
    private double Progress(DeclaredService declared, IpvsDestination server, bool returns, Instant now)
    {
        var key = declared.PlaceOf(server.Key);
        _leaving.Remove(key); // the drain was undone
        var time = TimeSpan.FromSeconds(declared.Service.SlowStartSeconds ?? 0);
        var mayStartSlowly = server.Weight > 0 && server.Key != declared.Fallback && time > TimeSpan.Zero;
        if (returns && mayStartSlowly)
            _returning.TryAdd(key, now.Ticks);
        if (!_returning.TryGetValue(key, out var began))
            return 1;
        var passed = now - new Instant(began);
        if (mayStartSlowly && passed < time)
            return passed / time;
        _returning.Remove(key);
        return 1;
    }
}
