using ClusterPortal.Agent.Host.Daemon.Changes;
using ClusterPortal.Agent.Host.Peers.Relay;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Client.Shell.Files;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Cli.Standalone;

/// <summary>The revisions before the one that this node holds. Those that it has missed come from the other members.</summary>
internal sealed class MemberHistory(StateDirectory state, JoinSecret held, Members members)
{
    /// <summary>The revision that the current one has replaced, which is the same on every node; null: no member has it.</summary>
    public ClusterTopology? Previous() => held.Revision.PreviousHash is [_, ..] hash ? Find(hash) : null;

    /// <summary>Null: no member that answers has it.</summary>
    public ClusterTopology? Ancestor(long number) =>
        held.Revision.Lineage?.Ancestors.Where(one => one.Number == number).Select(one => Find(one.Hash)).LastOrDefault();

    /// <summary>Against a file that would undo what was changed since its export.</summary>
    public IReadOnlyList<string> Objections(ExportStamp? basis, IReadOnlyList<TopologyChange> planned)
    {
        if (basis is null || planned.Count == 0 || held.Revision.Hash.StartsWith(basis.Hash, StringComparison.Ordinal))
            return [];
        if (Find(basis.Hash) is { } exported)
        {
            return StaleFile.Objections(basis, held.Revision.Number,
                StaleFile.Undone([.. TopologyDiff.Compute(exported, held.Topology)], planned, byOthers: true), revisions: []);
        }

        // A recent number with an unknown hash is that of another cluster, which the file is to rebuild.
        return state.Standalone.Numbers() is not [var oldest, ..] || basis.Revision >= oldest ? []
            : [$"The file is based on revision {basis.Revision}, which no member keeps. It may undo later changes; export again."];
    }

    private ClusterTopology? Find(string hash) =>
        (state.Standalone.Find(hash) ?? members.Revision(held.Topology.Nodes.Select(node => node.Name), hash)) is { } found
            ? CanonicalJson.ReadStored(found.Document) : null;
}
