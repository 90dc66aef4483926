using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Shell.Views;

/// <summary>The text of <c>status</c>, on a node and through a portal.</summary>
/// <param name="view">Null: the node has no topology yet.</param>
internal sealed class StatusText(ClusterView? view)
{
    private const int MostLines = 10;
    private const int MostDetailedLines = 1_000;
    private const int MostAddresses = 4;

    /// <value>Null: a portal was asked.</value>
    public AskedAgent? Agent { get; init; }

    /// <value>Adds the internals: of the node that was asked, or through a portal of every node.</value>
    public bool WithDetails { get; init; }

    /// <value>Added to each command in a remedy.</value>
    public string ClusterSuffix { get; init; } = "";

    /// <value>Newest first.</value>
    public IReadOnlyList<FailoverStory> Failovers { get; init; } = [];

    private int Most => WithDetails ? MostDetailedLines : MostLines;

    /// <value>The cluster's lines then say nothing about the node that was asked.</value>
    private bool IsOutsider => Agent is not null && view?.ReportOf(Agent.Report.Node) is null;

    private ProblemText Problems => new(view) { ClusterSuffix = ClusterSuffix, WithDetails = WithDetails };

    public IEnumerable<string> Lines()
    {
        var lines = new List<StatusLine> { new("verdict", ProblemText.Verdict(view)) };
        if (Agent?.Portal is { } portal)
            lines.Add(new("portal", portal));
        if (view is not null)
            lines.AddRange([.. Parts(view), .. Clients(view), .. Problems.Lines(), .. Problems.Notes(), .. Activity(view)]);
        var details = DetailedReports().SelectMany(report => NodeDetails.Of(report, view).Select(line => $"{line}").Prepend(""));
        return lines.Select(line => $"{line}").Concat(details);
    }

    /// <summary>The lines that every user of a node may read.</summary>
    public IEnumerable<string> Summary()
    {
        IEnumerable<StatusLine> rest = view is null ? [] : [.. Problems.OfProblems(), .. Clients(view)];
        return rest.Prepend(new("verdict", ProblemText.Verdict(view))).Select(line => $"{line}");
    }

    private static string VipsOf(GroupView group)
    {
        var all = group.Declared.Resources.OfType<IpResource>().Select(ip => ip.Address).ToList();
        return all.Count switch
        {
            0 => "",
            1 => $", VIP {all[0]}",
            <= MostAddresses => $", VIPs {string.Join(", ", all)}",
            _ => $", VIPs {string.Join(", ", all.Take(MostAddresses - 1))} and {all.Count - MostAddresses + 1} more",
        };
    }

    /// <summary>A line for each state that the group has somewhere. The first is the one that counts, and has the VIPs.</summary>
    private static IEnumerable<StatusLine> GroupLines(StatusRows rows, GroupView group)
    {
        var places = group.Reports.Where(on => on.Report.State != GroupState.Stopped || on.Report.Error is not null)
            .OrderBy(on => on.Report.State.IsIdle())
            .GroupBy(on => (State: Wording.State(on.Report), Left: Wording.HoldLeft(on.Report), on.Report.Error), on => on.Node)
            .Select(nodes => (Text: $"{nodes.Key.State} on {string.Join(", ", nodes)}{nodes.Key.Left}", nodes.Key.Error))
            .ToList();
        if (group.Reports.All(on => on.Report.State.IsIdle()))
            places.Insert(0, (rows.StateOf(group), null));
        foreach (var (i, (text, error)) in places.Index())
        {
            var vips = i == 0 ? VipsOf(group) : "";
            yield return new("group", $"{group.Name} {text}{vips}{(error is null ? "" : ": " + error)}");
        }
    }

    /// <summary>Scripts wait for "started" to see that a take-over is done, so a group of other software has other words.</summary>
    private static StatusLine OwnerLine(ClusterView cluster, GroupView group)
    {
        var nobody = Watching.SeesAll(cluster, group) ? "none" : "none of the nodes that report";
        return new("owner", $"{group.Name}: {string.Join(", ", group.Owners.DefaultIfEmpty(nobody))}");
    }

    private static StatusLine ServiceLine(VirtualService service, int? up)
    {
        var address = service.Address is null ? "" : $" on {service.Address}";
        var port = service.Port is > 0 ? $" port {service.Port}" : "";
        var servers = up is null ? "no check results" : $"{up} of {service.RealServers.Count} real servers up";
        var drained = service.RealServers.Count(server => server.Drain);
        return new("service", $"{service.Name}{address}{port}: {servers}{(drained > 0 ? $", {drained} drained" : "")}");
    }

    private static StatusLine NodeLine(ClusterView cluster, StatusRows rows, NodeStatus node)
    {
        var report = cluster.ReportOf(node.Name);
        var agent = report is null ? "" : $", agent {report.AgentVersion}";
        var isBehind = report is not null && report.RevisionNumber != cluster.Status.Cluster.Revision;
        return new("node", $"{node.Name} {rows.StateOf(node)}{agent}{(isBehind ? $", revision {report!.RevisionNumber}" : "")}");
    }

    private IEnumerable<NodeReport> DetailedReports()
    {
        if (Agent is null)
            return WithDetails ? view!.Reports : [];
        return WithDetails || IsOutsider ? [Agent.Report] : [];
    }

    /// <summary>What the cluster consists of. Of a long list, what needs attention comes first.</summary>
    private IEnumerable<StatusLine> Parts(ClusterView cluster)
    {
        var (status, rows) = (cluster.Status, new StatusRows(cluster));
        var groups = cluster.Groups.OrderBy(group => cluster.Groups.Count > Most && rows.StateOf(group) == "started");
        var groupLines = cluster.IsObserved
            ? groups.Where(group => group.Addresses.Any()).Select(group => OwnerLine(cluster, group))
            : groups.SelectMany(group => GroupLines(rows, group));
        var services = status.Topology.VirtualServices.Select(service => (Service: service, Up: rows.ServersUp(service)))
            .OrderBy(one => status.Topology.VirtualServices.Count > Most && one.Up == one.Service.RealServers.Count);
        return
        [
            new("cluster", $"{status.Cluster.Name}, revision {status.Cluster.Revision}"),
            .. status.Nodes.Select(node => NodeLine(cluster, rows, node)),
            .. StatusLine.AtMost(Most, [.. groupLines], "get groups"),
            .. StatusLine.AtMost(Most, [.. services.Select(one => ServiceLine(one.Service, one.Up))], "get services"),
            .. CopyWords.Copies(cluster).Select(copy => new StatusLine("copy", copy)),
            .. CopyWords.Attributes(cluster).Where(_ => WithDetails).Select(attribute => new StatusLine("attribute", attribute)),
        ];
    }

    /// <summary>What clients get, worst first.</summary>
    private IEnumerable<StatusLine> Clients(ClusterView cluster)
    {
        // Of a group that runs nowhere, a test can only guess at the cause that the problems name.
        var down = cluster.Problems.Where(problem => problem.Code == ProblemCode.GroupDown).Select(problem => problem.Subject).ToList();
        var seen = cluster.ServedAsShown.Where(one => one.State != ServedState.Unverified || !down.Contains(one.Group));
        return StatusLine.AtMost(Most, [.. seen.OrderBy(ServedView.Rank).Select(Line)], "status -o yaml");

        // A test can pass although clients get nothing, as from a database that cannot commit.
        StatusLine Line(ServedStatus one)
        {
            var known = one.State == ServedState.Served ? cluster.Clients.FirstOrDefault(outcome => outcome.Seen == one) : null;
            return new("clients", Wording.Outcome(known ?? new(one, 1, null)));
        }
    }

    private IEnumerable<StatusLine> Activity(ClusterView cluster)
    {
        foreach (var operation in cluster.Status.Operations.Where(one => one.EndedAt is null))
            yield return new("operation", $"{operation.Kind} {operation.Subject} ({operation.Id})");
        if (Failovers.FirstOrDefault(move => move.Finished && move.From is not null && move.From != move.To) is not { } last)
            yield break;
        var what = $"{last.Group} from {last.From} to {last.To} ({last.Cause})";
        yield return new("last move", $"{Wording.Time(last.StartedAt)}: {what}, downtime {FailoverView.Downtime(last) ?? "unknown"}");
    }
}

/// <summary>The agent that has collected a status.</summary>
/// <param name="Portal">The address of its portal and the state of that connection; null: it has none.</param>
internal sealed record AskedAgent(NodeReport Report, string? Portal);
