using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Live.Failovers;

/// <summary>Follows which nodes may serve a group, by their own word, and adds up the time of a move in which none could.</summary>
internal sealed class Vacancy
{
    private readonly Scene _scene;
    private readonly Dictionary<string, Copy> _copies = new(StringComparer.Ordinal);

    private Vacancy(Scene scene) => _scene = scene;

    private bool IsVacant => !_copies.Values.Any(copy => copy.MayServe);

    public static double Ms(Scene scene, ClusterEvent started)
    {
        if (scene.Move.From is not { } owner)
            return 0;
        var history = scene.History;
        var vacancy = new Vacancy(scene);

        // Half of a split pair may still run the group since an earlier move.
        for (var i = 0; i < scene.Move.Floor; i++)
            vacancy.Follow(i);
        vacancy.On(owner).MayServe = true;
        long vacant = 0;
        for (var i = scene.Move.Floor; history[i].Id != started.Id; i++)
        {
            vacancy.Follow(i);
            if (history[i].Is(EventKind.CopyFound, "group", scene.Group.Name))
                vacant = 0; // nobody knows since when it has run
            if (vacancy.IsVacant)
                vacant += history[i + 1].Order - history[i].Order;
        }

        return vacant / 1_000.0;
    }

    private Copy On(string node)
    {
        if (!_copies.ContainsKey(node))
            _copies[node] = new() { HasVips = _scene.Addresses.Count > 0 };
        return _copies[node];
    }

    private void Follow(int at)
    {
        var e = _scene.History[at];
        if (e.Kind == EventKind.NodeFenced && e.Said("target") is { } fenced)
            On(fenced).MayServe = false;
        else if (_scene.Reboots.Includes(e))
            _copies.GetValueOrDefault(e.Node)?.LoseVips();
        else if (e.Kind == EventKind.GateOpened && On(e.Node).IsStarting && IsOwnVip(e))
            On(e.Node).OpenVip(completes: _scene.Group.Resources is [.., { EndsWithLease: true }]);
        else if (e.Said("group") == _scene.Group.Name)
            FollowGroup(e, at);
    }

    private void FollowGroup(ClusterEvent e, int at)
    {
        var copy = On(e.Node);
        switch (e.Kind)
        {
            case EventKind.GroupStarting:
                copy.IsStarting = true;
                copy.HasVips &= copy.MayServe;
                break;
            case EventKind.GroupStarted or EventKind.CopyFound:
                ForgetTheDead(e);
                _copies[e.Node] = new() { MayServe = true, HasVips = copy.HasVips, StartedAt = at };
                break;
            case EventKind.GroupHeld:
                copy.LoseVips();
                break;
            case EventKind.GroupFailed:
                copy.HasFailed = true;
                break;
            case EventKind.GroupRestarting:
                copy.IsStarting = true;
                copy.MayServe = false;
                break;
            case EventKind.GroupStopping when copy.HasFailed && e.Said("reason") == "failed":
                copy.MayServe = false;
                break;
            case EventKind.GroupStopped:
                _copies[e.Node] = new();
                break;
        }
    }

    /// <summary>A large batch names only its first address.</summary>
    private bool IsOwnVip(ClusterEvent opened) => opened.Said("more") is not null || !_scene.Topology.Groups
        .Where(group => group.Name != _scene.Group.Name).SelectMany(group => group.Resources.OfType<IpResource>())
        .Any(vip => vip.Address == opened.Said("address"));

    /// <summary>A former owner that was only cut off has something to say about that. One that lost power has not.</summary>
    private void ForgetTheDead(ClusterEvent takeover)
    {
        var lately = takeover.Order - (_scene.Topology.Timing.DeadtimeMs * 1_000L / 2);
        foreach (var (node, copy) in _copies.Where(one => one.Value.MayServe && one.Key != takeover.Node))
        {
            var words = _scene.History.Skip(copy.StartedAt).Where(e => e.Node == node);
            var isUnwatched = _scene.Topology.Nodes.Count == 2 && !HasGivenUp(takeover, node);
            copy.MayServe = isUnwatched || words.TakeWhile(e => !_scene.Reboots.Includes(e)).Any(e => e.Order > lately);
        }
    }

    /// <summary>Half of a pair that boots behind a partition takes over without ever having heard the other.</summary>
    private bool HasGivenUp(ClusterEvent takeover, string peer) => _scene.History
        .LastOrDefault(e => e.Node == takeover.Node && e.Order <= takeover.Order
            && (_scene.Reboots.Includes(e) || e.Is(EventKind.NodeDead, "peer", peer)))?.Kind == EventKind.NodeDead;

    /// <summary>The group on one node.</summary>
    private sealed class Copy
    {
        /// <summary>Programs outlive their agent and its lease, so that the next start may need only the VIPs.</summary>
        private bool _mayHavePrograms;

        public bool MayServe { get; set; }

        public bool IsStarting { get; set; }

        public bool HasVips { get; set; }

        public bool HasFailed { get; set; }

        /// <value>An index into the history.</value>
        public int StartedAt { get; init; }

        public void LoseVips()
        {
            _mayHavePrograms |= HasVips || IsStarting;
            IsStarting = false;
            if (HasVips)
                MayServe = false;
        }

        /// <param name="completes">No program starts after the VIPs.</param>
        public void OpenVip(bool completes)
        {
            HasVips = true;
            MayServe |= completes || _mayHavePrograms;
        }
    }
}
