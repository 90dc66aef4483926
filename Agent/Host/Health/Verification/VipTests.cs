using System.Net;
using System.Net.Sockets;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Health.Verification;

/// <summary>Decides which VIPs this node tests in each round and how, and keeps the results. For one thread.</summary>
/// <param name="worked">From the previous agent: for each test that has succeeded, its path.</param>
internal sealed class VipTests(string node, IVipClient client, Func<Instant> clock, IReadOnlyDictionary<string, string> worked)
{
    /// <summary>Routes that are looked up in one round. More VIPs take turns.</summary>
    private const int MostPaths = 256;

    /// <summary>In one round.</summary>
    private const int MostPings = 64;

    /// <summary>Operations wait so long for a first turn, which among many groups takes minutes.</summary>
    private static readonly TimeSpan LongestWait = TimeSpan.FromSeconds(8);

    private static readonly TimeSpan PingInterval = TimeSpan.FromMilliseconds(DefaultClientChecks.IntervalMs);
    private static readonly TimeSpan PingRetry = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan AnswerWait = TimeSpan.FromMilliseconds(500);
    private static readonly Sentence NoRoute = $"it has no route to the VIP";
    private static readonly Sentence NoTurn = $"the VIPs take turns, and this one has not had its turn";
    private static readonly Sentence NoArpReply = $"no ARP reply";
    private static readonly Sentence NoAdvertisement = $"no neighbour advertisement";
    private static readonly Sentence NoEchoReply = $"no echo reply";

    private readonly TestPlan _plan = new(node, worked);
    private readonly NeighbourTurns _turns = new();
    private Dictionary<int, LinkActivity> _links = [];
    private HashSet<IPAddress> _declared = [];

    public IReadOnlyList<TestedVip> Vips { get; private set; } = [];

    /// <inheritdoc cref="TestPlan.All"/>
    public IReadOnlyList<TestedVip> Known => _plan.All;

    /// <value>How long after the first miss answers may still be missing. A failover ends sooner.</value>
    public TimeSpan Grace { get; private set; }

    public void Follow(ClusterTopology topology)
    {
        (Vips, Grace) = (_plan.Follow(topology), TimeSpan.FromMilliseconds(topology.Timing.DeadtimeMs + 1_000));
        _declared = [.. Known.Select(vip => vip.Address)];
        _turns.Follow(topology, node);
        foreach (var vip in Vips.Where(vip => vip.Leads))
            vip.Wake(vip.ChangedAt = clock());
    }

    /// <summary>Adds a check for each new doubt, and ends those whose doubt is over or concerns a former owner.</summary>
    public void Follow(IReadOnlyList<OwnerDoubt> doubts, ClusterTopology topology)
    {
        foreach (var vip in Vips.Where(vip => doubts.Count > 0 || vip.Checks.Count > 0))
        {
            var own = doubts.Where(doubt => doubt.Check.Address == vip.Text && doubt.Owner == vip.Owner).ToList();
            vip.Checks.RemoveAll(check => check.Doubt is { } old && !own.Exists(doubt => doubt.Key == old.Key));
            vip.Checks.RemoveAll(check => clock() >= check.ReplacedAt);
            own.RemoveAll(doubt => vip.Checks.Exists(check => check.Doubt?.Key == doubt.Key));
            vip.Checks.AddRange(own.Select(doubt => new RunningCheck(doubt, topology)));
        }
    }

    /// <summary>Runs the tests that are due. It takes up to half a second.</summary>
    /// <param name="ownerOf">Gets a group's name.</param>
    /// <param name="start">Starts an attempt of a check without waiting for it.</param>
    public void Round(Func<string, string?> ownerOf, Action<RunningCheck> start)
    {
        var began = clock();
        foreach (var vip in Vips)
            vip.Follow(ownerOf(vip.Group), began);
        List<TestedVip> read =
            [.. Vips.Where(vip => !vip.AwaitsStart).OrderBy(vip => (!vip.HasEntry, vip.PathReadAt.Ticks)).Take(MostPaths)];
        foreach (var (vip, path) in read.Zip(client.PathsTo(read.ConvertAll(vip => vip.Address))))
            Visit(vip, path, began);
        var turns = _turns.Next([.. Vips.Where(vip => !vip.AwaitsStart && vip.PathReadAt != Instant.Past && NeedsTurns(vip))], began);
        var questions = new List<(VipQuery Query, TestedVip Vip, TestRecord Record)>();
        foreach (var vip in turns.Union(read))
        {
            foreach (var record in Usable(vip))
            {
                record.Use(vip.Path!);
                if (vip.Checks.Find(one => one.Record == record) is { } check && check.TakeTurn(began, Grace))
                    start(check);
                else if (record == vip.Neighbour && turns.Contains(vip))
                    questions.Add((new(vip.Address, vip.Path!, IsEcho: false), vip, record));
                else if (record == vip.Echo && questions.Count < MostPings && IsPingDue(vip, turns.Contains(vip), began))
                    questions.Add((new(vip.Address, vip.Path!, IsEcho: true) { Confirms = record.WasAnswered }, vip, record));
            }
        }

        Ask(questions, began);
        if (_links.Count > 2 * Vips.Count)
            _links = _links.Where(link => Vips.Any(vip => vip.Link == link.Value)).ToDictionary(); // interfaces come and go
    }

    private static bool NeedsTurns(TestedVip vip) =>
        vip.Path is { IsLocal: false, IsRouted: false, Link: { NoArp: false, Carrier: true } };

    /// <summary>Without answers the kernel's neighbour entry expires, so a ping that keeps failing costs ARP requests.</summary>
    private bool IsPingDue(TestedVip vip, bool hasTurn, Instant now) => vip.Echo.IsDue(now, PingInterval, PingRetry, Grace)
        && (hasTurn || !NeedsTurns(vip) || vip.Echo is { State: not ObservationState.Failed } or { IsWoken: true });

    private void Ask(List<(VipQuery Query, TestedVip Vip, TestRecord Record)> questions, Instant began)
    {
        var missing = Vips.Where(vip => vip.Echo.IsMissing || vip.Checks.Exists(check => check.Record.IsMissing));
        var answers = client.Ask([.. questions.Select(q => q.Query), .. ToRouter(missing.Select(vip => vip.Path))], AnswerWait);
        var (now, recovered) = (clock(), new HashSet<string>(StringComparer.Ordinal));
        foreach (var ((query, vip, record), answer) in questions.Zip(answers))
        {
            if (answer.Answered && record.State == ObservationState.Failed)
                recovered.Add(vip.Group);
            if (answer.Answered && query.IsEcho && vip.Owner is { } owner)
                vip.PingedOwners.Add(owner);
            if (answer.Refusal is { } refusal)
                record.Suspend(ObservationState.Unable, refusal.Said);
            else
                record.Note(began, now, answer.Answered ? default : new(TestFailure.Unreachable, Silence(query)), Grace);
        }

        // The other tests have backed off, and would report the outage for long after its end.
        foreach (var vip in Vips.Where(vip => recovered.Contains(vip.Group) && vip.Records.Any(record => record.IsMissing)))
            vip.Wake(now);
    }

    /// <summary>Behind a router, a link may be silent only because the VIP is. The router's reply shows that it works.</summary>
    private IEnumerable<VipQuery> ToRouter(IEnumerable<ClientPath?> paths) => paths.OfType<ClientPath>()
        .Where(path => path.Gateway is { } router && !_declared.Contains(router) && CanResolve(path with { IsRouted = false }))
        .Take(1).Select(path => new VipQuery(path.Gateway!, path, IsEcho: false));

    private static Sentence Silence(VipQuery query) =>
        query.IsEcho ? NoEchoReply : query.Address.AddressFamily == AddressFamily.InterNetworkV6 ? NoAdvertisement : NoArpReply;

    private void Visit(TestedVip vip, ClientPath? path, Instant now)
    {
        (vip.Path, vip.PathReadAt, vip.Link) = (path, now, null);
        if (!NeedsTurns(vip))
            vip.TurnAt = null;
        if (path is not { Link: { Loopback: false, NoArp: false } link })
            return;
        vip.Link = _links.TryGetValue(link.Index, out var activity) ? activity : _links[link.Index] = new();
        vip.Link.Read(path, now);
    }

    /// <summary>The tests that can run over the VIP's path. It suspends the others.</summary>
    private List<TestRecord> Usable(TestedVip vip)
    {
        var (usable, path) = (new List<TestRecord>(), vip.Path);
        var obstacle = path switch
        {
            null => NoRoute,
            { IsLocal: false, Link: { Carrier: false } link } => (Sentence)$"{link.Name} has no carrier",
            _ => null,
        };
        Sort(vip.Neighbour, vip.IsResolved && (path is null or { IsLocal: true } || obstacle is not null || CanResolve(path)), obstacle);
        Sort(vip.Echo, vip.HasEntry || path is { IsRouted: true }, obstacle);
        vip.Checks.ForEach(check => Sort(check.Record, applies: true, obstacle ?? check.Obstacle));
        return usable;

        void Sort(TestRecord record, bool applies, Sentence? why)
        {
            if (!applies)
                record.Suspend(state: null);
            else if (path is { IsLocal: true })
                record.Suspend(ObservationState.Local);
            else if (why is not null)
                record.Suspend(ObservationState.Unable, why);
            else if (NeedsTurns(vip) && vip.TurnAt is null)
                record.Suspend(vip.Leads && clock() < vip.ChangedAt + LongestWait
                    ? ObservationState.Pending : ObservationState.Unable, NoTurn);
            else
                usable.Add(record);
        }
    }

    /// <summary>A request in the name of a VIP would bypass the VIP filter, and could take clients from that VIP's next owner.</summary>
    private bool CanResolve(ClientPath path) =>
        path is { IsRouted: false, Link.NoArp: false, Source: { } source } && !_declared.Contains(source)
        && path.Link.HardwareAddress.GetAddressBytes().Length == 6;
}
