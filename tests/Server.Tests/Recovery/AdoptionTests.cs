using System.Net.Http.Json;
using System.Security.Cryptography;
using ClusterPortal.Agent.Host.Errors;
using ClusterPortal.Agent.Host.Events;
using ClusterPortal.Agent.Host.Portal;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Server.Data;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterPortal.Server.Tests.Recovery;

/// <summary>The agent's own code, on state directories of a cluster whose portal is gone.</summary>
[Collection(PortalCollection.Name)]
public sealed class AdoptionTests(PortalFixture portal) : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("cpa");
    private readonly ECDsa _lostKey = ECDsa.Create(ECCurve.NamedCurves.nistP256);
    private readonly KeyRing _keys = ClusterKeys.NewRing();
    private readonly string _cluster = Samples.Name();
    private readonly Guid _id = Guid.NewGuid();

    private PortalAddress Address => PortalAddress.Parse(portal.Address.ToString());

    [Fact]
    public async Task Nodes_that_come_at_once_make_one_cluster_with_its_id_keys_and_newest_revision()
    {
        StateDirectory[] nodes = [Node("lb1", revision: 5), Node("lb2", revision: 7), Node("web1", revision: 7)];

        var adopted = await Task.WhenAll(nodes.Select(n => AdoptAsync(n, _cluster)));

        var status = await portal.UntilAsync(_cluster, s => s.Cluster.Revision == 7 && s.Nodes.All(n => n.Enrolled));
        var head = portal.Live.Find(_cluster)!.Head;
        Assert.Equal((_id, nodes[1].ReadRevision()!.Hash), (status.Cluster.Id, status.RevisionHash));
        Assert.Equal(_keys.Keys, head.Keys.Keys);
        var held = nodes[0].ReadRevision()!;
        Assert.NotNull(RevisionAcceptance.Judge(held, held: null, adopted[0].SignerOf(held)).Topology);
        Assert.NotNull(RevisionAcceptance.Judge(head.Revision, held, adopted[0]).Topology);
        Assert.NotNull(RevisionAcceptance.Judge(nodes[1].ReadRevision()!, held, adopted[0]).Refusal); // the lost key signs nothing new
        using var admin = portal.Admin();
        Assert.Equal(3,
            (await admin.GetFromJsonAsync<List<EnrollmentTokenInfo>>("/api/v1/enrollment-tokens"))!.Count(t => t.Cluster == _cluster));
    }

    [Fact]
    public async Task A_token_adopts_only_the_cluster_that_it_names_and_only_once()
    {
        var node = Node("lb1", revision: 1);
        await RefusedAsync("but this node belongs to", () => AdoptAsync(node, "another"));

        var token = await TestAgent.TokenAsync(portal, _cluster, node: null, AgentKinds.Adopt);
        await RefusedAsync("clusterportal-agent adopt", () => Enrolment.EnrollAsync(node, Address, token, "lb1", "agent", default));
        await Enrolment.AdoptAsync(node, Address, token, default);

        await RefusedAsync("used already", () => Enrolment.AdoptAsync(Node("lb2", revision: 1), Address, token, default));
    }

    [Fact]
    public async Task A_cluster_that_was_created_again_under_the_same_name_takes_no_running_node()
    {
        await portal.CreateAsync(Samples.Topology(_cluster));
        var node = Node("lb1", revision: 3);
        var token = await TestAgent.TokenAsync(portal, _cluster, "lb1");

        await RefusedAsync("a different cluster named", () => AdoptAsync(node, _cluster));
        await RefusedAsync("not an adoption token", () => Enrolment.AdoptAsync(node, Address, token, default));
        await RefusedAsync("--replace", () => Enrolment.EnrollAsync(node, Address, token, "lb1", "agent", default));

        Assert.Equal(_id, node.ReadIdentity()!.ClusterId);
        Assert.Equal(_keys.Keys, node.ReadKeyRing()!.Keys);
        token = await TestAgent.TokenAsync(portal, _cluster, "lb1");
        Assert.NotEqual(_id, (await Enrolment.EnrollAsync(node, Address, token, "lb1", "agent", mayChangeCluster: true, default))
            .ClusterId);
    }

    [Fact]
    public void An_agent_keeps_its_keys_when_it_is_offered_an_earlier_generation()
    {
        var (node, time) = (Node("lb1", revision: 1), TimeProvider.System);
        using var events = new EventLog(() => EventSpool.Open(node.EventsFolder), new HybridClock(time), time, NullLogger.Instance);
        var memory = new AgentMemory(node, node.ReadIdentity()!, events);
        var rotated = ClusterKeys.NewRing() with { Generation = 4 };

        Assert.True(memory.Accept(rotated));
        Assert.False(memory.Accept(_keys with { Generation = 1 }));

        Assert.Equal(rotated.Keys, node.ReadKeyRing()!.Keys);
    }

    [Theory]
    [InlineData("")]
    [InlineData("not base64")]
    [InlineData("AAAA////")]
    public void Damaged_state_is_not_unpacked(string packed) => Assert.Null(HeldState.Unpack(packed));

    [Fact]
    public void A_ring_without_its_sending_key_is_not_unpacked() =>
        Assert.Null(HeldState.Unpack(new HeldState(Revision: null, _keys with { SendWith = 9 }).Pack()));

    public void Dispose()
    {
        _lostKey.Dispose();
        _folder.Delete(recursive: true);
    }

    private static async Task RefusedAsync(string reason, Func<Task> attempt) =>
        Assert.Contains(reason, (await Assert.ThrowsAsync<AgentException>(attempt)).Message, StringComparison.Ordinal);

    private async Task<AgentIdentity> AdoptAsync(StateDirectory node, string cluster) =>
        await Enrolment.AdoptAsync(node, Address, await TestAgent.TokenAsync(portal, cluster, node: null, AgentKinds.Adopt), default);

    private StateDirectory Node(string name, int revision)
    {
        var state = StateDirectory.Open(Path.Combine(_folder.FullName, name));
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        state.WriteKey(key);
        state.WriteKeyRing(_keys);
        var document = CanonicalJson.Write(Samples.Topology(_cluster) with { Description = $"revision {revision}" });
        state.WriteRevision(RevisionSigning.Sign(_id, revision, new string('0', 64), document, _lostKey));
        state.WriteIdentity(new()
        {
            AgentId = Guid.NewGuid(),
            ClusterId = _id,
            Cluster = _cluster,
            Node = name,
            PortalKey = TestAgent.PublicKey(_lostKey),
        });
        return state;
    }
}
