using System.Globalization;
using System.Text.RegularExpressions;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Status;

/// <summary>What people are told about a node that has lost its lease, and keeps its services running for a time.</summary>
internal static partial class Holds
{
    /// <summary>Its state then says starting or started, although it neither starts nor serves.</summary>
    public static bool IsHeld(this GroupReport report) => report is { HoldRemainingMs: not null };

    /// <summary>Where the group is held, and for how long; null: nowhere.</summary>
    public static Sentence? Describe(GroupView group)
    {
        if (group.Reports.Max(on => on.Report.HoldRemainingMs) is not { } leftMs)
            return null;
        var nodes = string.Join(", ", group.Reports.Where(on => on.Report.IsHeld()).Select(on => on.Node));
        return $"Its services are held on {nodes}: they keep running for up to {Seconds(leftMs)} s more.";
    }

    /// <summary>A stored message without the sentence of <see cref="Describe"/>, whose time has run out since.</summary>
    public static string RemovedFrom(string message)
    {
        var english = Described().Replace(message, "");
        if (KeyedText.Of(message) is not { Key: null, Args: { } sentences })
            return english;
        return KeyedText.Link(english, new() { Args = [.. sentences.Where(sentence => sentence.Key != "hold.time-left")] });
    }

    /// <summary>Adds the held groups to a verdict's data, and the seconds until the first of their holds ends.</summary>
    public static void AddTo(Dictionary<string, string> verdict, ClusterView view)
    {
        var held = view.Groups.SelectMany(group => group.Reports).Select(on => on.Report).Where(IsHeld).ToList();
        if (held.Min(report => report.HoldRemainingMs) is not { } leftMs)
            return;
        verdict["held"] = Diagnosis.Finding.Some(held.Select(report => report.Group));
        verdict["holdSeconds"] = Seconds(leftMs).ToString(CultureInfo.InvariantCulture);
    }

    /// <summary>For an operator who confirms that the node is off; null: any hold is over. Exceptions may have ended it sooner.</summary>
    public static Sentence? Warning(ClusterView view, string node)
    {
        var topology = view.Status.Topology;
        var holdMs = topology.Timing.HoldMs ?? Timing.DefaultHoldMs;
        if (holdMs == 0 || !topology.Groups.Any(group => MayBeHeld(group) && ClusterJudge.MayRun(topology, group, node)))
            return null;
        if (SilentMs(view, node) is not { } silentMs)
            return null;

        // The hold begins only when the lease ends.
        var leftMs = topology.Timing.DeadtimeMs + holdMs - silentMs;
        if (leftMs <= 0)
            return null;
        return $"If {node} is only cut off, it may hold its services for up to {Seconds(leftMs)} s more, and they would run twice.";
    }

    private static bool MayBeHeld(Topology.Group group) => group is { Disabled: false, Takeover: not TakeoverPolicy.Timeout }
        && group.Resources.Any(resource => !resource.Has(ResourceTraits.NetworkOnly));

    /// <summary>Null: a reporting node still hears it, or none ever has.</summary>
    private static double? SilentMs(ClusterView view, string node)
    {
        if (view.IsSeenByPeers(node))
            return null;
        return view.Reports.SelectMany(report => report.Peers).Where(peer => peer.Node == node).Min(peer => peer.LastHeardMs);
    }

    private static long Seconds(double ms) => (long)Math.Ceiling(ms / 1_000);

    [GeneratedRegex(@" Its services are held on [^:]+: they keep running for up to \d+ s more\.", RegexOptions.NonBacktracking)]
    private static partial Regex Described();
}
