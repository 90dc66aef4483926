using ClusterPortal.Server.Live.Failovers;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Server.Tests.Failovers;

/// <summary>Finds a "Failing over" that ends although no node has stopped or started the group, and its client has lost nothing.</summary>
internal static class FalseAlarms
{
    public static IEnumerable<string> Of(Tenure tenure, List<ClusterEvent> events)
    {
        ClusterEvent? raised = null;
        for (var i = tenure.First + 1; i < (tenure.Next ?? events.Count); i++)
        {
            var e = events[i];
            if (Moves(e, tenure))
                yield break;
            if (!IsNews(e, tenure))
                continue;
            if (IsShown(tenure, events[tenure.First..(i + 1)]))
            {
                raised ??= e;
                continue;
            }

            if (raised is not null && WasServed(tenure, raised, e))
                yield return Describe(tenure, raised);
            raised = null;
        }

        if (raised is not null && tenure.Next is null && WasServed(tenure, raised, events[^1]))
            yield return Describe(tenure, raised);
    }

    private static string Describe(Tenure tenure, ClusterEvent raised) => $"{tenure.Group} at event {raised.Id - 1}: false alarm";

    private static bool Moves(ClusterEvent e, Tenure tenure) => e.Said("group") == tenure.Group
        && e.Kind is EventKind.GroupStopping or EventKind.GroupRestarting or EventKind.GroupStarting or EventKind.GroupInterrupted;

    private static bool IsNews(ClusterEvent e, Tenure tenure) => e.Kind switch
    {
        EventKind.OrderGiven => e.Said("group") == tenure.Group,
        EventKind.NodeDead or EventKind.NodeUp or EventKind.PathDown => e.Said("peer") == tenure.Owner,
        EventKind.LeaseLost or EventKind.AgentStarted => e.Node == tenure.Owner,
        _ => false,
    };

    private static bool IsShown(Tenure tenure, List<ClusterEvent> events)
    {
        var topology = tenure.Revisions.FindLast(one => one.FromMs <= events[^1].Order / 1_000.0).Topology;
        if (topology.Groups.FirstOrDefault(one => one.Name == tenure.Group) is not { } group)
            return false;
        var scene = Scene.Of(group, events, new Presence([], topology), topology).Last();
        return scene.Started is null && MoveView.IsFault(scene.Trouble.Cause);
    }

    private static bool WasServed(Tenure tenure, ClusterEvent from, ClusterEvent to) =>
        !tenure.Gaps.Exists(gap => gap.ToMs >= from.Order / 1_000.0 && gap.FromMs <= to.Order / 1_000.0);
}
