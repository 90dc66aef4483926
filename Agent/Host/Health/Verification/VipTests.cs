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
    /// <summary>VIPs in one round. More take turns.</summary>
    public const int MostPerRound = 256;

    /// <summary>
    /// An echo request takes an entry in the neighbour table, which holds 1,024 by default and which heartbeats need too.
    /// </summary>
    public const int MostEntries = 128;

    /// <summary>In one round. Further ARP requests go to the MAC address that answered last.</summary>
    public const int MostBroadcasts = 8;

    private static readonly TimeSpan AnswerWait = TimeSpan.FromMilliseconds(500);
    private static readonly Sentence NoRoute = $"it has no route to the VIP";
    private static readonly Sentence NoArpReply = $"no ARP reply";
    private static readonly Sentence NoAdvertisement = $"no neighbour advertisement";
    private static readonly Sentence NoEchoReply = $"no echo reply";

    private Dictionary<int, LinkActivity> _links = [];
    private IReadOnlyDictionary<string, string>? _stored = worked;
    private HashSet<IPAddress> _declared = [];

    public IReadOnlyList<TestedVip> Vips { get; private set; } = [];

    /// <value>How long answers may be missing. A failover ends sooner.</value>
    public TimeSpan Grace { get; private set; }

    /// <summary>A VIP that is removed, disabled or unmanaged loses its history, so its return is a first start.</summary>
    public void Follow(ClusterTopology topology)
    {
        var declaring = topology.Groups.Where(g => ClientCheck.Of(topology, g).Any()).Select(g => g.Name)
            .ToHashSet(StringComparer.Ordinal);
        topology = DefaultClientChecks.Add(topology);
        var known = Vips.DistinctBy(vip => vip.Text, StringComparer.Ordinal).ToDictionary(vip => vip.Text, StringComparer.Ordinal);
        var vips = new List<(TestedVip Vip, int Place)>();
        foreach (var group in topology.Groups.Where(ClientCheck.IsTested))
        {
            var checks = ClientCheck.Of(topology, group).ToLookup(check => check.Address, StringComparer.Ordinal);
            foreach (var (place, resource) in group.Resources.OfType<IpResource>().Index())
            {
                var vip = known.GetValueOrDefault(resource.Address) ?? new(resource.Address);
                (vip.Group, vip.IsResolved) = (group.Name, resource.Routed != true && !group.IsInCloud(resource));
                vip.Checks = [.. checks[resource.Address]
                    .Select(check => new RunningCheck(check, topology, node, vip.Checks) { IsDefault = !declaring.Contains(group.Name) })];
                vips.Add((vip, vip.Checks.Count > 0 ? -1 : place));
            }
        }

        // Each group's first VIP gets an entry before any group's second one.
        foreach (var (rank, (vip, _)) in vips.OrderBy(one => one.Place).Index())
            vip.HasEntry = rank < MostEntries;
        Vips = vips.ConvertAll(one => one.Vip);
        foreach (var (record, _) in _stored is null ? [] : Vips.SelectMany(vip => vip.Records))
            record.WorkedOver = _stored!.GetValueOrDefault(record.Key);
        (_stored, Grace) = (null, TimeSpan.FromMilliseconds(topology.Timing.DeadtimeMs + 2_000));
        _declared = [.. topology.Groups.SelectMany(group => group.Resources.OfType<IpResource>())
            .Select(vip => IPAddress.Parse(vip.Address))];
    }

    /// <summary>Tests the VIPs whose turn it is. It takes up to half a second.</summary>
    /// <param name="start">Starts an attempt of a check, which began at that time, without waiting for it.</param>
    public void Round(Action<RunningCheck, Instant> start)
    {
        var began = clock();
        List<TestedVip> due = Vips.Count <= MostPerRound ? [.. Vips] : [.. Vips.OrderBy(vip => Turn(vip, began)).Take(MostPerRound)];
        var questions = new List<(VipQuery Query, TestedVip Vip, TestRecord Record)>();
        foreach (var (vip, path) in due.Zip(client.PathsTo(due.ConvertAll(vip => vip.Address))))
        {
            Visit(vip, path, began);
            foreach (var record in Usable(vip, path))
            {
                record.Use(path!, began);
                if (record.Test != ClientTest.Check)
                    questions.Add((new(vip.Address, path!, record.Test == ClientTest.Echo), vip, record));
                else if (vip.Checks.Find(one => one.Record == record) is { } check && check.TakeTurn(began, vip.Hardware))
                    start(check, began);
            }
        }

        var broadcasts = 0;
        var queries = questions.ConvertAll(q =>
            q.Query.IsEcho || ++broadcasts <= MostBroadcasts ? q.Query : q.Query with { To = q.Vip.Hardware });
        queries.AddRange(ToRouters(questions.Where(q => q.Record.IsMissing).Select(q => q.Query.Path)));
        var answers = client.Ask(queries, AnswerWait);
        var now = clock();
        foreach (var ((query, vip, record), answer) in questions.Zip(answers))
        {
            vip.Hardware = query.IsEcho ? vip.Hardware : answer.From;
            if (answer.Refusal is { } refusal)
                record.Suspend(ObservationState.Unable, refusal.Said);
            else
                record.Note(began, now, answer.Answered ? null : Silence(query), Grace);
        }

        if (_links.Count > 2 * Vips.Count)
            _links = _links.Where(link => Vips.Any(vip => vip.Link == link.Value)).ToDictionary(); // interfaces come and go
    }

    /// <summary>Behind a router, a link may be silent only because the VIP is. The router's reply shows that it works.</summary>
    private IEnumerable<VipQuery> ToRouters(IEnumerable<ClientPath> paths) => paths
        .Where(path => path.Gateway is { } router && !_declared.Contains(router) && CanResolve(path with { IsRouted = false }))
        .DistinctBy(path => path.Gateway).Take(MostBroadcasts).Select(path => new VipQuery(path.Gateway!, path, IsEcho: false));

    private static Sentence Silence(VipQuery query) =>
        query.IsEcho ? NoEchoReply : query.Address.AddressFamily == AddressFamily.InterNetworkV6 ? NoAdvertisement : NoArpReply;

    private (bool, long) Turn(TestedVip vip, Instant now) =>
        (vip.Checks.Count == 0 && !vip.Neighbour.IsUrgent(now, Grace) && !vip.Echo.IsUrgent(now, Grace), vip.TestedAt.Ticks);

    private void Visit(TestedVip vip, ClientPath? path, Instant now)
    {
        (vip.TestedAt, vip.Link) = (now, null);
        if (path is not { Link: { Loopback: false, NoArp: false } link })
            return;
        vip.Link = _links.TryGetValue(link.Index, out var activity) ? activity : _links[link.Index] = new();
        vip.Link.Read(path, now);
    }

    /// <summary>The tests that can run over this path. It suspends the others.</summary>
    private List<TestRecord> Usable(TestedVip vip, ClientPath? path)
    {
        var usable = new List<TestRecord>();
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
            else
                usable.Add(record);
        }
    }

    /// <summary>A request in the name of a VIP would bypass the VIP filter, and could take clients from that VIP's next owner.</summary>
    private bool CanResolve(ClientPath path) =>
        path is { IsRouted: false, Link.NoArp: false, Source: { } source } && !_declared.Contains(source)
        && path.Link.HardwareAddress.GetAddressBytes().Length == 6;
}
