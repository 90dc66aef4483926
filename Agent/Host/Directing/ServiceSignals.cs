using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Signals;
using ClusterPortal.Agent.Host.Health.Checks;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Outages;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Agent.Host.Directing;

/// <summary>Tells when a virtual service has lost its last server besides its fallback, and when it has one again.</summary>
internal sealed class ServiceSignals(SignalLog log)
{
    private const string Part = "servers";

    private const string FirstTable = "first table";

    /// <summary>For each group of the agent's first topology: when its first checks had filled the table.</summary>
    private Dictionary<string, Instant>? _filledAt;
    private Instant _firstFollowedAt;

    public void Follow(DeclaredServices services, Instant now)
    {
        log.Retire(key => key.Part == Part && services.Find(Subjects.Parse(key.Subject).Name) is null, now);
        if (_filledAt is not null)
            return;
        _firstFollowedAt = now;
        var groups = services.All.Select(one => one.Group.Name).Distinct(StringComparer.Ordinal);
        _filledAt = groups.ToDictionary(group => group, _ => Instant.Never, StringComparer.Ordinal);
    }

    /// <summary>A node that has just booted can have the VIP before its table has a server, and then refuses the clients.</summary>
    public void OnStarted(string group, Instant at)
    {
        if (_filledAt is null || !_filledAt.TryGetValue(group, out var filledAt) || filledAt <= at)
            return;
        log.Note(FirstTableOf(group), SignalValue.Doubtful, _firstFollowedAt, _firstFollowedAt);
        if (filledAt != Instant.Never)
            log.Note(FirstTableOf(group), SignalValue.Good, filledAt, filledAt);
    }

    public void OnStopped(string group, Instant now)
    {
        _filledAt?.Remove(group);
        log.Note(FirstTableOf(group), SignalValue.Good, now, now);
    }

    /// <summary>The loop's next turn tells the change, together with those of other services.</summary>
    public void Sample(DeclaredService declared, IpvsServiceEntry entry, HealthMonitor health, Instant now)
    {
        var service = declared.Service;
        var key = new SignalKey(Signal.Works, log.Node, Subjects.Service(service.Name), Part);
        var taking = entry.Destinations.Where(one => one.Weight > 0);
        var hasServer = taking.Any(one => one.Key != declared.Fallback || declared.Servers.Contains(one.Key));
        if (hasServer || health.IsDecided(service, since: long.MinValue))
            NoteFilled(declared.Group.Name, now);
        if (hasServer || service.RealServers.Count == 0)
        {
            log.Note(key, SignalValue.Good, now, now);
            return;
        }

        // A service whose servers have never answered has had no clients to lose.
        var candidates = ServerHealth.Candidates(service).ToList();
        var sinceServed = candidates.Count == 0 ? TimeSpan.Zero : candidates.Min(server => health.SincePassed(service, server));
        if (sinceServed is not { } age)
            return;
        var words = Sentence.Text($"No real server of {service.Name} takes clients on {log.Node}.");
        log.Note(key, SignalValue.Bad, now - age, now, words);
    }

    private void NoteFilled(string group, Instant now)
    {
        if (_filledAt?.GetValueOrDefault(group) != Instant.Never)
            return;
        _filledAt[group] = now;
        log.Note(FirstTableOf(group), SignalValue.Good, now, now);
    }

    private SignalKey FirstTableOf(string group) => new(Signal.Works, log.Node, Subjects.Group(group), FirstTable);
}
