using System.Globalization;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Shared.Outages;

/// <summary>A node's own word that it did not run. It replaces what the other nodes have guessed from its silence.</summary>
public sealed record Standstill(string Node, double DurationMs)
{
    /// <summary>The node notices the end of its lease as soon as it runs again.</summary>
    private const long WakingMicroseconds = 2_000_000;

    /// <summary>The node's standstill that includes this moment, if any.</summary>
    /// <param name="order">As <see cref="NodeEvent.Order"/>.</param>
    public static Standstill? Around(string node, long order, IEnumerable<ClusterEvent> events)
    {
        var covering = from said in events
                       where said.Kind == EventKind.NodeStoodStill && said.Node == node
                       let durationMs = DurationOf(said)
                       where order > said.Order - (durationMs * 1_000) && order < said.Order + WakingMicroseconds
                       select new Standstill(node, durationMs);
        return covering.LastOrDefault();
    }

    /// <summary>Corrects the cause of a failover whose former owner only seemed to be dead or cut off.</summary>
    /// <param name="firstSign">The <see cref="NodeEvent.Order"/> of the first event of that failover.</param>
    public static FailoverStory Explain(FailoverStory story, long firstSign, IEnumerable<ClusterEvent> events)
    {
        var isGuessed = story.Cause is OrderCause.NodeLost or EventKind.QuorumLost or EventKind.LeaseLost or OperationKind.Restart;
        var stoodStill = isGuessed && story.From is { } owner && Around(owner, firstSign, events) is not null;
        return stoodStill ? story with { Cause = EventKind.NodeStoodStill } : story;
    }

    public Sentence Describe()
    {
        var seconds = (long)Math.Max(1, Math.Round(DurationMs / 1_000));
        return $"{Node} did not run for {seconds} s.";
    }

    private static double DurationOf(ClusterEvent said) =>
        double.TryParse(said.Data.GetValueOrDefault("durationMs"), CultureInfo.InvariantCulture, out var ms) ? ms : 0;
}
