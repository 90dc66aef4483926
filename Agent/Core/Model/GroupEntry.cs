using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Model;

/// <summary>A node's report of one group.</summary>
public readonly record struct GroupEntry(string Group, GroupState State, ulong ObeyedTerm, uint ObeyedNumber, int FailCount)
{
    /// <summary>As <see cref="FailCount"/>: a failure with <c>onFail: stop</c> stops the group everywhere until a cleanup.</summary>
    public const int StoppedByFailure = int.MaxValue;

    /// <summary>
    /// The hash of the resources that it was started with, whatever the sender's revision declares now; 0 when nothing runs.
    /// </summary>
    public uint Hash { get; init; }

    /// <summary>
    /// The hash of the group's <see cref="ProvenPart"/>, or of what runs while inserted VIPs wait; 0: the sender knows of no new resource
    /// that has not run.
    /// </summary>
    public uint Proven { get; init; }

    /// <summary>An earlier incarnation left it running with a deferred edit, and its addresses wait for an order.</summary>
    public bool ResumesUnedited { get; init; }

    /// <summary>What the sender's conditions for the group add up to.</summary>
    public Eligibility Eligibility { get; init; }

    public MigrationEntry Migration { get; init; }

    public ProbeEntry Probe { get; init; }

    /// <summary>The sender coordinates, and has raised the probe round so that this node stages the VIPs for a move.</summary>
    public int? StagesOn { get; init; }

    /// <summary>A restart in place is due or under way, and the groups that restart with this one have to be stopped.</summary>
    public bool Restarting { get; init; }

    /// <summary>The link of a VIP or route is down here, or has only just returned. Another condition's state can hide that.</summary>
    public bool LacksLink { get; init; }

    /// <summary>The sender has proven the group stopped.</summary>
    internal bool Idle => State is GroupState.Stopped or GroupState.Failed;

    /// <summary>A hold or an earlier agent has left its services running, and its VIPs wait for an order.</summary>
    internal bool IsLeftRunning => State == GroupState.Starting && ObeyedTerm == 0;

    /// <summary>-1: the group is not listed. Agents sort groups by name, but the format does not require it.</summary>
    internal static int PositionIn(ReadOnlySpan<GroupEntry> reports, string group)
    {
        for (var (low, high) = (0, reports.Length - 1); low <= high;)
        {
            var middle = (low + high) / 2;
            var order = string.CompareOrdinal(reports[middle].Group, group);
            if (order == 0)
                return middle;
            (low, high) = order < 0 ? (middle + 1, high) : (low, middle - 1);
        }

        for (var i = 0; i < reports.Length; i++)
        {
            if (reports[i].Group == group)
                return i;
        }

        return -1;
    }
}
