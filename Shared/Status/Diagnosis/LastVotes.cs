using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Remedies;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Status.Diagnosis;

/// <summary>Finds the nodes whose loss would end the quorum.</summary>
internal sealed class LastVotes
{
    /// <summary>Two nodes notice a third one's loss or return at different times, and report it at different times.</summary>
    private const int SettlingMs = 5_000;

    private readonly ClusterView _view;
    private readonly ClusterTopology _topology;
    private readonly List<string> _alive;

    public LastVotes(ClusterView view)
    {
        _view = view;
        _topology = view.Status.Topology;
        var heard = view.Deciding.SelectMany(report => report.Peers.Where(peer => peer.Up).Select(peer => peer.Node).Append(report.Node));
        _alive = [.. Voters.Intersect(heard, StringComparer.Ordinal)];
    }

    private IEnumerable<string> Voters => _topology.Nodes.Where(node => node.Votes > 0).Select(node => node.Name);

    private int Total => VotesOf(Voters);

    private bool StopsWithoutMajority =>
        _topology.Quorum is { Policy: QuorumPolicy.Majority or QuorumPolicy.Witness, NoQuorum: NoQuorumPolicy.Stop }
        && _view is { HasQuorum: true, IsObserved: false } && _view.Quorum!.VotesTotal == Total;

    /// <summary>This only adds to the verdict, because a lost voter has its own alert, and two that need each other have a risk.</summary>
    public void AddTo(Dictionary<string, string> verdict)
    {
        if (!StopsWithoutMajority || Voters.Count() == 1)
            return;
        var needed = _alive.FindAll(node => !IsMajority(_alive.Where(other => other != node)));
        if (needed.Count > 0)
            verdict["lastVoters"] = Finding.Some(needed);
    }

    public IEnumerable<Finding> Findings()
    {
        if (!StopsWithoutMajority || VotesOf(_alive) < Total)
            return [];
        return _alive.Where(IsOnlyLink).Take(1).Select(node => new Finding(ProblemCode.LastVote, ProblemSeverity.Warning,
            SubjectKind.Cluster, "", $"The other nodes reach a majority only with {node}, so nothing can fail over from it.",
            ProblemRemedies.RestoreHeartbeats)
        { Nodes = [node] });
    }

    /// <summary>The others would have the votes, but none of them hears enough of the rest.</summary>
    private bool IsOnlyLink(string node)
    {
        var others = _alive.FindAll(other => other != node);
        var reports = others.Select(_view.ReportOf).OfType<NodeReport>().ToList();
        return IsMajority(others) && reports.Count > 0
            && reports.TrueForAll(report => !IsMajority(others.Where(other => !IsLongApart(report, other))));
    }

    /// <summary>A vote needs packets in both directions.</summary>
    private bool IsLongApart(NodeReport report, string other) =>
        IsLongUnheard(report, other) || (_view.ReportOf(other) is { } its && IsLongUnheard(its, report.Node));

    private bool IsLongUnheard(NodeReport report, string other) =>
        report.Peers.FirstOrDefault(peer => peer.Node == other) is { Up: false } silent
        && (silent.LastHeardMs ?? report.UptimeMs) > _topology.Timing.DeadtimeMs + SettlingMs
        && !(_view.ReportOf(other)?.UptimeMs < _topology.Timing.DeadtimeMs + SettlingMs);

    private bool IsMajority(IEnumerable<string> nodes) => 2 * VotesOf(nodes) > Total;

    private int VotesOf(IEnumerable<string> nodes) =>
        _topology.Nodes.IntersectBy(nodes, node => node.Name, StringComparer.Ordinal).Sum(node => node.Votes);
}
