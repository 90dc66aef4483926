using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Host.Peers.Relay;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Health.Verification;

/// <summary>
/// For groups with <c>moveWhenNotServed</c>, asks the other members what they observe and tells <see cref="ServedYield"/>.
/// It needs no portal. Safe from any thread.
/// </summary>
/// <param name="relay">Its own, because a client takes one caller at a time.</param>
internal sealed class UnservedGroups(RelayClient relay, Func<NodeReport> report, Action changed) : IDisposable
{
    public const string Verb = "observations";

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    private readonly Lock _lock = new();
    private readonly StandbyTest _standbys = new();
    private readonly CancellationTokenSource _end = new();
    private Dictionary<string, ServedYield> _groups = new(StringComparer.Ordinal);
    private volatile ClusterTopology? _topology;
    private Worker? _worker;

    public void Follow(ClusterTopology topology)
    {
        lock (_lock)
        {
            _topology = topology;
            _groups = topology.Groups.Where(group => group is { MoveWhenNotServed: true, OnEveryMember: false }).Select(g => g.Name)
                .ToDictionary(name => name, name => _groups.GetValueOrDefault(name) ?? new(name), StringComparer.Ordinal);
            if (_groups.Count > 0 && _worker is null)
                (_worker = new("observers")).PostAt(LeaseClock.Now + Interval, Poll);
        }
    }

    public IReadOnlyList<ConditionReport> Conditions(IReadOnlyList<Group> groups)
    {
        lock (_lock)
        {
            return [.. groups.Where(group => group.MoveWhenNotServed == true)
                .Select(group => _groups.GetValueOrDefault(group.Name)?.Mark).OfType<ConditionReport>()];
        }
    }

    /// <summary>An operator has repaired the node.</summary>
    public void Forget(string group)
    {
        lock (_lock)
        {
            if (_groups.ContainsKey(group))
                _groups[group] = new(group);
        }

        changed();
    }

    public RelayAnswer Answer()
    {
        var own = report() with { Table = new(), Checks = [], Resources = [], Preflight = [], LoopLateness = [] };
        lock (_lock)
            return new(new(Ok: true), own) { BacksOff = [.. _groups.Keys.Where(name => _groups[name].IsBackingOff(LeaseClock.Now))] };
    }

    public void Dispose()
    {
        _end.Cancel();
        _worker?.Dispose();
        _end.Dispose();
    }

    private void Poll()
    {
        var (topology, own) = (_topology!, report());
        bool isConcerned;
        lock (_lock)
            isConcerned = _groups.Any(one => one.Value.Mark is not null || own.Runs(one.Key));
        var asked = own.Peers.Where(peer => isConcerned && peer.Up).Select(peer => peer.Node).ToList();
        try
        {
            // A member that does not answer may be the one that is served.
            var answers = relay.Ask(asked, new(Guid.Empty, Verb));
            var view = ClusterView.Of(MemberStatus.Of(topology, [own, .. answers.Values.Select(one => one.Report).OfType<NodeReport>()]));
            Judge(view, own, answers, isComplete: answers.Count == asked.Count);
        }
        catch (Exception e) when (e is ObjectDisposedException or OperationCanceledException)
        {
            return; // the agent ends
        }

        _worker!.PostAt(LeaseClock.Now + Interval, Poll);
    }

    private void Judge(ClusterView view, NodeReport own, Dictionary<string, RelayAnswer> answers, bool isComplete)
    {
        var grace = TimeSpan.FromMilliseconds(view.Status.Topology.Timing.DeadtimeMs + 5_000);
        var hasChanged = false;
        List<KeyValuePair<string, ServedYield>> groups;
        lock (_lock)
            groups = [.. _groups];
        foreach (var (name, decision) in groups)
        {
            var facts = FactsOf(view, own, name, answers);
            lock (_lock)
            {
                var before = decision.Mark;
                decision.Take(isComplete ? facts : facts with { Failure = null }, LeaseClock.Now, grace);
                hasChanged |= before != decision.Mark;
            }
        }

        if (hasChanged)
            changed();
    }

    /// <summary>Anyone can cause stalls with a SYN flood, and real servers cause them behind any director. So they move no group.</summary>
    private static bool OnlyStalls(ClusterView view, ServedStatus outage) => view.Problems.Any(problem =>
        problem.Code == ProblemCode.NotServed && problem.Subject == outage.Service && problem.Data.GetValueOrDefault("reason") == "stalls");

    private ServedFacts FactsOf(ClusterView view, NodeReport own, string group, Dictionary<string, RelayAnswer> answers)
    {
        var all = view.Served.All.Where(one => one.Group == group).ToList();
        var waits = view.Reports.SelectMany(r => r.Observations ?? [])
            .Any(seen => seen.Group == group && seen.State == ObservationState.Pending);
        var down = waits ? null : all.Find(one => one is { State: ServedState.NotServed, FailsFor.Count: > 0 } && !OnlyStalls(view, one));
        if (down is not null && own.Runs(group) && !_standbys.MayHelp(view, down, LeaseClock.Now, _end.Token))
            down = null;
        var backingOff = answers.Where(one => one.Value.BacksOff?.Contains(group, StringComparer.Ordinal) == true)
            .Select(one => one.Key).ToList();
        return new()
        {
            IsOwner = own.Runs(group),
            Failure = down is null ? null
                : down.FailsFor.Contains(own.Node, StringComparer.Ordinal) ? (Sentence)$"it had no route to the clients"
                : (Sentence)$"{down.Service ?? down.Address} stopped answering {string.Join(", ", down.FailsFor)} while it ran there",
            IsServed = !waits && all.Exists(one => one.State == ServedState.Served) && all.TrueForAll(one => one.FailsFor.Count == 0),
            PeerBacksOff = backingOff.Count > 0,

            // Until the coordinator knows of the owner's mark, its plan rules this node out in favour of the owner.
            OwnerIsStuck = view.OwnerOf(group) is { } owner && backingOff.Contains(owner, StringComparer.Ordinal)
                && view.Group(group)?.Plan is { } plan && plan.Target == owner
                && plan.Candidates.Any(one => one.Node == own.Node && one.Verdict != "ruled-out"),
        };
    }
}
