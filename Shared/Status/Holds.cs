using System.Globalization;
using System.Text.RegularExpressions;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Shared.Status;

/// <summary>What people are told about a node that has lost its lease, and keeps its services running for a time.</summary>
public static partial class Holds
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

    /// <summary>For an operator who confirms that the node is off; null: that takes effect at once.</summary>
    public static Sentence? ConfirmationWait(IEnumerable<NodeReport> reports, string? node)
    {
        if (reports.SelectMany(report => report.Peers).Where(peer => peer.Node == node).Max(peer => peer.ConfirmationWaitMs) is not { } ms)
            return null;
        return $"The confirmation takes effect in {Seconds(ms)} s. Until then, {node} could still hold or stop its services.";
    }

    private static long Seconds(double ms) => (long)Math.Ceiling(ms / 1_000);

    [GeneratedRegex(@" Its services are held on [^:]+: they keep running for up to \d+ s more\.", RegexOptions.NonBacktracking)]
    private static partial Regex Described();
}
