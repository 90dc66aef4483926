using System.Globalization;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Status.Diagnosis;

namespace ClusterPortal.Client.Shell.Views;

/// <summary>The lines that <c>status --details</c> adds for one node.</summary>
internal static class NodeDetails
{
    private const int MostChecks = 200;

    /// <param name="view">Null: the node has no topology yet.</param>
    public static IEnumerable<StatusLine> Of(NodeReport report, ClusterView? view)
    {
        var uptime = report.IsObserving() ? "" : $", up {TimeSpan.FromMilliseconds(report.UptimeMs):d\\.hh\\:mm\\:ss}";
        var checks = report.Checks.OrderBy(check => check.State == CheckState.Up)
            .Select(check => new StatusLine("check", $"{check.Service} {check.RealServer} {Wording.Of(check.State)}: {check.Detail}"));
        return
        [
            new("details", $"of {report.Node}"),
            new("agent", $"{report.AgentVersion}{uptime}, revision {report.RevisionNumber}"),
            .. report.CutOver is { Observing: true } found ? Observing(found) : Membership(report, view).Concat(Serving(report, view)),
            .. StatusLine.AtMost(MostChecks, [.. checks], "get real-servers"),
            .. report.Warnings.Select(warning => new StatusLine("warning", warning)),
        ];
    }

    private static IEnumerable<StatusLine> Observing(CutOverReport found) =>
    [
        new("mode", "observing: the agent changes nothing until take-over or online"),
        .. found.Predecessors.Select(text => new StatusLine("predecessor", text)),
        .. found.Retired.Select(text => new StatusLine("retired", text)),
        .. found.Groups.Select(text => new StatusLine("found", text)),
        .. found.Obstacles.Select(text => new StatusLine("obstacle", text)),
        .. found.Differences.Select(text => new StatusLine("differs", text)),
    ];

    private static IEnumerable<StatusLine> Membership(NodeReport report, ClusterView? view)
    {
        var member = report.Membership;
        if (view?.Status.Topology.Nodes.All(node => node.Name != report.Node) == true)
            yield return new("mode", "not a node of this revision: run status on a member to see the cluster");
        var votes = $"{member.Votes} of {member.VotesTotal} votes, {member.VotesNeeded} needed";
        var quorum = member.Quorate ? "with" : "WITHOUT";
        yield return new("partition", $"{string.Join(' ', member.Partition)} ({votes}: partition {quorum} quorum)");
        yield return new("coordinator", member.Coordinator ?? "none");
        yield return new("lease", Lease(report));
        yield return new("watchdog", report.WatchdogMs is { } ms ? $"armed: it resets this machine within {ms / 1_000} s" : "not armed");
        foreach (var peer in report.Peers)
        {
            var paths = string.Join(", ", peer.Paths.Select(path => $"{path.Path} {Word(path.State)}"));
            yield return new("peer", $"{peer.Node} {(peer.Up ? "up" : "DOWN")}  {paths}");
        }
    }

    private static IEnumerable<StatusLine> Serving(NodeReport report, ClusterView? view)
    {
        foreach (var condition in report.Conditions)
        {
            var state = $"{Wording.Of(condition.State)}{Effect(condition)}";
            var detail = condition.Detail.Length > 0 ? ": " + DetailOf(condition, report, view) : "";
            yield return new("condition", $"{condition.Group} {condition.Name} {state}{detail}");
        }

        foreach (var address in report.Addresses)
        {
            var (set, gate) = (address.Set ? "set" : "not set", address.GateOpen ? "open" : "closed");
            yield return new("address", $"{address.Address} on {address.Interface ?? "?"}: {set}, gate {gate}");
        }

        foreach (var peering in report.Routing?.Peerings ?? [])
            yield return new("peering", $"{peering.Name} with {peering.Neighbour}: {peering.State}, BFD {peering.Bfd ?? "off"}");
        foreach (var cloud in report.Cloud ?? [])
            yield return new("cloud", $"{cloud.Group} {cloud.Address ?? "probe port"}: {cloud.State} {cloud.Detail}".TrimEnd());
        foreach (var ping in report.Pings)
            yield return new("ping", $"{ping.Group} {(ping.Reachable ? "answers" : "DOES NOT ANSWER")}");
    }

    private static string Lease(NodeReport report)
    {
        if (report.Membership.MayRun)
            return string.Create(CultureInfo.InvariantCulture, $"{report.Membership.LeaseRemainingMs:0} ms left");
        if (report.Groups.Any(Holds.IsHeld))
            return "none: held services keep running, without their VIPs";
        return report.Addresses.Any(a => a.Anycast == true) ? "none: only active-active groups run here" : "none: nothing runs here";
    }

    private static string Effect(ConditionReport condition) => condition switch
    {
        { Kind: ConditionReport.ServedKind } or { Kind: ConditionReport.ServersKind, RulesOut: true } =>
            ", makes this node the last resort",
        { RulesOut: true } => ", rules this node out",
        _ => PlacementText.Weight(condition.Weight),
    };

    private static string DetailOf(ConditionReport condition, NodeReport report, ClusterView? view) =>
        view?.Group(condition.Group) is { } group && CopyRules.WordsOfJoining(view, report, group, condition) is { } words
            ? words.ToString()
            : condition.Detail;

    private static string Word(PathState state) => state == PathState.ReceiveOnly ? "receive-only" : Wording.Of(state);
}
