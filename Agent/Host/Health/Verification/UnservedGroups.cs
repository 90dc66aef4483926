using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Peers.Relay;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;
using Microsoft.Extensions.Logging;

namespace ClusterPortal.Agent.Host.Health.Verification;

/// <summary>For groups with <c>moveWhenNotServed</c>, asks the other members what they observe and tells the core.</summary>
/// <param name="relay">Its own, because a client takes one caller at a time.</param>
internal sealed class UnservedGroups(RelayClient relay, Func<NodeReport> report, ReportBoard board, Action<NodeInput> tell, ILogger log)
    : IDisposable
{
    public const string Verb = "observations";

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    private readonly Lock _lock = new();
    private readonly StandbyTest _standbys = new();
    private readonly CancellationTokenSource _end = new();
    private readonly ErrorGuard _guard = new("find out whether the groups are served", log);
    private volatile ClusterTopology? _topology;
    private Worker? _worker;

    /// <value>The groups of which this node reaches a real server.</value>
    public Func<IReadOnlyList<string>> ReachesServers { get; init; } = () => [];

    /// <value>Gets the name of a virtual service whose clients all stall at the member that asks.</value>
    public Action<string>? HeardOfStalls { get; init; }

    public void Follow(ClusterTopology topology)
    {
        lock (_lock)
        {
            _topology = topology;
            if (_worker is null && Watched(topology).Any())
                (_worker = new("observers")).PostAt(LeaseClock.Now + Interval, Poll);
        }
    }

    public RelayAnswer Answer(AgentCommand question)
    {
        if (question.Service is { } service)
            HeardOfStalls?.Invoke(service);
        var own = report() with { Table = new(), Checks = [], Resources = [], Preflight = [], LoopLateness = [] };
        var backingOff = board.Yields.Where(one => one.IsBackingOff(LeaseClock.Now));
        return new(new(Ok: true), own) { BacksOff = [.. backingOff.Select(one => one.Group)], ReachesServers = ReachesServers() };
    }

    public void Dispose()
    {
        _end.Cancel();
        _worker?.Dispose();
        _end.Dispose();
    }

    private static IEnumerable<Group> Watched(ClusterTopology topology) =>
        topology.Groups.Where(group => group is { MoveWhenNotServed: true, OnEveryMember: false });

    /// <summary>Not one behind NAT, because a standby cannot test its real servers, which may be the cause.</summary>
    private static string? StalledService(ClusterTopology topology, NodeReport own)
    {
        var stalled = from port in own.Traffic ?? []
                      where port is { RealServer: null, Stalls: true, Completes: false }
                      from watched in Watched(topology).Where(one => one.Name == port.Group)
                      from check in TargetCheck.VirtualPorts(topology, watched)
                      where check.Address == port.Address && check.Port == port.Port
                      where ServerHealth.Candidates(check.Service!).All(server => server.Forwarding != ForwardingMethod.Masq)
                      select check.Service?.Name;
        return stalled.FirstOrDefault();
    }

    private bool IsMarked(string group) => board.Yields.Any(one => one.Group == group && one.Mark is not null);

    private void Poll()
    {
        foreach (var facts in _guard.Run(Observe, failed: _ => []))
        {
            var mayEndMark = (facts.IsServed || facts.OwnPorts.Count > 0) && IsMarked(facts.Group);
            if (facts.Failure is not null || mayEndMark) // anything else would only wake the loop
                tell(facts);
        }

        _worker!.PostAt(LeaseClock.Now + Interval, Poll);
    }

    private List<ServedFacts> Observe()
    {
        var topology = _topology!;
        var own = report();
        var groups = Watched(topology).Select(group => group.Name).Where(group => own.Runs(group) || IsMarked(group)).ToList();
        if (groups.Count == 0)
            return [];
        var asked = own.Peers.Where(peer => peer.Up).Select(peer => peer.Node).ToList();
        var answers = relay.Ask(asked, new(Guid.Empty, Verb) { Service = StalledService(topology, own) });
        var view = ClusterView.Of(MemberStatus.Of(topology, [own, .. answers.Values.Select(one => one.Report).OfType<NodeReport>()]));
        var facts = groups.ConvertAll(group => FactsOf(view, own, group, answers));

        // A member that does not answer may be the one that is served.
        return answers.Count == asked.Count ? facts : facts.ConvertAll(one => one with { Failure = null });
    }

    private static Sentence ReasonOf(ServedStatus outage, string node) => outage.FailsFor.Contains(node, StringComparer.Ordinal)
        ? (Sentence)$"it had no route to the clients"
        : (Sentence)$"{outage.Service ?? outage.Address} stopped answering {string.Join(", ", outage.FailsFor)} while it ran there";

    /// <summary>A SYN flood and real servers cause stalls behind any director. So a standby's test must confirm them.</summary>
    private static bool OnlyStalls(ClusterView view, ServedStatus outage) => view.Problems.Any(problem =>
        problem.Code == ProblemCode.NotServed && problem.Subject == (outage.Service ?? outage.Group)
        && problem.Data.GetValueOrDefault("reason") == "stalls");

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
        var ofOwner = view.OwnerOf(group) is { } active && active != own.Node ? view.ReportOf(active)?.PortTests : null;
        return new(group)
        {
            OwnPorts = [.. (ofOwner ?? []).Where(test => test.Group == group && test.Node == own.Node)],
            Failure = down is null ? null : ServedYield.MarkOf(group, ReasonOf(down, own.Node)) with { Since = own.At },
            IsServed = !waits && all.Exists(one => one.State == ServedState.Served) && all.TrueForAll(one => one.FailsFor.Count == 0),
            PeerBacksOff = backingOff.Count > 0,

            // Until the coordinator knows of the owner's mark, its plan rules this node out in favour of the owner.
            OwnerIsStuck = view.OwnerOf(group) is { } owner && backingOff.Contains(owner, StringComparer.Ordinal)
                && view.Group(group)?.Plan is { } plan && plan.Target == owner
                && plan.Candidates.Any(one => one.Node == own.Node && one.Verdict != "ruled-out"),
        };
    }
}
