using ClusterPortal.Agent.Operations.WhatIf;
using ClusterPortal.Agent.Simulation;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Changes;

/// <summary>To which node or group an <see cref="Exemption"/> applies.</summary>
internal sealed partial class ChangeRun
{
    private static bool Names(string sentence, string name) => sentence.Split([' ', ',', '.']).Contains(name, StringComparer.Ordinal);

    private static bool HasCriticalProblem(ClusterView view, string group) => TiedTo([group], view.Status.Topology.Groups) is var tied
        && view.Problems.Any(problem => problem.Severity == ProblemSeverity.Critical && problem.SubjectKind switch
        {
            SubjectKind.Group => tied.Contains(problem.Subject),
            SubjectKind.Service => view.Services.Any(s => s.Declared.Name == problem.Subject && s.Declared.Group == group),
            var kind => kind == SubjectKind.Cluster,
        });

    private static HashSet<string> TiedToUnmanaged(IReadOnlyList<Group> groups) =>
        TiedTo(groups.Where(g => g.Unmanaged == true).Select(g => g.Name), groups);

    /// <summary>These, and all that a chain of constraints connects with them.</summary>
    private static HashSet<string> TiedTo(IEnumerable<string> names, IReadOnlyList<Group> groups)
    {
        var tied = names.ToHashSet(StringComparer.Ordinal);
        var ties = groups.SelectMany(g => g.Constraints.Select(c => new[] { g.Name, c.Group })).ToList();
        while (ties.Find(tie => tied.Overlaps(tie) && !tied.IsSupersetOf(tie)) is { } next)
            tied.UnionWith(next);
        return tied;
    }

    private bool WaitsForUnmanaged(OperationRequest action) => TiedToUnmanaged(_portal.Topology.Groups).Any(group => group == action.Group
        || ClusterView.Of(_portal.Status()).Group(group)!.Owners.Contains(action.Node, StringComparer.Ordinal));

    /// <summary>It has been off since the last time, and that proof was about to expire.</summary>
    private bool IsFencedAgain(string node) => _exemptions.Excuses(Exemption.FencedAgain,
        _portal.Topology.Nodes.Count > 2 && KnownOff.Expires(_portal.Topology)
        && _portal.Events.Find(e => e.Data.GetValueOrDefault(e.Kind == EventKind.NodeUp ? "peer" : "target") == node)
            is { Kind: EventKind.NodeFenced } last
        && (Pictures.Now + _cluster.Elapsed - last.At).TotalMilliseconds >= _portal.Topology.Timing.InitdeadMs / 2);

    private List<(string Node, string Group)> Unfit() => [.. _cluster.Machines.Where(m => m.Powered)
        .SelectMany(m => m.Conditions.Where(c => c.Value.RulesOut).Select(c => (m.Name, c.Key)))];

    private bool Warns(string beginning) => _caveats.Any(caveat => caveat.StartsWith(beginning, StringComparison.Ordinal));

    private List<string> Unrestorable() => [.. _clients.Select(client => client.Group).Where(g => Warns($"{g} would stay stopped"))];

    private bool BearsLoss(ClusterTopology topology, Machine lost) => !_exemptions.Excuses(Exemption.NoSurvivor,
        topology.Quorum.Policy == QuorumPolicy.Ping
            ? ClusterView.Of(_portal.Status()).Reports
                .Any(report => report.Node != lost.Name && report.Pings.Any(p => p.Group == topology.Quorum.PingGroup && !p.Reachable))
            : topology.Nodes.Count(n => n.Votes > 0) < 3 && topology.Quorum.Policy != QuorumPolicy.TwoNode);
}
