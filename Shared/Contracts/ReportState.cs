namespace ClusterPortal.Shared.Contracts;

/// <summary>
/// Separates a report's state from its counters, ages and measurements, which change all the time. Only the latter are named here,
/// so a new field counts as state. A new list has to be added, or every report counts as a change.
/// </summary>
public static class ReportState
{
    /// <summary>True if the reports differ in nothing that a verdict, an alert or an operation depends on.</summary>
    public static bool Same(NodeReport a, NodeReport b)
    {
        return SameLists(a, b) && Same(a.Membership, b.Membership) && Same(a.Table, b.Table) && Same(a.CutOver, b.CutOver) && b == a with
        {
            Sequence = b.Sequence,
            At = b.At,
            UptimeMs = b.UptimeMs,
            Counters = b.Counters,
            LoopLateness = b.LoopLateness,
            Membership = b.Membership,
            Table = b.Table,
            CutOver = b.CutOver,
            Peers = b.Peers,
            Groups = b.Groups,
            Placement = b.Placement,
            Addresses = b.Addresses,
            Checks = b.Checks,
            Pings = b.Pings,
            Observations = b.Observations,
            Traffic = b.Traffic,
            Routes = b.Routes,
            PortTests = b.PortTests,
            Routing = b.Routing,
            Cloud = b.Cloud,
            Copies = b.Copies,
            Attributes = b.Attributes,
            Resources = b.Resources,
            ResourceFailures = b.ResourceFailures,
            ResourceTimes = b.ResourceTimes,
            Conditions = b.Conditions,
            FenceDevices = b.FenceDevices,
            Warnings = b.Warnings,
            KeyIds = b.KeyIds,
            Preflight = b.Preflight,
        };
    }

    private static bool SameLists(NodeReport a, NodeReport b) =>
        All(a.Peers, b.Peers, Same)
        && All(a.Groups, b.Groups, Same)
        && All(a.Placement, b.Placement, Same)
        && All(a.Addresses, b.Addresses, static (x, y) => y == x with { GateRemainingMs = y.GateRemainingMs })
        && All(a.Checks, b.Checks, static (x, y) => y == x with { At = y.At, DurationMs = y.DurationMs, FailuresInARow = y.FailuresInARow })
        // While a node is lost, the verdict asks which real servers were checked since.
        && (b.Peers.All(static p => p.Up) || All(a.Checks, b.Checks, static (x, y) => x.At == y.At))
        && All(a.Pings, b.Pings, static (x, y) => y == x with { RoundTripMs = y.RoundTripMs })
        && (a.Observations is null) == (b.Observations is null) && All(a.Observations ?? [], b.Observations ?? [], Same)
        && All(a.Resources, b.Resources, static (x, y) => y == x with { At = y.At })
        && All(a.Traffic, b.Traffic) && All(a.Routes, b.Routes) && All(a.PortTests, b.PortTests)
        && All(a.ResourceFailures, b.ResourceFailures)
        && All(a.ResourceTimes, b.ResourceTimes)
        && All(a.Conditions, b.Conditions)
        && Same(a.Routing, b.Routing) && All(a.Cloud, b.Cloud) && All(a.Copies, b.Copies) && All(a.Attributes, b.Attributes)
        && All(a.FenceDevices, b.FenceDevices, static (x, y) => y == x with { At = y.At })
        && All(a.Warnings, b.Warnings)
        && All(a.KeyIds, b.KeyIds)
        && All(a.Preflight, b.Preflight);

    private static bool Same(MembershipReport a, MembershipReport b) =>
        All(a.Partition, b.Partition) && All(a.ViewMembers, b.ViewMembers) && a.PromisesMs.Count == b.PromisesMs.Count
        && All(a.Removed ?? [], b.Removed ?? [])
        && b == a with
        {
            Partition = b.Partition,
            ViewMembers = b.ViewMembers,
            PromisesMs = b.PromisesMs,
            Removed = b.Removed,
            LeaseRemainingMs = b.LeaseRemainingMs,
        };

    private static bool Same(VipObservation a, VipObservation b) =>
        All(a.Addresses, b.Addresses) && b == a with { Addresses = b.Addresses, AnsweredAt = b.AnsweredAt };

    private static bool Same(RoutingReport? a, RoutingReport? b) => a?.Answers == b?.Answers
        && All(a?.Peerings, b?.Peerings) && All(a?.UnknownPeerings, b?.UnknownPeerings) && All(a?.Unannounced, b?.Unannounced)
        && All(a?.Announced, b?.Announced) && All(a?.Stray, b?.Stray);

    private static bool Same(GroupReport a, GroupReport b) =>
        a.DeferredEdit?.Unchanged == b.DeferredEdit?.Unchanged && All(a.DeferredEdit?.Previous, b.DeferredEdit?.Previous)
        && All(a.MissingVips, b.MissingVips) && b == a with { DeferredEdit = b.DeferredEdit, MissingVips = b.MissingVips };

    private static bool Same(PeerReport a, PeerReport b) =>
        All(a.Paths, b.Paths, Same)
        && b == a with { Paths = b.Paths, LastHeardMs = b.LastHeardMs, Missed = b.Missed, LastWord = b.LastWord };

    private static bool Same(PathReport a, PathReport b) => b == a with
    {
        LastHeardMs = b.LastHeardMs,
        RoundTripMs = b.RoundTripMs,
        JitterMs = b.JitterMs,
        LossPercent = b.LossPercent,
        Received = b.Received,
    };

    private static bool Same(PlacementReport a, PlacementReport b) =>
        All(a.Remedies, b.Remedies) && All(a.Candidates, b.Candidates)
        && a.Risk?.Reason == b.Risk?.Reason && All(a.Risk?.Nodes, b.Risk?.Nodes)
        && b == a with { Remedies = b.Remedies, Candidates = b.Candidates, Risk = b.Risk };

    private static bool Same(TableReport a, TableReport b) =>
        All(a.Services, b.Services, Same) && All(a.Drift, b.Drift) && All(a.SyncDaemons, b.SyncDaemons)
        && (a.SyncUnheard is null) == (b.SyncUnheard is null) && All(a.SyncUnheard ?? [], b.SyncUnheard ?? [])
        && b == a with { Services = b.Services, Drift = b.Drift, SyncDaemons = b.SyncDaemons, SyncUnheard = b.SyncUnheard };

    private static bool Same(ServiceReport a, ServiceReport b) =>
        All(a.Refused, b.Refused) && All(a.Destinations, b.Destinations, Same)
        && b == a with { Refused = b.Refused, Destinations = b.Destinations, Statistics = b.Statistics, ReadAt = b.ReadAt };

    /// <summary>Somebody waits for the connections of a server that is being drained.</summary>
    private static bool Same(DestinationReport a, DestinationReport b) => b == a with
    {
        ActiveConnections = b.Weight == 0 ? a.ActiveConnections : b.ActiveConnections,
        InactiveConnections = b.InactiveConnections,
        PersistentConnections = b.PersistentConnections,
        Statistics = b.Statistics,
    };

    private static bool Same(CutOverReport? a, CutOverReport? b) => a is null || b is null
        ? a == b
        : All(a.Predecessors, b.Predecessors) && All(a.Retired, b.Retired) && All(a.Groups, b.Groups)
            && All(a.PartialGroups, b.PartialGroups) && All(a.Differences, b.Differences) && All(a.Obstacles, b.Obstacles)
            && Same(a.Watch, b.Watch) && b == a with
            {
                Watch = b.Watch,
                Predecessors = b.Predecessors,
                Retired = b.Retired,
                Groups = b.Groups,
                PartialGroups = b.PartialGroups,
                Differences = b.Differences,
                Obstacles = b.Obstacles,
            };

    private static bool Same(WatchReport? a, WatchReport? b) => a?.Fault == b?.Fault && a?.StateUnknown == b?.StateUnknown
        && a?.HandedBack == b?.HandedBack && All(a?.Groups ?? [], b?.Groups ?? [], Same) && All(a?.Misdirected, b?.Misdirected)
        && All(a?.Changing, b?.Changing) && All(a?.FormerAddresses, b?.FormerAddresses) && All(a?.Settings, b?.Settings);

    private static bool All<T>(IReadOnlyList<T>? a, IReadOnlyList<T>? b) =>
        a is null || b is null ? a is null && b is null : a.SequenceEqual(b);

    private static bool All<T>(IReadOnlyList<T> a, IReadOnlyList<T> b, Func<T, T, bool> same)
        where T : class
    {
        if (a.Count != b.Count)
            return false;
        for (var i = 0; i < a.Count; i++)
        {
            if (!ReferenceEquals(a[i], b[i]) && !same(a[i], b[i]))
                return false;
        }

        return true;
    }
}
