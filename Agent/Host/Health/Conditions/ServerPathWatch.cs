using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Placement;
using ClusterPortal.Agent.Host.Health.Verification;
using ClusterPortal.Agent.Host.Peers.Relay;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;
using Microsoft.Extensions.Logging;

namespace ClusterPortal.Agent.Host.Health.Conditions;

/// <summary>
/// Keeps a <see cref="ServerPath"/> for each group that runs on one of several directors. While this one reaches no real server of such a
/// group, it asks the others on a thread of its own. Safe from any thread.
/// </summary>
/// <param name="relay">Its own, because a client takes one caller at a time.</param>
internal sealed class ServerPathWatch(string node, RelayClient relay, IBalancer director, ReportBoard board, ILogger log) : IDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private readonly ErrorGuard _guard = new("ask the other directors about their real servers", log);
    private Dictionary<string, Watched> _groups = new(StringComparer.Ordinal);
    private ClusterTopology? _topology;
    private Worker? _worker;

    /// <summary>What the answers of the other directors prove about one group.</summary>
    /// <param name="up">The nodes whose heartbeats arrive.</param>
    /// <param name="revision">This node's. A director with another one may run other checks.</param>
    public static OtherDirectors Read(
        string group, IReadOnlyList<string> others, IReadOnlyList<string> up, Dictionary<string, RelayAnswer> answers, long revision)
    {
        var present = others.Intersect(up, StringComparer.Ordinal).ToList();

        // The group could go to a director that has not answered, and is cut off too.
        if (present.Exists(other => answers.GetValueOrDefault(other)?.ReachesServers is null))
            return OtherDirectors.Unknown;
        var reaching = present.FindAll(other => answers[other].ReachesServers!.Contains(group, StringComparer.Ordinal));
        var allFail = reaching.Count == 0 && present.Count == others.Count;
        return new OtherDirectors(reaching.FindAll(other => answers[other].Report?.RevisionNumber == revision), allFail);
    }

    /// <param name="topology">
    /// That of the other conditions. If this class got it later, a restarted director would read as ready meanwhile, and get a failback.
    /// </param>
    public List<ConditionReport> Conditions(ClusterTopology topology)
    {
        lock (_lock)
        {
            if (!ReferenceEquals(topology, _topology))
                Follow(topology);
            if (_groups.Count == 0)
                return [];
            var reach = director.Reach();
            var now = LeaseClock.Now;
            var conditions = _groups.Select(one => one.Value.Path.Judge(reach.GetValueOrDefault(one.Key), one.Value.HoldDown, now));

            // Only a standby has a failback to hold back.
            return [.. conditions.OfType<ConditionReport>().Where(one => one.RulesOut || board.Latest?.Runs(one.Group) != true)];
        }
    }

    public void Dispose() => _worker?.Dispose();

    private static bool HasOneDirectorAtATime(Group group) =>
        group is { Disabled: false, OnEveryMember: false } && group.Resources.Any(resource => resource is DirectorResource);

    private void Follow(ClusterTopology topology)
    {
        var groups = new Dictionary<string, Watched>(StringComparer.Ordinal);
        foreach (var group in topology.Groups.Where(HasOneDirectorAtATime))
        {
            var others = topology.Nodes.Select(one => one.Name).Where(one => Planner.IsCandidate(topology, group, one)).ToList();
            if (!others.Remove(node) || others.Count == 0)
                continue;
            var path = _groups.GetValueOrDefault(group.Name)?.Path ?? new ServerPath(group.Name);
            groups[group.Name] = new Watched(path, others, ServerPath.HoldDown(IpvsCompiler.ServicesOf(topology, group)));
        }

        _topology = topology;
        _groups = groups;
        if (_worker is null && groups.Count > 0)
            (_worker = new("server paths")).PostAt(LeaseClock.Now + Interval, Poll);
    }

    private void Poll()
    {
        var answered = _guard.Run(Ask, failed: _ => [with(StringComparer.Ordinal)]);
        lock (_lock)
        {
            foreach (var (name, group) in _groups)
                group.Path.Hear(answered.GetValueOrDefault(name, OtherDirectors.Unknown), LeaseClock.Now);
        }

        _worker!.PostAt(LeaseClock.Now + Interval, Poll);
    }

    private Dictionary<string, OtherDirectors> Ask()
    {
        var reach = director.Reach();
        List<KeyValuePair<string, Watched>> unreached;
        lock (_lock)
            unreached = [.. _groups.Where(one => ServerPath.FailsEveryCheck(reach.GetValueOrDefault(one.Key)))];
        if (unreached.Count == 0 || board.Latest is not { } own)
            return [with(StringComparer.Ordinal)];
        var up = own.Peers.Where(peer => peer.Up).Select(peer => peer.Node).ToList();
        var asked = unreached.SelectMany(one => one.Value.Others).Intersect(up, StringComparer.Ordinal);
        var answers = relay.Ask(asked, new(Guid.Empty, UnservedGroups.Verb));
        return unreached.ToDictionary(
            one => one.Key, one => Read(one.Key, one.Value.Others, up, answers, own.RevisionNumber), StringComparer.Ordinal);
    }

    /// <param name="Others">The other nodes that may run the group.</param>
    private sealed record Watched(ServerPath Path, List<string> Others, TimeSpan HoldDown);
}
