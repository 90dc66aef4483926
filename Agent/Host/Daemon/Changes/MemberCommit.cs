using ClusterPortal.Agent.Core.Revisions;
using ClusterPortal.Agent.Host.Peers.Relay;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Operations.Editing;
using ClusterPortal.Agent.Operations.WhatIf;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Daemon.Changes;

/// <summary>What the database is to a portal: commits a draft against the revision that this node holds, on every member.</summary>
internal sealed class MemberCommit
{
    private readonly JoinSecret _held;
    private readonly Members _members;
    private readonly List<Member> _present;
    private readonly List<string> _absent;
    private readonly MemberEdit _edit;
    private readonly bool _agree;

    /// <param name="withTables">A plan will be made from <see cref="Status"/>, and needs even the largest tables.</param>
    public MemberCommit(JoinSecret held, Members members, bool withTables = false)
    {
        (_held, _members) = (held, members);
        var names = held.Topology.Nodes.Select(node => node.Name).Order(StringComparer.Ordinal).ToList();
        _present = members.Survey(names, held.Revision, withTables);
        _absent = names.FindAll(name => !_present.Exists(member => member.Name == name));
        _agree = _present.TrueForAll(member => member.Revision.Hash == held.Revision.Hash);
        _edit = new(held.Revision, held.Topology, _present.ConvertAll(m => m.Name), _present.ConvertAll(m => m.Report.Membership));
    }

    public IReadOnlyList<NodeReport> Reports => _present.ConvertAll(member => member.Report);

    /// <value>Every member that answers holds this node's revision.</value>
    public bool MembersAgree => _agree && _present.Count > 0;

    /// <value>False: an edit would be provisional.</value>
    public bool HasQuorum => _edit.HasQuorum;

    /// <value>False: even the same topology needs a new revision, which ends a fork.</value>
    private bool IsSettled =>
        _agree && !Reports.SelectMany(r => r.Warnings).Any(w => NodeWarning.CodeOf(w) == NodeWarning.RevisionReplaced);

    public bool IsNeededFor(ClusterTopology draft) => !IsSettled || _held.Differs(draft);

    /// <summary>The cluster as the members have just reported it. At least one must have answered.</summary>
    public ClusterStatus Status() => _members.WithEvents(MemberStatus.Of(Secrets.Hide(_held.Topology), Reports).WithoutWatch());

    /// <summary>Returns unless the draft has an <see cref="Obstacle"/>.</summary>
    public void RequireWay(ClusterTopology draft, IReadOnlyList<string>? without)
    {
        if (Obstacle(draft, without) is { } obstacle)
            throw new AgentException("Nothing was changed. " + obstacle, ExitCodes.Conflict);
    }

    /// <summary>Why the draft cannot reach the members now; null: it can.</summary>
    /// <param name="without">The members that need not answer; null: all.</param>
    public string? Obstacle(ClusterTopology draft, IReadOnlyList<string>? without)
    {
        if (_present.Count == 0)
            return "No member answers. Run status on one of them.";
        if (_absent.Except(Readdressed(draft), StringComparer.Ordinal).FirstOrDefault() is { } missing
            && _present.Find(member => member.Report.CutOver is { Observing: true }) is { } observer)
            return $"While {observer.Name} observes, every node must answer, and {missing} does not. Run join there, or start its agent.";
        if (_present.Find(member => member.Revision.Number > _held.Revision.Number) is { } ahead)
            return $"{ahead.Name} already has revision {ahead.Revision.Number}. Look at export in ten seconds, then try again.";
        if (_absent.Except(without ?? _absent, StringComparer.Ordinal).ToList() is [_, ..] silent)
        {
            return $"There is no answer from {string.Join(", ", silent)}. If nobody makes changes there, add "
                + $"--without {string.Join(" --without ", silent)}. A node gets the revision when it returns.";
        }

        // Majorities of three generations of voters need not overlap. A node that is left behind would not find the others again.
        var away = _absent.FindAll(name => Has(draft, name));
        return VoterSet.Differs(_held.Topology, draft) && (!_agree || away.Count > 0)
            ? "A change of the voters needs every remaining node, with the current revision. Bring the others back, or remove them."
            : _present.Count + away.Count < 2 ? null
            : KeepsPath(draft) ? SplitBy(draft) : PathObstacle(draft, away);
    }

    /// <summary>What the user should know before the commit.</summary>
    public IEnumerable<string> Warnings(ClusterTopology draft)
    {
        if (!_edit.HasQuorum)
        {
            yield return "This edit is provisional, because the members that answer are no majority. It spreads when the others "
                + "return, unless an edit of theirs wins. status then names what was lost.";
        }

        foreach (var member in _present.DistinctBy(member => member.Revision.Hash, StringComparer.Ordinal))
        {
            if (LostEdit.Of(member.Revision, _held.Revision, []) is { } lost)
                yield return $"warning: This replaces revision {lost.Number} on {member.Name}, from the other side of a split.";
        }

        foreach (var node in KeepsPath(draft) ? [] : _absent.Intersect(Readdressed(draft), StringComparer.Ordinal))
            yield return $"{node} cannot fetch this revision. Run join there; if it has joined before, stop its agent and add --replace.";
    }

    public RevisionEnvelope Sign(ClusterTopology draft)
    {
        var lineage = _edit.Next(draft, _agree);
        return _held.SignNext(lineage.EditedAs, draft) with { Lineage = lineage };
    }

    /// <summary>A removed node closes its paths, so it can neither decide nor confirm.</summary>
    /// <returns>The members that have stored it, and those that have not confirmed that.</returns>
    public (List<string> Stored, List<string> Late) Commit(RevisionEnvelope next, ClusterTopology draft)
    {
        if (_present.FindAll(member => Has(draft, member.Name)) is not [_, ..] staying)
            throw new AgentException("Nothing was changed. The topology keeps none of the members that answer.");
        var late = Store(next, draft, staying);
        return ([.. staying.Select(member => member.Name).Except(late, StringComparer.Ordinal)], late);
    }

    /// <summary>An undo ends an outage, so it waits for no absent member.</summary>
    /// <returns>The number of its revision.</returns>
    public long CommitUndo(ClusterTopology topology)
    {
        if (Obstacle(topology, without: null) is { } obstacle)
            throw new AgentException(obstacle);
        var next = Sign(topology);
        Commit(next, topology);
        return next.Number;
    }

    private static bool Has(ClusterTopology topology, string node) => topology.Nodes.Any(one => one.Name == node);

    /// <summary>
    /// Agents send to a removed node only while it votes, so this process passes the revision there itself.
    /// Otherwise the removed half of a pair would take the other for dead, and start its VIPs. The same holds for a former address.
    /// </summary>
    private List<string> Store(RevisionEnvelope next, ClusterTopology draft, List<Member> staying)
    {
        var removed = _present.Except(staying).Select(member => member.Name).ToList();
        var moving = KeepsPath(draft) ? [] : staying.IntersectBy(Readdressed(draft), m => m.Name, StringComparer.Ordinal).ToList();
        var byUnicast = moving is [] ? removed : _present.ConvertAll(member => member.Name);
        using var direct = byUnicast.Count > 0 && _held.Topology.Paths.Any(path => path.Kind == PathKind.Unicast)
            ? new DirectRelay(_held.Revision.ClusterId, _held.Keys, _held.Topology) : null;
        if (direct?.Members.Survey(byUnicast).Count < byUnicast.Count)
        {
            throw new AgentException($"Nothing was changed. No unicast reaches {string.Join(", ", byUnicast)}. "
                + "Stop the agent there first.");
        }

        if (moving is [] || direct is null)
            return _members.Store(next, staying, decided: () => (direct?.Members ?? _members).Pass(next, removed));

        // A node answers from its new address as soon as it has the revision.
        direct.Topology = _held.Topology with
        {
            Nodes = [.. _held.Topology.Nodes.Select(old => old with
            {
                Addresses = [.. old.Addresses.Union(draft.Nodes.Where(node => node.Name == old.Name).SelectMany(node => node.Addresses))],
            })],
        };
        return direct.Members.Store(next, staying, decided: () => direct.Members.Pass(next, removed));
    }

    private bool KeepsPath(ClusterTopology draft) => new TopologyDelta(_held.Topology, draft).KeepsPath();

    private IEnumerable<string> Readdressed(ClusterTopology draft) => draft.Nodes
        .Where(node => _held.Topology.Nodes.Any(old => old.Name == node.Name && !old.Addresses.SequenceEqual(node.Addresses)))
        .Select(node => node.Name);

    /// <summary>A path that is declared may still be blocked by a firewall.</summary>
    private string? SplitBy(ClusterTopology draft)
    {
        var gone = _held.Topology.Paths.Where(old => draft.Paths.All(path => path.Name != old.Name)).Select(path => path.Name).ToList();
        return (
            from report in Reports
            from peer in report.Peers
            let up = peer.Paths.Where(path => path.State == PathState.Up).Select(path => path.Path).ToList()
            where Has(draft, report.Node) && Has(draft, peer.Node) && up.Count > 0 && up.TrueForAll(gone.Contains)
            select $"{report.Node} hears {peer.Node} only on {up[0]}. Remove that path when status shows another one up.")
                .FirstOrDefault();
    }

    /// <summary>The last path may change in the address of a node that is absent anyway, or that has both addresses.</summary>
    private string? PathObstacle(ClusterTopology draft, List<string> away)
    {
        var before = _held.Topology;
        var unmoved = draft.Nodes.Select(n => n with { Addresses = before.Nodes.FirstOrDefault(old => old.Name == n.Name, n).Addresses });
        if (!KeepsPath(draft with { Nodes = [.. unmoved] }))
            return "Revisions travel on the heartbeat paths, so one must stay as it is. Add the new path first, then remove the old one.";
        foreach (var node in Readdressed(draft).Except(away, StringComparer.Ordinal))
        {
            if (away.Count > 0)
                return $"{away[0]} would not learn the new address of {node}. Bring it back, or run this there with --without {node}.";
            var needs = new DraftNeeds(before, draft).Of(node)?.Needs.Where(need => need.Kind == DraftNeedKind.Address).ToList() ?? [];
            if (needs is [] || _members.Check(node, new([], needs, [])) is not { Complete: true, Findings: [] })
                return $"{node} does not have its new address yet. Add it there, apply the change, and then remove the old address.";
        }

        return null;
    }
}
