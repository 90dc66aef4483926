using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Host.Resources.Coordinated;
using ClusterPortal.Agent.Host.Resources.Fencing;
using ClusterPortal.Agent.Host.Resources.Kinds;
using ClusterPortal.Agent.Host.Resources.Replication;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Agent.Host.Vips;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Resources;

/// <summary>Starts, monitors and stops what is not an address, and guards its data: replicas, fencing and what a crash has left.</summary>
internal sealed class ResourcesPart : IReportSource, IDisposable
{
    private readonly PromotableCopies _copies;
    private readonly StopSurvey _stops;

    /// <param name="isInCharge">False while the node only observes a predecessor.</param>
    public ResourcesPart(StatePart state, Func<bool> isInCharge)
    {
        var (host, records) = (state.Host, StartedResources.FolderOf(state.Host.Identity.AgentId));
        Replicas = new(state.Node, host.Time, state.Events, state.Loop.Post, state.Conditions.RaiseSoon) { IsInCharge = isInCharge };
        _copies = new(host.State.ToolFolder, records, state.Topology)
        {
            Started = new(records),
            Judge = Replicas.Rate,
            Verify = Replicas.Verify,
            ScoreChanged = state.Conditions.Raise,
        };
        _copies.Thread.Guard = new("finish a call to a promotable copy", state.Log<PromotableCopies>());
        host.State.Secrets.Include(_copies.Started.Read());
        var around = new CopySurroundings(new(state.Node, _copies.Thread, state.Loop.Post), _copies.Thread, state.Topology,
            Path.Combine(host.State.ToolFolder, "coordinated"), Path.Combine(records, "copies"), state.Conditions.Raise)
        {
            SavedLog = (clone, folder) =>
                state.Events.Emit(EventKind.CopyRewinding, EventSeverity.Warning, ("resource", clone), ("folder", folder)),
        };
        Coordinated = new(around, _copies.Started.Read);
        (_copies.Coordinated, state.Events.Flaps.IsCopy) = (Coordinated.MachineOf, Coordinated.IsCopyOrRole);
        Fencing = new(state, HasLeftOvers);
        Programs = NewRunner(state);
        _stops = new(state.Node, Programs.Timeouts, _copies.Started, state.Loop.Post);
        LeftOvers = new(Programs, state.Node, keep: host.Watchdog is null, state.Log<LeftOverPrograms>())
        {
            Unrecorded = host.State.PredatesStartRecords(),
            RecordsComplete = host.State.NoteStartRecords,
        };
    }

    public ReplicaWatch Replicas { get; }

    public CoordinatedCopies Coordinated { get; }

    public NodeFencing Fencing { get; }

    public ProgramRunner Programs { get; }

    public LeftOverPrograms LeftOvers { get; }

    /// <summary>How fit this node's copy of a promotable clone is to be the primary.</summary>
    public CopyRating Rate(string clone) => Coordinated.Rate(clone) ?? _copies.Rate(clone);

    /// <summary>The groups that must wait until this node is unfenced, or has attributes.</summary>
    public IReadOnlyList<ConditionReport> Obstacles(ClusterTopology topology, IReadOnlyList<Group> groups) =>
        [.. Fencing.Unfencing.Look(topology, groups), .. Coordinated.Obstacles(groups)];

    public void Follow(ClusterTopology topology)
    {
        Fencing.Watch.Follow(topology);
        Replicas.Follow(topology);
        Programs.Timeouts.Follow();
        _stops.Follow(topology);
    }

    public NodeReport AddTo(NodeReport report) => Coordinated.AddTo(report with
    {
        Resources = Programs.Reports,
        ResourceFailures = Programs.Failures,
        ResourceTimes = Programs.Times.All,
        FenceDevices = Fencing.Watch.Reports,
        Warnings =
        [
            .. report.Warnings, .. Replicas.Warnings,
            .. LeftOvers.Left.Select(left => NodeWarning.Of(NodeWarning.LeftOver, $"{left.Key}: {left.Value}")), .. Coordinated.Warnings,
        ],
    });

    public void Dispose()
    {
        _stops.Dispose();
        Replicas.Dispose();
        Fencing.Dispose();
        LeftOvers.Dispose();
        Programs.Dispose();
    }

    private bool HasLeftOvers() => LeftOvers.Left.Count > 0;

    private ProgramRunner NewRunner(StatePart state) =>
        new(state.Host.Kernel, state.Node, () => state.Topology()?.Nodes.Count ?? 1, state.Board.Changed, state.Host.Time)
        {
            RouteRestored = (group, route) => state.Events.Emit(EventKind.RouteRestored, EventSeverity.Warning,
                ("group", group), ("resource", route.Name), ("destination", (route as RouteResource)?.Destination ?? route.Identity)),
            LeftOverStopped = (group, resource) => state.Events.Emit(EventKind.LeftOverStopped, EventSeverity.Warning,
                ("group", group), ("resource", resource.Name)),
            Started = _copies.Started,
            Log = state.Log<ProgramRunner>(),
            Copies = _copies,
            Timeouts = new(state.Topology),
            WaitForAccess = Fencing.Unfencing.WaitForAccess,
            Order = ShutdownOrder.Here(state.Log<ShutdownOrder>()),
        };
}
