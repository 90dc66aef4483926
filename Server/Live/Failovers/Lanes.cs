using System.Globalization;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Live.Failovers;

/// <summary>The bands of a move's time line.</summary>
internal static class Lanes
{
    /// <summary>More addresses move as one batch, and the first one's lane stands for all.</summary>
    private const int MostAddressLanes = 16;

    public static IReadOnlyList<FailoverLane> Of(Scene scene) =>
    [
        .. scene.Topology.Nodes.Select(n => Node(scene, n.Name)),
        Heartbeats(scene),
        Coordinator(scene),
        .. scene.Addresses.Take(scene.Addresses.Count > MostAddressLanes ? 1 : MostAddressLanes).Select(a => Address(scene, a)),
        .. Clients(scene),
    ];

    /// <summary>Up until it was last heard before a silence that others noticed, silent until it is heard again.</summary>
    private static FailoverLane Node(Scene scene, string node)
    {
        var spans = new List<FailoverSpan>();
        double upSince = 0;
        double? silentSince = scene.Presence.IsSilentBefore(node, scene.FirstAt) ? 0 : null;
        var missed = scene.Since.Where(e => IsItsSilence(scene, e, node)).Select(e => (Event: e, IsSilent: true));
        var returned = scene.Since.Where(e => e.Is(EventKind.NodeUp, "peer", node)).Select(e => (Event: e, IsSilent: false));
        foreach (var (e, isSilent) in missed.Concat(returned).Concat(scene.Presence.Changes(node, scene.FirstAt, scene.End))
            .OrderBy(change => (change.Event.Order, change.Event.Id)))
        {
            if (silentSince is null && isSilent)
            {
                silentSince = Math.Max(upSince, scene.Ms(e) - (e.Number("sinceMs") ?? 0));
                if (silentSince > upSince)
                    spans.Add(new("up", node, upSince, silentSince));
            }
            else if (silentSince is { } since && !isSilent)
            {
                upSince = scene.Ms(e);
                spans.Add(new("silent", node, since, upSince));
                silentSince = null;
            }
        }

        spans.Add(silentSince is { } still ? new("silent", node, still, null) : new("up", node, upSince, null));
        return new("node", node, spans);
    }

    private static bool IsItsSilence(Scene scene, ClusterEvent e, string node) =>
        node == scene.Move.From && scene.Trouble.IsSilence && e.Is(EventKind.HeartbeatMissed, "peer", node);

    private static FailoverLane Heartbeats(Scene scene) => new("heartbeats", "",
        [.. scene.Since.Where(e => e.Is(EventKind.HeartbeatMissed, "peer", scene.Move.From)).Select(e => new FailoverSpan("missed", e.Node, scene.Ms(e), scene.Ms(e)))]);

    /// <summary>Each view names its coordinator. Between two views there may be a time without quorum, and so without one.</summary>
    private static FailoverLane Coordinator(Scene scene)
    {
        var history = scene.History;
        List<int> views = [.. Enumerable.Range(0, scene.End).Where(i => IsView(history[i], isEarlier: i < scene.FirstAt))];
        views.RemoveRange(0, Math.Max(0, views.FindLastIndex(i => i < scene.FirstAt)));
        var spans = new List<FailoverSpan>();
        foreach (var (n, at) in views.Index())
        {
            Begin("held", history[at].Said("coordinator")!, at);
            if (QuorumLoss(scene, at, n + 1 < views.Count ? views[n + 1] : null) is { } lost)
                Begin("no-quorum", "", lost);
        }

        return new("coordinator", "", spans);

        void Begin(string state, string label, int at)
        {
            var ms = at < scene.FirstAt ? 0 : scene.Ms(history[at]);
            if (spans is [.., var last] && (last.State, last.Label) == (state, label))
                return;
            if (spans.Count > 0)
                spans[^1] = spans[^1] with { ToMs = ms };
            spans.RemoveAll(span => span.ToMs <= span.FromMs);
            spans.Add(new(state, label, ms, null));
        }

        static bool IsView(ClusterEvent e, bool isEarlier) =>
            (e.Kind == EventKind.ViewInstalled || (isEarlier && e.Kind == EventKind.ViewAccepted))
                && e.Said("coordinator") is { Length: > 0 };
    }

    /// <summary>Where a member of both views lost quorum. One that the next view leaves out was only in a minority.</summary>
    private static int? QuorumLoss(Scene scene, int view, int? next)
    {
        for (var i = view; i < (next ?? scene.End); i++)
        {
            var node = scene.History[i].Node;
            if (scene.History[i].Kind == EventKind.QuorumLost && IsMember(view, node)
                && (next is { } later ? IsMember(later, node) : !scene.Presence.IsSilentBefore(node, scene.End)))
                return i;
        }

        return null;

        bool IsMember(int at, string node) => scene.History[at].List("members").Contains(node, StringComparer.Ordinal);
    }

    /// <summary>The one before holds it until its own word. Once it is silent it may still answer, until the proof that it must have stopped.</summary>
    private static FailoverLane Address(Scene scene, string address)
    {
        var spans = new List<FailoverSpan>();
        var taken = First(scene.SinceBegin, scene.Move.To, EventKind.GateOpened)
            ?? First(scene.SinceBegin, scene.Move.To, EventKind.AddressAdded);
        if (scene.Move.From is { } from)
        {
            var given = First(scene.Since, from, EventKind.GateClosed) ?? First(scene.Since, from, EventKind.AddressRemoved)
                ?? scene.Since.FirstOrDefault(e => e.Is(EventKind.GroupStopped, "group", scene.Group.Name) && e.Node == from);
            var silent = given is null ? Node(scene, from).Spans.FirstOrDefault(s => s.State == "silent") : null;
            given ??= scene.Since.FirstOrDefault(e => e.Is(EventKind.PromiseExpired, "peer", from)) ?? taken;
            double? until = given is null ? null : scene.Ms(given);
            if (silent is not { FromMs: <= 0 })
                spans.Add(new("held", from, 0, silent?.FromMs ?? until));
            if (silent is not null)
                spans.Add(new("may-hold", from, silent.FromMs, until));
        }

        if (taken is not null)
            spans.Add(new("held", scene.Move.To!, scene.Ms(taken), null));
        return new("address", address, spans);

        ClusterEvent? First(IEnumerable<ClusterEvent> events, string? node, string kind) =>
            Scene.About(events.Where(e => e.Node == node), kind, [address]).FirstOrDefault();
    }

    private static IEnumerable<FailoverLane> Clients(Scene scene)
    {
        if (scene.GapEnded is { } ended && ended.Number("gapMs") is { } gap)
            yield return new("clients", "", [new("gap", gap.ToString("0", CultureInfo.InvariantCulture), scene.Ms(ended) - gap, scene.Ms(ended))]);
        else if (scene.GapStarted is { } started)
            yield return new("clients", "", [new("gap", "", scene.Ms(started), null)]);
    }
}
