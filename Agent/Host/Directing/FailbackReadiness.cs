using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Health.Checks;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Microsoft.Extensions.Logging;

namespace ClusterPortal.Agent.Host.Directing;

/// <summary>
/// What a standby director lacks to serve a group's clients as well as the owner does: first the results of its checks, then the owner's
/// connections, which the kernel binds to the servers that are in the table by then. Changed by one thread.
/// </summary>
/// <param name="writeTable">Writes the newest results of the checks to the table.</param>
internal sealed partial class FailbackReadiness(
    HealthMonitor health, ConnectionTransfers transfers, ServiceShaper shaper, Action writeTable, ILogger log)
{
    public static readonly TimeSpan LongestWait = TimeSpan.FromSeconds(60);

    private static readonly TimeSpan RequestInterval = TimeSpan.FromSeconds(1);

    private readonly Dictionary<string, Wait> _waits = new(StringComparer.Ordinal);
    private Dictionary<string, (SyncDaemon? Sync, List<VirtualService> Services)>? _groups;
    private volatile Dictionary<string, Sentence>? _reasons; // replaced, never changed
    private HashSet<string> _activeActive = new(StringComparer.Ordinal);
    private bool _quorate = true;
    private bool _written; // once for all groups of a round
    private long _checksSince = long.MinValue;

    /// <summary>Null: nothing, or the wait has lasted too long. Safe from any thread.</summary>
    public Sentence? WaitsFor(string group) =>
        _reasons is { } reasons ? reasons.GetValueOrDefault(group) : (Sentence)$"waiting for the IPVS table";

    /// <param name="hasSync">False where the table is only simulated.</param>
    public void Follow(DeclaredServices services, bool hasSync)
    {
        var before = _groups;
        _activeActive = services.All.Where(s => s.Group.IsActiveActive()).Select(s => s.Group.Name).ToHashSet(StringComparer.Ordinal);
        _groups = services.All.GroupBy(s => s.Group.Name, StringComparer.Ordinal).ToDictionary(
            same => same.Key,
            same => (same.Select(s => s.Director.SyncDaemon).FirstOrDefault(d => hasSync && d is not null),
                same.Select(s => s.Service).ToList()),
            StringComparer.Ordinal);
        foreach (var (name, group) in _groups)
        {
            if (before is null || !before.TryGetValue(name, out var old) || old.Sync != group.Sync)
                Restart(name);
        }
    }

    /// <summary>The group has stopped here, or is new.</summary>
    public void Restart(string group) => _waits[group] = new Wait();

    /// <summary>
    /// A node without quorum may be cut off from servers and owner alike. It waits from then on, because the coordinator could order a
    /// failback before this thread learns of the node's return.
    /// </summary>
    public void SetQuorate(bool quorate)
    {
        if (quorate && !_quorate)
            _checksSince = health.Now;
        if (!quorate && _quorate && _groups is not null)
        {
            foreach (var group in _groups.Keys)
                Restart(group);
        }

        _quorate = quorate;
    }

    /// <returns>Whether an answer of <see cref="WaitsFor"/> has changed.</returns>
    public bool Advance(IReadOnlySet<string> running, Instant now)
    {
        if (_groups is null || (_waits.Count == 0 && _reasons is { Count: 0 }))
            return false;
        var reasons = new Dictionary<string, Sentence>(StringComparer.Ordinal);
        _written = false;
        foreach (var (group, wait) in _waits.ToList())
        {
            if (!running.Contains(group) && Reason(group, wait, now) is { } reason && !IsOverdue(group, wait, reason, now))
                reasons[group] = reason;
            else
                _waits.Remove(group);
        }

        var before = _reasons;
        _reasons = reasons;
        return before?.Count != reasons.Count || reasons.Any(pair => !pair.Value.Equals(before.GetValueOrDefault(pair.Key)));
    }

    private static bool IsChecked(VirtualService service) =>
        service.RealServers.Any(r => (r.Check ?? service.Check).Type is not (CheckType.On or CheckType.Off));

    private bool LacksQuorum(string group) => !_quorate && !_activeActive.Contains(group);

    private Sentence? Reason(string name, Wait wait, Instant now)
    {
        if (!_groups!.TryGetValue(name, out var group) || (group.Sync is null && !group.Services.Exists(IsChecked)))
            return null;
        if (LacksQuorum(name))
            return $"waiting for quorum";
        if (wait.CheckedAt is null)
        {
            if (group.Services.Find(service => !health.IsDecided(service, _checksSince)) is { } undecided)
                return $"waiting for the health checks of {undecided.Name}";
            if (group.Sync is null || !shaper.Lingers(name))
            {
                if (!_written)
                    writeTable();
                (_written, wait.CheckedAt) = (true, now);
            }
        }

        if (group.Sync is null)
            return null;
        if (wait.CheckedAt is { } since && transfers.Of(name) is { } transfer)
        {
            if (transfer.HasReceived(name, since))
                return null;
            if (now >= wait.NextRequest)
            {
                wait.NextRequest = now + RequestInterval;
                transfer.Request(name);
            }
        }

        return $"waiting for the owner's connection table on {group.Sync.Interface}";
    }

    private bool IsOverdue(string group, Wait wait, Sentence reason, Instant now)
    {
        if (LacksQuorum(group) || now < (wait.Until ??= now + LongestWait))
            return false;
        LogOverdue(group, LongestWait.TotalSeconds, reason);
        return true;
    }

    [LoggerMessage(LogLevel.Warning, "a failback of {Group} is no longer delayed after {Seconds} s of {Reason}")]
    private partial void LogOverdue(string group, double seconds, Sentence reason);

    private sealed class Wait
    {
        public Instant? Until { get; set; }

        public Instant? CheckedAt { get; set; }

        public Instant NextRequest { get; set; } = Instant.Past;
    }
}
