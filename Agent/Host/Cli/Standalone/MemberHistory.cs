using ClusterPortal.Agent.Host.Daemon.Changes;
using ClusterPortal.Agent.Host.Peers.Relay;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Agent.Operations.Editing;
using ClusterPortal.Client.Shell.Files;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Cli.Standalone;

/// <summary>The revisions before the one that this node holds. Those that it has missed come from the other members.</summary>
internal sealed class MemberHistory(StateDirectory state, JoinSecret held, Members members)
{
    /// <summary>The revision that the current one has replaced, which is the same on every node; null: no member has it.</summary>
    public ClusterTopology? Previous() => Find(held.Revision.PreviousHash);

    /// <summary>Null: no member that answers has it.</summary>
    public ClusterTopology? Ancestor(long number) =>
        held.Revision.Lineage?.Ancestors.Where(one => one.Number == number).Select(one => Find(one.Hash)).LastOrDefault();

    /// <summary>The newest earlier revision that was not undone for harm; null: no member that answers has it.</summary>
    public RevisionEnvelope? LastHarmless()
    {
        var events = Events();
        return NewestFirst().Skip(1).FirstOrDefault(revision => !RollbackTarget.Warnings(revision.Number, events).Any());
    }

    public IEnumerable<Sentence> RollbackWarnings(long revision) => RollbackTarget.Warnings(revision, Events());

    /// <summary>Against a file that would undo what was changed since its export.</summary>
    public IReadOnlyList<string> Objections(TopologyFile? file, FileBases bases, IReadOnlyList<TopologyChange> planned, bool isStrict)
    {
        // A file that was not exported is the source of the topology, as with Ansible, and is meant to replace whatever is there.
        if (file?.Stamp is not { } export || planned.Count == 0)
            return [];
        var objections = Undone(export, bases.Of(file) ?? export, planned);
        if (objections is [])
            return objections;
        if (!export.NamesContent && Find(export.Hash) is { } exported)
            export = AppliedFile.ContentOf(exported);
        return StaleFile.NeedingConsent(objections, file, export, isStrict);
    }

    private IReadOnlyList<string> Undone(ExportStamp export, ExportStamp seen, IReadOnlyList<TopologyChange> planned)
    {
        var oldest = held.Revision.Number;
        // The node's own files also have the edits that lost against another.
        foreach (var revision in NewestFirst().Concat(state.Standalone.Earlier()))
        {
            oldest = Math.Min(oldest, revision.Number);
            var topology = CanonicalJson.ReadStored(revision.Document);
            if (!revision.Hash.StartsWith(seen.Hash, StringComparison.Ordinal) && AppliedFile.ContentOf(topology) != export)
                continue;
            var undone = UndoneChanges.Of(TopologyDiff.Compute(topology, held.Topology), planned, byOthers: true);
            return StaleFile.Objections(revision.Number, held.Revision.Number, undone, revisions: []);
        }

        var isOfAnotherCluster = oldest == 1 || seen.Revision >= oldest;
        return isOfAnotherCluster ? [] : [StaleFile.TooOld];
    }

    private IReadOnlyList<ClusterEvent> Events()
    {
        var reports = members.Reports([.. held.Topology.Nodes.Select(node => node.Name)]);
        return reports.Count == 0 ? [] : members.WithEvents(MemberStatus.Of(held.Topology, reports), Members.HistoryVerb).RecentEvents;
    }

    private IEnumerable<RevisionEnvelope> NewestFirst()
    {
        for (var revision = held.Revision; revision is not null; revision = Fetch(revision.PreviousHash))
            yield return revision;
    }

    private ClusterTopology? Find(string hash) => Fetch(hash) is { } found ? CanonicalJson.ReadStored(found.Document) : null;

    private RevisionEnvelope? Fetch(string hash) => hash.Length == 0 ? null
        : state.Standalone.Find(hash) ?? members.Revision(held.Topology.Nodes.Select(node => node.Name), hash);
}
