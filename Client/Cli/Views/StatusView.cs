using System.Text.Json.Nodes;
using ClusterPortal.Client.Cli.Portal;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Cli.Views;

/// <summary>A cluster on one screen. Only recent reports count: what a disconnected agent said last is not shown as current.</summary>
internal sealed class StatusView
{
    private const int MostRows = 10;

    private readonly ClusterStatus _status;
    private readonly List<NodeReport> _fresh;

    public StatusView(PortalAnswer answer)
    {
        _status = CliJson.Read<ClusterStatus>(answer.Json);
        var now = answer.Date > _status.At ? answer.Date.Value : _status.At;
        _fresh = [.. _status.Nodes.Where(n => Freshness.IsFresh(n, now)).Select(n => n.Report!)];
        Verdict = ClusterJudge.Verdict(_status, now);
    }

    public Verdict Verdict { get; }

    public JsonArray Nodes() => new([.. _status.Nodes.Select(NodeRow)]);

    public JsonArray Groups() => new([.. _status.Topology.Groups.Select(GroupRow)]);

    public JsonArray Services()
    {
        var checks = _fresh.SelectMany(r => r.Checks).ToLookup(c => c.Service, StringComparer.Ordinal);
        return new([.. _status.Topology.VirtualServices.Select(service => ServiceRow(service, checks[service.Name]))]);
    }

    public IEnumerable<string> Lines()
    {
        var quorum = _fresh.Select(r => r.Membership).OrderByDescending(m => m.Quorate).ThenByDescending(m => m.Votes).FirstOrDefault();
        yield return $"Cluster {_status.Cluster.Name}, revision {_status.Cluster.Revision}: {Wording.Title(Verdict)}";
        yield return Wording.Sentence(Verdict);
        if (quorum is not null)
        {
            yield return $"Quorum: {(quorum.Quorate ? "yes" : "NO")} ({quorum.Votes} of {quorum.VotesTotal} votes, "
                + $"{quorum.VotesNeeded} needed). Coordinator: {(quorum.Quorate ? quorum.Coordinator : null) ?? "none"}.";
        }

        IEnumerable<string>[] sections =
        [
            Listing.Nodes.Lines(Nodes()),
            Shortened(Listing.Groups, Groups(), "groups", row => $"{row?["state"]}" == "started"),
            Shortened(Listing.Services, Services(), "services", row => JsonNode.DeepEquals(row?["up"], row?["servers"])),
            Section("Problems:", [.. Problems()]),
            Section("Failback:", [.. Plans().Select(plan => PlacementWords.Failback(plan, _fresh)).OfType<string>()]),
            Section("Failover risks:", [.. Plans().Select(PlacementWords.Risk).OfType<string>()]),
            Section("Operations:", [.. _status.Operations.Where(o => o.EndedAt is null).Select(o => $"{o.Kind} {o.Subject} ({o.Id})")]),
        ];
        foreach (var line in sections.Where(section => section.Any()).SelectMany(section => section.Prepend("")))
            yield return line;
    }

    private static IEnumerable<string> Shortened(Listing listing, JsonArray rows, string kind, Func<JsonNode?, bool> isWell) =>
        rows.Count == 0 ? []
        : rows.Count <= MostRows ? listing.Lines(rows)
        : listing.Lines(rows.OrderBy(isWell).Take(MostRows)).Append($"and {rows.Count - MostRows} more: clusterportal get {kind}");

    private static IEnumerable<string> Section(string title, List<string> lines) => lines.Count == 0 ? []
    : [
        title, .. lines.Take(2 * MostRows).Select(line => "  " + line),
        .. lines.Count > 2 * MostRows
            ? [$"  and {lines.Count - (2 * MostRows)} more: clusterportal status -o yaml"] : Array.Empty<string>(),
    ];

    private JsonObject NodeRow(NodeStatus node)
    {
        var report = _fresh.Find(r => r.Node == node.Name);
        var heard = _fresh.Exists(r => r.Peers.Any(p => p.Node == node.Name && p.Up));
        return new JsonObject
        {
            ["name"] = node.Name,
            ["state"] = report?.Membership switch
            {
                null when !node.Enrolled => "not-enrolled",
                null => heard ? "not-reporting" : _fresh.Count > 0 ? "offline" : "unknown",
                { Quorate: false } => "no-quorum",
                { Maintenance: true } => "maintenance",
                { Standby: true } => "standby",
                _ => "online",
            },
            ["revision"] = report?.RevisionNumber,
            ["agent"] = report?.AgentVersion,
            ["groups"] = report?.Groups.Count(g => g.State == GroupState.Started),
        };
    }

    private JsonObject GroupRow(Group group)
    {
        var active = _fresh.SelectMany(r => r.Groups.Where(g => g.Group == group.Name).Select(g => (r.Node, g.State)))
            .Where(g => g.State is not (GroupState.Stopped or GroupState.Failed)).ToList();
        var plan = Plans().FirstOrDefault(p => p.Group == group.Name);
        var chosen = plan?.Candidates.FirstOrDefault(c => c.Node == plan.Target);
        return new JsonObject
        {
            ["name"] = group.Name,
            ["state"] = active.Count > 0 ? Wording.Of(active.Max(g => g.State))
                : EnabledResources.Of(group).Disabled ? "disabled"
                : group.Unmanaged == true ? "unmanaged"
                : plan?.WaitingFor is not null ? "waiting"
                : _fresh.Count == _status.Nodes.Count ? "stopped" : "unknown",
            ["nodes"] = new JsonArray([.. active.Select(g => JsonValue.Create(g.Node))]),
            ["addresses"] = new JsonArray([.. group.Resources.OfType<IpResource>().Select(ip => JsonValue.Create(ip.Address))]),
            ["reason"] = (plan is null ? null : PlacementWords.Wait(plan)) ?? (chosen is null ? null : Wording.Reason(chosen.Reason)),
        };
    }

    private static JsonObject ServiceRow(VirtualService service, IEnumerable<CheckReport> checks)
    {
        var servers = checks.GroupBy(c => c.RealServer, StringComparer.Ordinal).ToList();
        return new JsonObject
        {
            ["name"] = service.Name,
            ["address"] = service.Address,
            ["port"] = service.Port,
            ["servers"] = service.RealServers.Count,
            ["up"] = servers.Count == 0 ? null : servers.Count(s => s.All(c => c.State is CheckState.Up or CheckState.Failing)),
            ["drained"] = service.RealServers.Count(r => r.Drain),
        };
    }

    // A partition without quorum has a plan too, which counts only if there is no better one.
    private IEnumerable<PlacementReport> Plans() =>
        _fresh.OrderByDescending(r => r.Membership.Quorate).SelectMany(r => r.Placement).DistinctBy(p => p.Group, StringComparer.Ordinal);

    private IEnumerable<string> Problems()
    {
        var groups = _fresh.SelectMany(r => r.Groups.Where(g => g.Error is not null || g.FailCount > 0 || g.State == GroupState.Blocked)
            .Select(g =>
                $"{g.Group} {(g.State == GroupState.Blocked ? "is blocked" : "failed")} on {r.Node}: {g.Error}".TrimEnd(' ', ':')));
        var conditions = _fresh.SelectMany(r => r.Conditions.Where(c => c.State == ConditionState.Failing)
            .Select(c => $"Condition {c.Name} of {c.Group} fails on {r.Node}: {c.Detail}"));
        var checks = _fresh.SelectMany(r => r.Checks).Where(c => c.State == CheckState.Down).DistinctBy(c => (c.Service, c.RealServer))
            .Select(c => $"Real server {c.RealServer} of {c.Service} is down: {c.Detail}");
        var paths = _fresh.SelectMany(r => r.Peers.Where(p => p.Up).SelectMany(p => p.Paths.Where(path => path.State == PathState.Down)
            .Select(path => $"{r.Node} receives no heartbeats from {p.Node} on path {path.Path}")));
        return
        [
            .. _status.PortalTrouble is { } trouble ? ["The portal reports " + trouble] : Array.Empty<string>(),
            .. Plans().Where(p => p.Remedies.Count > 0).SelectMany(Waiting),
            .. groups, .. conditions, .. checks, .. paths,
            .. _fresh.SelectMany(r => r.Warnings.Select(w => (r.Node, Text: Wording.Warning(w))))
                .GroupBy(w => w.Text, w => w.Node, StringComparer.Ordinal).Select(w => $"{string.Join(", ", w)}: {w.Key}"),
        ];
    }

    private static IEnumerable<string> Waiting(PlacementReport plan) =>
    [
        $"{plan.Group} waits: {PlacementWords.Wait(plan)}",
        .. plan.Candidates.Where(_ => plan.WaitingFor == "no-candidate")
            .Select(c => $"  {c.Node}: {Wording.Reason(c.Reason)} {c.Condition}".TrimEnd()),
        .. plan.Remedies.Select(remedy => "  remedy: " + PlacementWords.Remedy(plan, remedy, throughPortal: true)),
    ];
}
