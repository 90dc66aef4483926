using System.Net;
using System.Text.Json.Nodes;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Shell.Views;

/// <summary>
/// The nodes, groups, services and real servers of a status. Only recent reports count: what a disconnected agent said last is not
/// shown as current.
/// </summary>
internal sealed class StatusRows(ClusterView view)
{
    private readonly ClusterStatus _status = view.Status;

    private bool KnowsMembers => view.Reports.Count > 0 && !view.IsObserved;

    public JsonArray Nodes() => new([.. _status.Nodes.Select(NodeRow)]);

    public JsonArray Groups() => new([.. view.Groups.Select(GroupRow)]);

    public JsonArray Services() => new([.. _status.Topology.VirtualServices.Select(ServiceRow)]);

    public JsonArray RealServers()
    {
        var directed = view.Services.ToLookup(service => service.Declared.Name, StringComparer.Ordinal);
        return new([.. _status.Topology.VirtualServices.SelectMany(service =>
            service.RealServers.Select(server => ServerRow(service, server, directed[service.Name].FirstOrDefault())))]);
    }

    public string StateOf(NodeStatus node)
    {
        var report = view.ReportOf(node.Name);
        return report?.Membership switch
        {
            null when !node.Enrolled => "not-enrolled",
            null when view.IsSeenByPeers(node.Name) => "not-reporting",
            null => KnowsMembers ? "offline" : "unknown",
            _ when report.IsObserving() => "observing",
            { Quorate: false } when !view.IsObserved => "no-quorum",
            { Maintenance: true } => "maintenance",
            _ when _status.Topology.Nodes.Any(n => n.Name == node.Name && n.OutOfService is not null) => "out-of-service",
            { Standby: true } => "standby",
            _ => "online",
        };
    }

    public string StateOf(GroupView group) => group switch
    {
        _ when group.Reports.Any(on => !on.Report.State.IsIdle()) => Wording.State(group.Foremost!.Value.Report),
        { Enabled.Disabled: true } => "disabled",
        { Declared.Unmanaged: true } => "unmanaged",
        { Plan.WaitingFor: not null } => "waiting",
        _ => IsSeenEverywhere(group) ? "stopped" : "unknown",
    };

    /// <summary>How many of its real servers pass their checks; null: no director has a result.</summary>
    public int? ServersUp(VirtualService service)
    {
        var health = view.HealthOf(service.Name);
        var states = service.RealServers.Select(server => health.StateOf(IpvsCompiler.ServerName(service, server))).ToList();
        return states.TrueForAll(s => s == CheckState.Unknown) ? null : states.Count(s => s is CheckState.Up or CheckState.Failing);
    }

    private JsonObject NodeRow(NodeStatus node)
    {
        var report = view.ReportOf(node.Name);
        return new JsonObject
        {
            ["name"] = node.Name,
            ["state"] = StateOf(node),
            ["revision"] = report?.RevisionNumber,
            ["agent"] = report?.AgentVersion,
            ["groups"] = report?.Groups.Count(g => g.State == GroupState.Started && !g.IsHeld()),
        };
    }

    private bool IsSeenEverywhere(GroupView group) =>
        view.IsObserved ? Watching.SeesAll(view, group) : view.Reports.Count == _status.Nodes.Count;

    private JsonObject GroupRow(GroupView group)
    {
        var (active, plan) = (group.Reports.Where(r => !r.Report.State.IsIdle()).ToList(), group.Plan);
        var chosen = plan?.Candidates.FirstOrDefault(c => c.Node == plan.Target);
        return new JsonObject
        {
            ["name"] = group.Name,
            ["state"] = StateOf(group),
            ["nodes"] = new JsonArray([.. active.Select(g => JsonValue.Create(g.Node))]),
            ["addresses"] = new JsonArray([.. group.Declared.Resources.OfType<IpResource>().Select(ip => JsonValue.Create(ip.Address))]),
            ["reason"] = (plan is null ? null : PlacementWords.Wait(plan)) ?? (chosen is null ? null : Wording.Reason(chosen.Reason)),
        };
    }

    private JsonObject ServiceRow(VirtualService service) => new()
    {
        ["name"] = service.Name,
        ["address"] = service.Address,
        ["port"] = service.Port,
        ["servers"] = service.RealServers.Count,
        ["up"] = ServersUp(service),
        ["drained"] = service.RealServers.Count(r => r.Drain),
    };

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
}
