using System.Net;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Shell.Views;

/// <summary>A cluster on one screen. Only recent reports count: what a disconnected agent said last is not shown as current.</summary>
internal sealed partial class StatusView
{
    private const int MostRows = 10;

    private readonly ClusterStatus _status;
    private readonly ClusterView _view;

    /// <param name="now">By the clock that made the status.</param>
    public StatusView(ClusterStatus status, DateTimeOffset? now) =>
        (_status, _view) = (status, ClusterView.Of(status, now > status.At ? now.Value : status.At));

    /// <value>Added to each command in a remedy.</value>
    public string ClusterSuffix { get; init; } = "";

    public Verdict Verdict => _view.Verdict;

    public IReadOnlyList<ClusterProblem> Problems => _view.Problems;

    private bool KnowsMembers => _view.Reports.Count > 0 && !_view.IsObserved;

    public JsonArray Nodes() => new([.. _status.Nodes.Select(NodeRow)]);

    public JsonArray Groups() => new([.. _view.Groups.Select(GroupRow)]);

    public JsonArray Services() =>
        new([.. _status.Topology.VirtualServices.Select(service => ServiceRow(service, _view.HealthOf(service.Name)))]);

    public JsonArray RealServers()
    {
        var directed = _view.Services.ToLookup(service => service.Declared.Name, StringComparer.Ordinal);
        return new([.. _status.Topology.VirtualServices.SelectMany(service =>
            service.RealServers.Select(server => ServerRow(service, server, directed[service.Name].FirstOrDefault())))]);
    }

    public IEnumerable<string> Lines()
    {
        var move = _view.LeadingMove;
        var title = move is null ? Wording.Title(Verdict) : Wording.Title(move);
        yield return $"Cluster {_status.Cluster.Name}, revision {_status.Cluster.Revision}: {title}";
        var state = move is null ? Wording.Sentence(Verdict) : $"Clients may get no answer until group {move.Group} has moved.";
        yield return Wording.CauseFirst(_view, state) + Wording.Survivors(_view);
        if (_view is { IsObserved: false, Quorum: { } quorum })
        {
            yield return $"Quorum: {(quorum.Quorate ? "yes" : "NO")} ({quorum.Votes} of {quorum.VotesTotal} votes, "
                + $"{quorum.VotesNeeded} needed). Coordinator: {(quorum.Quorate ? quorum.Coordinator : null) ?? "none"}.";
        }

        IEnumerable<string>[] sections =
        [
            Section("Clients:", [.. _view.Clients.OrderBy(one => one.Rank).Select(Wording.Outcome)], MostRows),
            Listing.Nodes.Lines(Nodes()),
            Shortened(Listing.Groups, Groups(), "groups", row => $"{row?["state"]}" == "started"),
            Shortened(Listing.Services, Services(), "services", row => JsonNode.DeepEquals(row?["up"], row?["servers"])),
            Section("Held:", [.. _view.Groups.SelectMany(HoldLines)]),
            Section("Copies:", [.. CopyWords.Copies(_view)]),
            Section("Attributes:", [.. CopyWords.Attributes(_view)]),
            Section("Problems:", [.. ProblemLines()], mostLines: 6 * MostRows),
            Section("Failing conditions check:", [.. Wording.FailingTargets(_view)]),
            Section("Failback:", [.. Plans().Select(plan => PlacementWords.Failback(plan, _view.Reports)).OfType<string>()]),
            Section("Failover risks:", [.. Plans().Select(PlacementWords.Risk).OfType<string>()]),
            Section("Host names:", [.. _status.Nodes.SelectMany(node => (node.Report?.Preflight ?? [])
                .Where(f => f is { Check: PreflightCheck.Name, Grade: not "good" }).Select(f => $"{node.Name}: {f.Detail}"))]),
            Section("Operations:", [.. _status.Operations.Where(o => o.EndedAt is null).Select(o => $"{o.Kind} {o.Subject} ({o.Id})")]),
        ];
        foreach (var line in sections.Where(section => section.Any()).SelectMany(section => section.Prepend("")))
            yield return line;
    }

    private static IEnumerable<string> Shortened(Listing listing, JsonArray rows, string kind, Func<JsonNode?, bool> isWell) =>
        rows.Count == 0 ? []
        : rows.Count <= MostRows ? listing.Lines(rows)
        : listing.Lines(rows.OrderBy(isWell).Take(MostRows)).Append($"and {rows.Count - MostRows} more: clusterportal get {kind}");

    private static IEnumerable<string> Section(string title, List<string> lines, int mostLines = 2 * MostRows) => lines.Count == 0 ? []
    : [
        title, .. lines.Take(mostLines).Select(line => "  " + line),
        .. lines.Count > mostLines ? [$"  and {lines.Count - mostLines} more: clusterportal status -o yaml"] : Array.Empty<string>(),
    ];

    private static IEnumerable<string> HoldLines(GroupView group) => group.Reports.Where(on => on.Report.IsHeld())
        .Select(on => $"{group.Name} on {on.Node}{Wording.HoldLeft(on.Report)}");

    private JsonObject NodeRow(NodeStatus node)
    {
        var report = _view.ReportOf(node.Name);
        return new JsonObject
        {
            ["name"] = node.Name,
            ["state"] = report?.Membership switch
            {
                null when !node.Enrolled => "not-enrolled",
                null => _view.IsSeenByPeers(node.Name) ? "not-reporting" : KnowsMembers ? "offline" : "unknown",
                _ when report.IsObserving() => "observing",
                { Quorate: false } when !_view.IsObserved => "no-quorum",
                { Maintenance: true } => "maintenance",
                _ when _view.Status.Topology.Nodes.Any(n => n.Name == node.Name && n.OutOfService is not null) => "out-of-service",
                { Standby: true } => "standby",
                _ => "online",
            },
            ["revision"] = report?.RevisionNumber,
            ["agent"] = report?.AgentVersion,
            ["groups"] = report?.Groups.Count(g => g.State == GroupState.Started && !g.IsHeld()),
        };
    }

    private bool IsSeenEverywhere(GroupView group) =>
        _view.IsObserved ? Watching.SeesAll(_view, group) : _view.Reports.Count == _status.Nodes.Count;

    private JsonObject GroupRow(GroupView group)
    {
        var (active, plan) = (group.Reports.Where(r => !r.Report.State.IsIdle()).ToList(), group.Plan);
        var chosen = plan?.Candidates.FirstOrDefault(c => c.Node == plan.Target);
        return new JsonObject
        {
            ["name"] = group.Name,
            ["state"] = active.Count > 0 ? Wording.State(group.Foremost!.Value.Report)
                : group.Enabled.Disabled ? "disabled"
                : group.Declared.Unmanaged == true ? "unmanaged"
                : plan?.WaitingFor is not null ? "waiting"
                : IsSeenEverywhere(group) ? "stopped" : "unknown",
            ["nodes"] = new JsonArray([.. active.Select(g => JsonValue.Create(g.Node))]),
            ["addresses"] = new JsonArray([.. group.Declared.Resources.OfType<IpResource>().Select(ip => JsonValue.Create(ip.Address))]),
            ["reason"] = (plan is null ? null : PlacementWords.Wait(plan)) ?? (chosen is null ? null : Wording.Reason(chosen.Reason)),
        };
    }

    private static JsonObject ServiceRow(VirtualService service, ServerHealth health)
    {
        var states = service.RealServers.Select(server => health.StateOf(IpvsCompiler.ServerName(service, server))).ToList();
        return new JsonObject
        {
            ["name"] = service.Name,
            ["address"] = service.Address,
            ["port"] = service.Port,
            ["servers"] = service.RealServers.Count,
            ["up"] = states.TrueForAll(s => s == CheckState.Unknown) ? null : states.Count(s => s is CheckState.Up or CheckState.Failing),
            ["drained"] = service.RealServers.Count(r => r.Drain),
        };
    }

    private JsonObject ServerRow(VirtualService service, RealServer server, ServiceView? directed)
    {
        var name = IpvsCompiler.ServerName(service, server);
        var check = directed?.Checks.FirstOrDefault(c => c.RealServer == name);
        var state = check is null ? null : Wording.Of(check.State);
        var node = ServerMachines.Of(_status.Topology).At(name) is { IsNode: true } machine ? machine.Name : null;
        return new JsonObject
        {
            ["service"] = service.Name,
            ["server"] = name,
            ["address"] = IPAddress.Parse(server.Address).ToString(),
            ["drained"] = server.Drain,
            ["check"] = state,
            ["serving"] = directed?.Row?.Destinations.Any(d => d.Remote == name && d.Weight > 0),
            ["name"] = server.Name ?? node,
            // Scripts wait for the documented values of "check", so only this field tells a failed self-test from a failed check.
            ["health"] = check?.FailsSelfTest == true ? "fails-self-test" : state,
        };
    }

    private IEnumerable<PlacementReport> Plans() => _view.Groups.Select(group => group.Plan).OfType<PlacementReport>();

    private IEnumerable<string> ProblemLines()
    {
        if (_status.PortalTrouble is { } trouble)
            yield return "The portal reports " + trouble;
        foreach (var line in _view.RootCauses.SelectMany(cause =>
            Lines(cause.Problem).Concat(cause.Consequences.SelectMany(Lines).Select(effect => "    " + effect))))
            yield return line;
    }

    private IEnumerable<string> Lines(ClusterProblem problem)
    {
        var message = problem.Data.TryGetValue("warning", out var warning)
            ? $"{problem.Subject}: {Wording.Warning(warning)}"
            : problem.Message;
        // Only the portal remembers a start time. A guess would change with every call.
        var since = _status.Problems?.Any(p => p.Key == problem.Key) == true ? $", since {Wording.Time(problem.Since)}" : "";
        yield return $"{ProblemWords.Severity(problem)}: {message} [{problem.Code}{since}]";
        foreach (var line in ProblemWords.PlanOf(_view, problem) is { } plan ? WaysOut(plan) : [])
            yield return line;
        if (ProblemWords.PlanOf(_view, problem) is null && (warning is null || problem.Severity > ProblemSeverity.Info))
            yield return RemedyLine(ProblemWords.Remedy(problem, throughPortal: true));
    }

    private string RemedyLine(string remedy) => "  remedy: " + Command().Replace(remedy, command => command.Value + ClusterSuffix);

    [GeneratedRegex("(?<=\"|: )clusterportal [^\"]+", RegexOptions.None, matchTimeoutMilliseconds: 1000)]
    private static partial Regex Command();

    private IEnumerable<string> WaysOut(PlacementReport plan) =>
    [
        .. plan.Candidates.Where(_ => plan.WaitingFor == WaitReasons.NoCandidate)
            .Select(c => $"  {c.Node}: {Wording.Reason(c.Reason)} {c.Condition}".TrimEnd()),
        .. PlacementWords.Remedies(plan).Select(remedy => RemedyLine(PlacementWords.Remedy(plan, remedy, throughPortal: true))),
    ];
}
