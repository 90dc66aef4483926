using System.Globalization;
using System.Text;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Agent.Host.State.Control;

/// <summary>A report as <c>clusterportal-agent status</c> prints it.</summary>
internal static class StatusText
{
    private const int MostChecks = 200;

    /// <param name="view">Null: the node has no revision yet.</param>
    public static string Of(NodeReport report, PeerReports peers, ClusterView? view, string cluster, string portal)
    {
        var text = new StringBuilder();
        var membership = report.Membership;
        Line(text, "verdict", ProblemText.Verdict(view));
        Line(text, "node", $"{report.Node} of cluster {cluster}{(membership.Standby ? ", standby" : "")}");
        var uptime = report.IsObserving() ? "" : $", up {TimeSpan.FromMilliseconds(report.UptimeMs):d\\.hh\\:mm\\:ss}";
        Line(text, "agent", $"{report.AgentVersion}{uptime}, revision {report.RevisionNumber}");
        Line(text, "portal", portal);
        if (report.CutOver is { Observing: true } observed)
            return Observing(text, observed, report, view);
        if (view?.Status.Topology.Nodes.All(node => node.Name != report.Node) == true)
            Line(text, "mode", "not a node of this revision: run status on a member to see the cluster");
        Line(text, "partition", $"{string.Join(' ', membership.Partition)} ({membership.Votes} of {membership.VotesTotal} votes, {membership.VotesNeeded} needed: partition {(membership.Quorate ? "with" : "WITHOUT")} quorum)");
        Line(text, "coordinator", membership.Coordinator ?? "none");
        Line(text, "lease", membership.MayRun ? string.Create(CultureInfo.InvariantCulture, $"{membership.LeaseRemainingMs:0} ms left")
            : WithoutLease(report));
        Line(text, "watchdog", report.WatchdogMs is { } ms ? $"armed: it resets this machine within {ms / 1_000} s" : "not armed");
        foreach (var peer in report.Peers)
            Line(text, "peer", $"{peer.Node} {(peer.Up ? "up" : "DOWN")}  {string.Join(", ", peer.Paths.Select(p => $"{p.Path} {Word(p.State)}"))}");
        foreach (var group in report.Groups)
            Line(text, "group", $"{group.Group} {PlacementText.StateOf(group, view)}");
        var placement = PlacementText.Of(report, peers, view).ToList();
        var problems = view is null ? [] : ProblemText.Of(view).Where(line => !IsSaid(line, placement));
        foreach (var (name, value) in placement.Concat(problems))
            Line(text, name, value);
        foreach (var (name, value) in view is null ? [] : ServedText.Of(view).Concat(Copies(view)))
            Line(text, name, value);
        foreach (var address in report.Addresses)
            Line(text, "address", $"{address.Address} on {address.Interface ?? "?"}: {(address.Set ? "set" : "not set")}, gate {(address.GateOpen ? "open" : "closed")}");
        Checks(text, report);
        foreach (var peering in report.Routing?.Peerings ?? [])
            Line(text, "peering", $"{peering.Name} with {peering.Neighbour}: {peering.State}, BFD {peering.Bfd ?? "off"}");
        foreach (var cloud in report.Cloud ?? [])
            Line(text, "cloud", $"{cloud.Group} {cloud.Address ?? "probe port"}: {cloud.State} {cloud.Detail}".TrimEnd());
        foreach (var ping in report.Pings)
            Line(text, "ping", $"{ping.Group} {(ping.Reachable ? "answers" : "DOES NOT ANSWER")}");
        foreach (var finding in report.Preflight
            .Where(f => f is { Check: PreflightCheck.Name or PreflightCheck.Kernel or PreflightCheck.Watchdog, Grade: not "good" }))
            Line(text, finding.Check, finding.Detail);
        foreach (var warning in report.Warnings)
            Line(text, "warning", warning);
        return text.ToString();
    }

    /// <summary>For a user who may not read the state directory.</summary>
    public static string Summary(ClusterView? view)
    {
        var text = new StringBuilder();
        Line(text, "verdict", ProblemText.Verdict(view));
        foreach (var (name, value) in view is null ? [] : ProblemText.Of(view).Concat(ServedText.Of(view)))
            Line(text, name, value);
        return text.ToString();
    }

    private static bool IsSaid((string Name, string Value) line, List<(string Name, string Value)> earlier) =>
        line.Name == "remedy" && earlier.Exists(said => said.Name == line.Name && said.Value.EndsWith(line.Value, StringComparison.Ordinal));

    private static void Checks(StringBuilder text, NodeReport report)
    {
        foreach (var check in report.Checks.OrderBy(check => check.State == CheckState.Up).Take(MostChecks))
            Line(text, "check", $"{check.Service} {check.RealServer} {check.State.ToString().ToLowerInvariant()}: {check.Detail}");
        if (report.Checks.Count > MostChecks)
            Line(text, "check", $"and {report.Checks.Count - MostChecks} more: status --json has all");
    }

    private static string WithoutLease(NodeReport report)
    {
        if (report.Groups.Any(Holds.IsHeld))
            return "none: held services keep running, without their VIPs";
        return report.Addresses.Any(a => a.Anycast == true) ? "none: only active-active groups run here" : "none: nothing runs here";
    }

    private static IEnumerable<(string, string)> Copies(ClusterView view) =>
        CopyWords.Copies(view).Select(copy => ("copy", copy)).Concat(CopyWords.Attributes(view).Select(one => ("attribute", one)));

    private static string Observing(StringBuilder text, CutOverReport found, NodeReport report, ClusterView? view)
    {
        Line(text, "mode", "observing: the agent changes nothing until take-over or online");
        (string Name, IReadOnlyList<string> Values)[] rows =
        [
            ("predecessor", found.Predecessors), ("retired", found.Retired), ("found", found.Groups),
            ("obstacle", found.Obstacles), ("differs", found.Differences), ("warning", report.Warnings),
        ];
        foreach (var (name, values) in rows)
        {
            foreach (var value in values)
                Line(text, name, value);
        }

        foreach (var (name, value) in view is { IsObserved: true } ? WatchText.Of(view) : [])
            Line(text, name, value);
        Checks(text, report);
        return text.ToString();
    }

    // Values quote the output of programs, which must not control the terminal.
    private static void Line(StringBuilder text, string name, string value) =>
        text.Append(name.PadRight(12)).AppendJoin("", value.Select(c => char.IsControl(c) ? ' ' : c)).Append('\n');

    private static string Word(PathState state) => state switch
    {
        PathState.ReceiveOnly => "receive-only",
        _ => state.ToString().ToLowerInvariant(),
    };
}
