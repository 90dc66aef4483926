using ClusterPortal.Agent.Core.Revisions;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Simulation.Scenarios;

/// <summary>The sentences about a cluster without a portal.</summary>
internal static class MemberEdits
{
    public static void AddActions(Vocabulary<Stage> known)
    {
        known.Add("another cluster: {declarations...}", (s, a) => s.DeclareElsewhere(a[0]));
        known.Add("there: {action...}", (s, a) => s.Elsewhere(there => Actions.Do(there, a[0]) is not null));
        known.Add("there is no portal", (s, _) => Init(s.Cluster));
        known.Add("heartbeats are unicast", (s, _) => s.Cluster.IsUnicast = true);
        known.Add("apply on {node}: {declarations...}", (s, a) => Apply(s, s.Cluster[a[0]], a[1]));
        known.Add("{node} joins with the secret of {node}", (s, a) => s.Cluster[a[0]].TakeRevision(s.Cluster[a[1]].HeldRevision));
    }

    public static void AddExpectations(Vocabulary<Stage> known)
    {
        known.Add("there: {expectation...}", (s, a) => s.Elsewhere(there => Expectations.Check(there, a[0])));
        known.Add("the members are {nodes...}", (s, a) => Agree(s.Cluster, Words.List(a[0])));
        known.Add("{group} is kept", (s, a) => Fate(s.Cluster, a[0], isKept: true));
        known.Add("{group} is reported as lost", (s, a) => Fate(s.Cluster, a[0], isKept: false));
        known.Add("{group} is kept or reported as lost", (s, a) => Fate(s.Cluster, a[0], isKept: null));
    }

    private static void Init(Cluster cluster)
    {
        var first = cluster.AddRevision(Envelope(cluster.NumberOf(cluster.Current) + 1, "", cluster.Topology));
        foreach (var machine in cluster.Machines)
            machine.TakeRevision(first);
    }

    /// <summary>As the agent's command does, with --without for each node that does not answer.</summary>
    private static void Apply(Stage stage, Machine on, string changes)
    {
        var (cluster, held) = (stage.Cluster, on.Envelope ?? throw new FormatException("a portal manages this cluster"));
        var present = Answering(cluster, on);
        if (!on.Healthy || present.Exists(other => other.Envelope!.Number > held.Number))
            throw new FormatException($"{on.Name} does not answer, or is behind");
        Commit(stage, on, Declarations.Of(changes, on.Topology).Topology);
    }

    public static List<Machine> Answering(Cluster cluster, Machine on) =>
    [
        .. on.Topology.Nodes.Select(node => cluster[node.Name])
            .Where(other => other.Healthy && cluster.Network.Open(on.Index, other.Index) && cluster.Network.Open(other.Index, on.Index)),
    ];

    public static MemberEdit EditOn(Stage stage, Machine on)
    {
        var names = Answering(stage.Cluster, on).ConvertAll(member => member.Name);
        return new(on.Envelope!, on.Topology, names, names.ConvertAll(name => stage.Report(name).Membership));
    }

    public static void Commit(Stage stage, Machine on, ClusterTopology draft)
    {
        var held = on.Envelope!;
        var present = Answering(stage.Cluster, on);
        var lineage = EditOn(stage, on).Next(draft, agree: present.TrueForAll(member => member.Envelope!.Hash == held.Hash));
        var next = stage.Cluster.AddRevision(Envelope(lineage.EditedAs, held.Hash, draft) with { Lineage = lineage });
        present.ForEach(member => member.StoreEdit(next, member.Envelope));
    }

    public static RevisionEnvelope Envelope(long number, string previous, ClusterTopology topology)
    {
        var document = CanonicalJson.Write(topology);
        var hash = TopologyHash.Compute(previous, document);
        return new() { ClusterId = default, Number = number, Document = document, Hash = hash, PreviousHash = previous, Signature = "" };
    }

    /// <summary>They hold one revision, which names exactly them. The cluster is judged by it from now on.</summary>
    private static void Agree(Cluster cluster, string[] members)
    {
        cluster.Current = cluster[members[0]].HeldRevision;
        var held = members.Select(member => cluster[member].Envelope!).Select(revision => (revision.Number, revision.Hash)).ToList();
        var named = cluster.Topology.Nodes.Select(node => node.Name).ToList();
        if (held.Distinct().Count() > 1 || !named.ToHashSet(StringComparer.Ordinal).SetEquals(members))
            throw new InvariantException($"they hold {string.Join(", ", held)}, and the first names {string.Join(", ", named)}");
    }

    private static void Fate(Cluster cluster, string group, bool? isKept)
    {
        var isDeclared = cluster.Topology.Groups.Any(declared => declared.Name == group);
        var isReported = cluster.Topology.Nodes.SelectMany(node => cluster[node.Name].LostEdits)
            .Any(lost => lost.Changes.Contains($"added /groups/{group}"));
        if (isDeclared == isReported || isDeclared != (isKept ?? isDeclared))
            throw new InvariantException($"it is {(isDeclared ? "kept" : "gone")}, and {(isReported ? "a" : "no")} loss is reported");
    }
}
