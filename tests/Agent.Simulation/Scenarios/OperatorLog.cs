using System.Globalization;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Simulation.Scenarios;

/// <summary>What happened, in the words of heartbeat's and Pacemaker's own logs. What several nodes say within a moment stands there once.</summary>
internal sealed class OperatorLog
{
    private static readonly TimeSpan Once = TimeSpan.FromSeconds(2);
    private static readonly string[] EveryoneSays = [EventKind.NodeUp, EventKind.NodeDead, EventKind.PartitionChanged, EventKind.ViewInstalled, EventKind.RevisionApplied];

    private readonly List<string> _lines = [];

    /// <value>Gets each line at once.</value>
    public Action<string>? Written { get; init; }

    private readonly Dictionary<string, TimeSpan> _said = new(StringComparer.Ordinal);

    public IReadOnlyList<string> Lines => _lines;

    /// <value>Nothing is written down: nodes that boot find each other in many words.</value>
    public bool Muted { get; set; }

    public void Command(string line)
    {
        if (!Muted)
            Write("> " + line);
    }

    public void Add(TimeSpan at, string node, string words) =>
        Write(string.Create(CultureInfo.InvariantCulture, $"{at.TotalSeconds,7:0.0}  {node,-6} {words}"));

    private void Write(string line)
    {
        if (Written is null)
            _lines.Add(line);
        else
            Written(line);
    }

    public void Hear(TimeSpan at, string node, EmitEvent said)
    {
        if (Muted || Words(said.Kind, said.Data) is not { } words)
            return;
        if (EveryoneSays.Contains(said.Kind) && _said.TryGetValue(words, out var last) && at - last < Once)
            return;
        _said[words] = at;
        Add(at, node, words);
    }

    private static string? Words(string kind, IReadOnlyDictionary<string, string> data) => kind switch
    {
        EventKind.NodeUp => $"status update for node {data["peer"]}: status active",
        EventKind.NodeDead => $"node {data["peer"]}: is dead",
        EventKind.PartitionChanged when data["quorate"] == "false" => $"partition WITHOUT quorum: {data["members"]} (votes {data["votes"]}, needed {data["needed"]})",
        EventKind.ViewInstalled => $"partition with quorum: {data["members"]}; coordinator {data["coordinator"]}",
        EventKind.LeaseLost when data["groups"].Length > 0 => $"right to run is over: {data["groups"]}",
        EventKind.PromiseWaiting => $"{data["group"]} waits until {data["peer"]} has surely let go",
        EventKind.GroupStopping => $"releasing resource group {data["group"]} ({data["reason"]})",
        EventKind.GroupHeld => $"holding the services of {data["group"]}",
        EventKind.NetworkPaused => $"the network paused; moved or restarted: {(data["groups"] is "" ? "nothing" : data["groups"])}",
        EventKind.GroupStopped => $"{data["group"]} released",
        EventKind.GroupStarting => $"acquiring resource group {data["group"]}",
        EventKind.GroupStarted => $"{data["group"]} acquired",
        EventKind.GroupFailed => $"{data["group"]}: {data["resource"]} failed: {data["reason"]}",
        EventKind.ConditionFailed => $"yielding {data["group"]}: {data["detail"]}",
        EventKind.GroupRestarting => $"{data["group"]}: restarting {data["resource"]} in place, failure {data["failures"]} of {data["threshold"]}",
        EventKind.MigrationStarted => $"migrating {data["group"]} to {data["target"]}",
        EventKind.MigrationDone => $"{data["group"]} has migrated to {data["target"]}",
        EventKind.MigrationFailed => $"migration of {data["group"]} to {data["target"]} failed: {data["reason"]}",
        EventKind.CopyFound => $"{data["group"]}: {data["resource"]} runs here without an order",
        EventKind.CopyAdopted => $"{data["group"]} adopts {data["resource"]}",
        EventKind.CopyStopped => $"{data["group"]}: stopped the late copy of {data["resource"]}",
        EventKind.GroupBlocked => $"{data["group"]} is blocked by {data["resource"]}: {data["reason"]}",
        EventKind.GroupWaiting => $"{data["group"]} cannot run ({data["reason"]}); what helps: {data["remedies"]}",
        EventKind.GateRestored => $"VIP filter restored: {data["reason"]}",
        EventKind.NodeFencing => $"resetting node {data["target"]} with fencing ({data["reason"]})",
        EventKind.NodeFenced => $"node {data["target"]} is fenced",
        EventKind.FencingFailed => $"fencing of {data["target"]} failed: {data["reason"]}",
        EventKind.ReplicaStale => $"{data["resource"]} is stale on {data["nodes"]}",
        EventKind.ReplicaLost => $"{data["resource"]} has lost its last current copy",
        EventKind.ReplicaInSync => $"{data["resource"]} is in sync",
        EventKind.StandbySet => $"going standby (by {data["by"]})",
        EventKind.StandbyCleared => $"online again (by {data["by"]})",
        EventKind.NodeWithdrawn => "cannot store the next view; leaves the cluster",
        EventKind.RevisionApplied => $"revision {data["revision"]} applied",
        _ => null,
    };
}
