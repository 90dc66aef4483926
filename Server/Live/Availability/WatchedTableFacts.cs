using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Outages;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Live.Availability;

/// <summary>
/// Tells when a virtual service has a real server in the IPVS table of watched software. ldirectord empties its table before the VIP
/// leaves, and fills the next one long after the VIP has arrived. The status is silent meanwhile, because a failover is no alarm.
/// </summary>
internal sealed class WatchedTableFacts
{
    private const string Part = "watched table";

    private Dictionary<SignalKey, Reading> _readings = [];
    private ClusterView? _view;

    public static bool Tells(SignalKey key) => key is { Signal: Signal.Works, Part: Part };

    public List<StatusFact> Look(ClusterView view, OutageRecord record, DateTimeOffset now)
    {
        var earlier = _readings;
        if (!ReferenceEquals(view, _view))
            _readings = Read(view);
        _view = view;
        var changes = _readings.Select(one => Change(one.Key, one.Value, earlier.GetValueOrDefault(one.Key), record, now));
        return [.. changes.OfType<StatusFact>(), .. Ended(view, record, now)];
    }

    private static Dictionary<SignalKey, Reading> Read(ClusterView view)
    {
        Dictionary<SignalKey, Reading> readings = [];
        foreach (var node in view.Status.Nodes)
        {
            if (view.ReportOf(node.Name) is not { Table.Kind: TableKind.Kernel } report || !IsWatching(view, report))
                continue;
            var rows = report.Table.Services.ToLookup(row => row.Name, StringComparer.Ordinal);
            foreach (var group in view.Groups)
            {
                var holds = group.Owners.Contains(node.Name, StringComparer.Ordinal);
                foreach (var service in IpvsCompiler.ServicesOf(view.Status.Topology, group.Enabled))
                {
                    var key = new SignalKey(Signal.Works, node.Name, Subjects.Service(service.Name), Part);
                    var value = ValueOf(service, report, rows[service.Name].FirstOrDefault());
                    readings[key] = new(value, holds, node.ReportedAt - ReportedFacts.ObserversStaleness);
                }
            }
        }

        return readings;
    }

    /// <summary>An agent with an older revision may not know the service.</summary>
    private static bool IsWatching(ClusterView view, NodeReport report) =>
        report.HasWatch() && report.RevisionNumber == view.Status.Cluster.Revision;

    private static SignalValue ValueOf(VirtualService service, NodeReport report, ServiceReport? row) =>
        new ServiceView(service, report, row, Checks: []).Outage(report.RevisionNumber) is null ? SignalValue.Good : SignalValue.Bad;

    private static StatusFact? Change(SignalKey key, Reading reading, Reading? earlier, OutageRecord record, DateTimeOffset now)
    {
        var told = record.Present.GetValueOrDefault(key, key.Usual);
        if (reading.Value == told)
            return null;
        if (earlier?.Value == told)
            return new(key, told, reading.Value, earlier.TrueAt, now) { Detail = DetailOf(key, reading) };
        if (reading.Value == SignalValue.Good)
            return new(key, told, reading.Value, From: null, now);

        // The owner's service may never have had a server, and so no clients. The status decides that.
        return reading.Holds ? null : new(key, told, reading.Value, now, now);
    }

    /// <summary>Only the owner's empty table explains an outage.</summary>
    private static string? DetailOf(SignalKey key, Reading reading)
    {
        if (reading is not { Value: SignalValue.Bad, Holds: true })
            return null;
        var service = Subjects.Parse(key.Subject).Name;
        return Sentence.Text($"No real server of {service} takes clients on {key.Node}.");
    }

    /// <summary>After a take-over, the agent tells its own facts. A standby's empty table must not count against it any longer.</summary>
    private static IEnumerable<StatusFact> Ended(ClusterView view, OutageRecord record, DateTimeOffset now) =>
        from signal in record.Present
        where Tells(signal.Key) && signal.Value != SignalValue.Good
        where view.ReportOf(signal.Key.Node) is { } report && !(report.HasWatch() && report.Table.Kind == TableKind.Kernel)
        select new StatusFact(signal.Key, signal.Value, SignalValue.Good, From: null, now);

    /// <param name="Holds">The node has the service's group.</param>
    /// <param name="TrueAt">The table was read no earlier.</param>
    private sealed record Reading(SignalValue Value, bool Holds, DateTimeOffset? TrueAt);
}
