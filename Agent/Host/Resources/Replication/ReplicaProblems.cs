using System.Globalization;
using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Resources.Replication;

/// <summary>Words what is wrong with a replicated disk on this node.</summary>
internal static class ReplicaProblems
{
    /// <summary>The code of the node's warning; null: the disk is replicated, or is not up here.</summary>
    public static string? CodeOf(DrbdStatus? drbd) => drbd switch
    {
        null => null,
        { Frozen: true } => NodeWarning.ReplicaFrozen,
        { StandAlone: true } => NodeWarning.ReplicaSplit,
        { State.InSync: false } => NodeWarning.ReplicaDegraded,
        _ => null,
    };

    public static string Warning(string code, ReplicatedDisk disk, DrbdStatus drbd, ReplicaStatus? status) =>
        NodeWarning.Of(code, Detail(code, disk, drbd, status));

    /// <summary>The warning that no copy has all acknowledged writes; null: one has.</summary>
    public static string? Loss(ReplicatedDisk disk, ReplicaRecord? record)
    {
        if (record is not { Data: { Lost: true } data })
            return null;
        var since = DateTimeOffset.FromUnixTimeSeconds(data.Since).ToString("u", CultureInfo.InvariantCulture);
        var last = string.Join(", ", record.Current);
        Sentence missing = data.Since > 0
            ? (Sentence)$"{disk.Name} lacks the acknowledged writes since {since}, or earlier"
            : $"{disk.Name} lacks acknowledged writes";
        return NodeWarning.Of(NodeWarning.ReplicaLost,
            $"{missing}: the last current copy, on {last}, was replaced or overwritten. Put it back, or run drbd-accept-copy {disk.Group}");
    }

    private static Sentence Detail(string code, ReplicatedDisk disk, DrbdStatus drbd, ReplicaStatus? status) => code switch
    {
        NodeWarning.ReplicaFrozen => $"{disk.Name} accepts no writes. {Obstacle(disk, status)}",
        NodeWarning.ReplicaSplit =>
            $"{disk.Name} is StandAlone, after a split-brain or a manual disconnect. Run drbdadm connect {disk.Name}",
        _ when drbd.Connected => $"{disk.Name} is {drbd.Disks}. Wait for the resynchronisation, or replace the failed disk",
        _ => $"{disk.Name} is {drbd.Disks} without its peer. Start the other copy, or repair the replication link",
    };

    /// <summary>Why the copy may not write without its peers, and what to do.</summary>
    public static Sentence Obstacle(ReplicatedDisk disk, ReplicaStatus? status) => status?.Obstacle switch
    {
        null or ReplicaObstacle.NoMajority => $"This node is not in a view with a majority of the votes. Bring more voters back",
        ReplicaObstacle.PeerWithoutEntry =>
            $"A peer keeps no record of stale copies. Repair the replication link, or put the peer into standby",
        ReplicaObstacle.PrimaryElsewhere => $"Another node holds the primary role",
        ReplicaObstacle.Stale => $"Only {string.Join(", ", status.Record.Current)} has all acknowledged writes. Connect this copy to it",
        ReplicaObstacle.OtherData => $"This disk does not have the recorded data. Connect it to a current copy",
        ReplicaObstacle.Unverified => $"This copy may have missed writes. Start the other one, or run drbd-accept-copy {disk.Group}",
        ReplicaObstacle.Storing => $"A majority has not stored the replica record yet. Check the voters' disks",
        _ => $"The cluster does not hold it back. Check DRBD's fence-peer handler, or run drbdadm resume-io {disk.Name}",
    };
}
