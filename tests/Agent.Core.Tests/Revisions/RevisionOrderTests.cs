using ClusterPortal.Agent.Core.Revisions;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Tests.Revisions;

/// <summary>What the simulator does not draw: long histories, and agents that drop the lineage. Node a decides.</summary>
public sealed class RevisionOrderTests
{
    [Fact]
    public void No_number_of_provisional_edits_outranks_one_with_quorum()
    {
        var (quorate, provisional) = (Edit(First("abc"), "ac"), Enumerable.Range(0, 100).Aggregate(First("abc"), (r, _) => Edit(r, "b")));
        var kept = RevisionOrder.Choose(quorate, provisional, "a", "b")!.Next;

        Assert.Equal(quorate.Hash, kept.Hash);
        Assert.Null(RevisionOrder.Objection(kept, provisional));
        Assert.Equal(["changed /description"], LostEdit.Of(provisional, kept, [])!.Changes);
    }

    [Fact]
    public void A_node_that_has_only_missed_edits_loses_nothing()
    {
        var held = Edit(First("abc"), "ac");
        var newest = Enumerable.Range(0, 100).Aggregate(held, (revision, _) => Edit(revision, "bc"));

        Assert.Null(LostEdit.Of(held, newest, [First("abc")]));
        Assert.All([newest, Older(newest), Edit(Older(newest), "b")],
            offered => Assert.Equal(offered, RevisionOrder.Choose(held, offered, "a", "b")!.Next));
    }

    [Fact]
    public void An_edit_of_an_older_agent_loses_if_it_has_missed_one_with_quorum() =>
        Assert.True(RevisionOrder.Choose(Edit(First("abc"), "ac"), Older(Edit(First("abc"), "b")), "a", "b")!.IsRenumbered);

    [Fact]
    public void A_replaced_older_agent_never_takes_the_cluster_back()
    {
        var (held, forked) = (Edit(First("ab"), "a", nodes: "ac"), Older(Edit(Edit(First("ab"), "b"), "b")));

        Assert.True(RevisionOrder.Choose(held, forked, "a", "b")!.IsRenumbered);
        Assert.Null(RevisionOrder.Choose(Older(held), forked, "a", "b"));
    }

    [Fact]
    public void A_node_that_was_added_again_brings_its_revision()
    {
        var held = Edit(First("ab"), "a", nodes: "ac");
        var added = Edit(held, "ac", nodes: "abc");

        Assert.All([added, Older(added), Edit(added, "b")],
            offered => Assert.Equal(offered, RevisionOrder.Choose(held, offered, "a", "b")!.Next));
    }

    private static RevisionEnvelope Older(RevisionEnvelope revision) => revision with { Lineage = null };

    private static Node[] Nodes(string letters) => [.. letters.Select(letter => new Node { Name = $"{letter}" })];

    private static RevisionEnvelope First(string nodes) => Envelope(1, "", new() { Name = "web", Nodes = Nodes(nodes) });

    private static RevisionEnvelope Edit(RevisionEnvelope held, string present, string? nodes = null)
    {
        var current = CanonicalJson.ReadStored(held.Document);
        var draft = current with { Description = $"{present} {held.Number}", Nodes = nodes is null ? current.Nodes : Nodes(nodes) };
        var lineage = new MemberEdit(held, current, [.. present.Select(letter => $"{letter}")], reports: []).Next(draft, agree: true);
        return Envelope(lineage.EditedAs, held.Hash, draft) with { Lineage = lineage };
    }

    private static RevisionEnvelope Envelope(long number, string previous, ClusterTopology topology)
    {
        var document = CanonicalJson.Write(topology);
        var hash = TopologyHash.Compute(previous, document);
        return new() { ClusterId = default, Number = number, Document = document, Hash = hash, PreviousHash = previous, Signature = "" };
    }
}
