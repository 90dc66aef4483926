using ClusterPortal.Agent.Core.Editing;
using ClusterPortal.Agent.Core.Revisions;
using ClusterPortal.Agent.Core.WhatIf;
using ClusterPortal.Agent.Host.Control;
using ClusterPortal.Agent.Host.Errors;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Standalone;

/// <summary>One change of a cluster without a portal: validated, checked by the nodes, predicted, signed and passed to all.</summary>
internal sealed class MemberChange(JoinSecret held, Members members, TextWriter output)
{
    private const int MostLines = 100;

    /// <value>An <see cref="Allowance"/>. Null: interruptions, and caveats too.</value>
    public string? Allow { get; init; }

    /// <value>The members that need not answer.</value>
    public IReadOnlyList<string> Without { get; init; } = [];

    public bool IsDryRun { get; init; }

    /// <returns>The revision in force afterwards.</returns>
    public RevisionEnvelope Apply(ClusterTopology draft)
    {
        draft = TopologyInput.Validate(draft, held.Topology, output);
        var names = held.Topology.Nodes.Select(node => node.Name).Order(StringComparer.Ordinal).ToList();
        var present = members.Survey(names);
        var absent = names.FindAll(name => !present.Exists(member => member.Name == name));
        var agree = present.TrueForAll(member => member.Revision.Hash == held.Revision.Hash);
        if (agree && CanonicalJson.Write(draft) == CanonicalJson.Write(held.Topology)
            && !present.SelectMany(m => m.Report.Warnings).Any(warning => NodeWarning.CodeOf(warning) == NodeWarning.RevisionReplaced))
        {
            output.WriteLine($"Unchanged: revision {held.Revision.Number} has this topology.");
            return held.Revision;
        }

        if (Obstacle(draft, present, absent, agree) is { } obstacle)
            throw new AgentException("Nothing was changed. " + obstacle);
        var outlook = Plan(draft, present);
        var edit = new MemberEdit(
            held.Revision, held.Topology, present.ConvertAll(m => m.Name), present.ConvertAll(m => m.Report.Membership));
        WarnOfLosses(edit, present);
        if (IsDryRun)
            return held.Revision;
        if (Allowance.Exceeding(Allow ?? Allowance.Interruption, outlook.Impacts).Count > 0
            || (outlook.Caveats.Count > 0 && Allow is not (null or Allowance.Stop)))
        {
            var needed = outlook.Caveats.Count > 0 ? Allowance.Stop : Allowance.NeededFor(outlook.Impacts);
            throw new AgentException($"Nothing was changed. To accept this plan, give --allow {needed}.");
        }

        return Commit(draft, present, names, edit, agree);
    }

    private void WarnOfLosses(MemberEdit edit, List<Member> present)
    {
        if (!edit.HasQuorum)
        {
            output.WriteLine("This edit is provisional, because the members that answer are no majority. It spreads when the others "
                + "return, unless an edit of theirs wins. status then names what was lost.");
        }

        foreach (var member in present.DistinctBy(member => member.Revision.Hash, StringComparer.Ordinal))
        {
            if (LostEdit.Of(member.Revision, held.Revision, []) is { } lost)
                output.WriteLine($"warning: This replaces revision {lost.Number} on {member.Name}, from the other side of a split.");
        }
    }

    /// <summary>A removed node closes its paths, so it can neither decide nor confirm.</summary>
    private RevisionEnvelope Commit(ClusterTopology draft, List<Member> present, List<string> names, MemberEdit edit, bool agree)
    {
        var staying = present.Select(member => member.Name).Where(name => draft.Nodes.Any(node => node.Name == name)).ToList();
        if (staying.Count == 0)
            throw new AgentException("Nothing was changed. The topology keeps none of the members that answer.");
        var lineage = edit.Next(draft, agree);
        var next = held.SignNext(lineage.EditedAs, draft) with { Lineage = lineage };
        var late = Store(next, present.FindAll(m => staying.Contains(m.Name)), present.FindAll(m => !staying.Contains(m.Name)));
        var stored = staying.Except(late, StringComparer.Ordinal);
        output.WriteLine($"Revision {next.Number} is on {string.Join(", ", stored)}. status shows the result, and rollback undoes it.");
        foreach (var removed in names.Where(name => draft.Nodes.All(node => node.Name != name)))
            output.WriteLine($"{removed} still has the cluster's keys, which give root on every node. Purge the agent's package there.");
        return late.Count == 0 ? next : throw new AgentException(
            $"{string.Join(", ", late)} did not confirm revision {next.Number}. A node fetches it from any member that it hears. "
            + "If status there still shows the old one after ten seconds, stop its agent and run join --replace.");
    }

    /// <summary>
    /// Agents send to a removed node only while it votes, and up to 0.4.0 not at all, so this process passes the revision there itself.
    /// Otherwise the removed half of a pair would take the other for dead, and start its VIPs.
    /// </summary>
    private List<string> Store(RevisionEnvelope next, List<Member> staying, List<Member> leaving)
    {
        var removed = leaving.ConvertAll(member => member.Name);
        using var direct = removed.Count > 0 && held.Topology.Paths.Any(path => path.Kind == PathKind.Unicast)
            ? new DirectRelay(held.Revision.ClusterId, held.Keys, held.Topology) : null;
        if (direct?.Members.Survey(removed).Count < removed.Count)
            throw new AgentException($"Nothing was changed. No unicast reaches {string.Join(", ", removed)}. Stop the agent there first.");
        return members.Store(next, staying, decided: () => (direct?.Members ?? members).Pass(next, removed));
    }

    private string? Obstacle(ClusterTopology draft, List<Member> present, List<string> absent, bool agree)
    {
        if (present.Count == 0)
            return "No member answers. Run status on one of them.";
        if (absent.Count > 0 && present.Find(member => member.Report.CutOver is { Observing: true }) is { } observer)
            return $"While {observer.Name} observes, every node must answer, and {absent[0]} does not. Run join there, or start its agent.";
        if (present.Find(member => member.Revision.Number > held.Revision.Number) is { } ahead)
            return $"{ahead.Name} already has revision {ahead.Revision.Number}. Look at export in ten seconds, then try again.";
        if (!IsDryRun && absent.Except(Without, StringComparer.Ordinal).ToList() is [_, ..] silent)
        {
            return $"There is no answer from {string.Join(", ", silent)}. If nobody makes changes there, add "
                + $"--without {string.Join(" --without ", silent)}. A node gets the revision when it returns.";
        }

        // Majorities of three generations of voters need not overlap. A node that is left behind would not find the others again.
        var staying = absent.FindAll(name => draft.Nodes.Any(node => node.Name == name));
        return (VoterSet.Differs(held.Topology, draft) && (!agree || staying.Count > 0))
            ? "A change of the voters needs every remaining node, with the current revision. Bring the others back, or remove them."
            : !new TopologyDelta(held.Topology, draft).KeepsPath() && present.Count + staying.Count > 1
            ? "The revision travels on the heartbeat paths, so one must stay as it is. Add the new path first, then remove the old one. "
                + "If another machine replaces a node, give it a new name or the old address."
            : null;
    }

    private Outlook Plan(ClusterTopology draft, List<Member> present)
    {
        var needs = new DraftNeeds(held.Topology, draft);
        var findings = new DraftFindings(draft,
        [
            .. from member in present
               where draft.Nodes.Any(node => node.Name == member.Name)
               let check = needs.Of(member.Name)
               where check is not null
               let answer = members.Check(member.Name, check)
               select new NodeReply(member.Name, check, answer?.Findings ?? [],
                   answer is null ? NodeTrouble.TimedOut : answer.Complete ? null : NodeTrouble.Incomplete)
               { Pinged = answer?.Pinged == true },
        ]);
        var review = findings.Review();
        var status = ProblemText.View(held.Topology, present[0].Report, new([.. present.Skip(1).Select(m => m.Report)], [])).Status;
        var forecast = new Forecast(status, new(held.Topology, draft), action: null, review);
        var outlook = forecast.WithoutPrediction() ?? forecast.Predict().Outlook;
        Print(TopologyDiff.Compute(held.Topology, draft).Select(change => $"{change.Change} {change.Pointer}"));
        Print(review.Problems.Select(TopologyInput.Line).Concat(review.Notes));
        Print(findings.WithoutAgent().Select(nodes => $"warning: {nodes.Key}: It is not installed on {string.Join(", ", nodes)}."));
        Print(outlook.Impacts.Select(impact => $"{impact.Group ?? impact.Subject}: {impact.Message}")
            .DefaultIfEmpty("Nothing stops, restarts or moves."));
        Print(outlook.Latent.Select(impact => impact.Message).Concat(outlook.Caveats));
        return outlook;
    }

    private void Print(IEnumerable<string> lines)
    {
        var all = lines.ToList();
        all.Take(MostLines).ToList().ForEach(output.WriteLine);
        if (all.Count > MostLines)
            output.WriteLine($"and {all.Count - MostLines} more");
    }
}
