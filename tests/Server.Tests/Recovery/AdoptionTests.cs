using System.Net.Http.Json;
using System.Security.Cryptography;
using ClusterPortal.Agent.Host.Peers.Portal;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Agent.Host.State.Events;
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

    private ClusterHead Head => portal.Live.Find(_cluster)!.Head;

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

    [Theory]
    [InlineData("lb1 lb2 web1")]
    [InlineData("lb1 web1 lb2")]
    [InlineData("lb2 lb1 web1")]
    [InlineData("web1 lb1 lb2")]
    public async Task An_unfinished_rollout_reaches_no_more_nodes_in_any_order_of_adoption(string order)
    {
        var nodes = UnfinishedRollout();

        foreach (var name in order.Split(' '))
        {
            await AdoptAsync(nodes[name], _cluster);
            Assert.True(name == "lb1" ? Head.RevisionFor(name).OnTrial : Head.RevisionFor(name).Number < 7, name);
        }

        Assert.Equal((7, true), (Head.RevisionFor("lb1").Number, Head.RevisionFor("lb1").OnTrial));
        Assert.Equal(nodes["lb2"].ReadRevision()!.Hash, Head.RevisionFor("web1").Hash);
        await portal.UntilAsync(_cluster, status => status.StagedFrom == 6);
        using var admin = portal.Admin();
        admin.DefaultRequestHeaders.TryAddWithoutValidation("If-Match", Head.ETag);
        using var rollback = await admin.PostAsync($"/api/v1/clusters/{_cluster}/revisions/6/rollback", content: null);
        Assert.True(rollback.IsSuccessStatusCode, await rollback.Content.ReadAsStringAsync());
        Assert.Equal(("revision 6", 8, null), (Head.Topology.Description, Head.RevisionFor("lb2").Number, Head.Trial));
    }

    [Fact]
    public async Task A_rollout_after_an_unfinished_one_neither_releases_nor_restores_that_revision()
    {
        var nodes = UnfinishedRollout();
        await AdoptAsync(nodes["lb2"], _cluster);
        await AdoptAsync(nodes["lb1"], _cluster);
        await using var agent = await TestAgent.ConnectAsync(portal, _cluster, "web2");
        await agent.HelloAsync();
        await agent.ReportAsync(TestAgent.Report("web2", 1));
        await portal.UntilAsync(_cluster, s => s.Nodes[^1].Report is not null);
        using var admin = portal.Admin();
        using var request = new HttpRequestMessage(HttpMethod.Put, $"/api/v1/clusters/{_cluster}/topology?trial=true");
        request.Content = PortalFixture.Json(Head.Topology with { Description = "corrected" });
        request.Headers.TryAddWithoutValidation("If-Match", Head.ETag);

        using var answer = await admin.SendAsync(request);

        var rollout = (await answer.Content.ReadFromJsonAsync<ClusterOperation>())!;
        Assert.Equal((8, 6), (Head.Revision.Number, Head.RevisionFor("lb2").Number));
        await admin.PostAsync($"/api/v1/clusters/{_cluster}/operations/{rollout.Id}/cancel", content: null);
        Assert.Equal(OperationState.Cancelled, (await portal.EndedAsync(_cluster, rollout)).State);
        Assert.Equal((9, "revision 6"), (Head.Revision.Number, Head.Topology.Description));
    }

    [Fact]
    public async Task A_node_of_another_history_does_not_release_an_unfinished_rollout()
    {
        var nodes = UnfinishedRollout();
        await AdoptAsync(nodes["lb2"], _cluster);
        await AdoptAsync(nodes["lb1"], _cluster);

        await AdoptAsync(Node("web2", revision: 7), _cluster);

        Assert.Equal(6, Head.RevisionFor("lb2").Number);
    }

    [Fact]
    public async Task A_rollout_that_one_node_knows_to_be_finished_is_in_force()
    {
        var nodes = UnfinishedRollout();
        nodes["lb2"].WriteRevision(nodes["lb1"].ReadRevision()! with { OnTrial = false });

        await AdoptAsync(nodes["lb1"], _cluster);
        await AdoptAsync(nodes["lb2"], _cluster);

        Assert.Equal((7, null), (Head.Revision.Number, Head.Trial));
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
    public async Task A_deleted_cluster_returns_with_the_agents_that_it_had()
    {
        var node = Node("lb1", revision: 3);
        var before = await AdoptAsync(node, _cluster);
        using var admin = portal.Admin();
        (await admin.DeleteAsync($"/api/v1/clusters/{_cluster}/agents/web1")).EnsureSuccessStatusCode();
        admin.DefaultRequestHeaders.TryAddWithoutValidation("If-Match", Head.ETag);
        (await admin.DeleteAsync($"/api/v1/clusters/{_cluster}?force=true")).EnsureSuccessStatusCode();

        var after = await AdoptAsync(node, _cluster);

        Assert.Equal((before.PortalKey, _id, 3), (after.PortalKey, Head.Id, Head.Revision.Number));
        await portal.UntilAsync(_cluster, status => status.Nodes.All(n => n.Enrolled == (n.Name != "web1")));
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

    /// <summary>lb1 has the staged revision 7, lb2 has 6, and web1 has missed that one.</summary>
    private Dictionary<string, StateDirectory> UnfinishedRollout()
    {
        var lb2 = Node("lb2", revision: 6);
        var lb1 = Node("lb1", revision: 7, lb2.ReadRevision()!.Hash);
        lb1.WriteRevision(lb1.ReadRevision()! with { OnTrial = true });
        return new(StringComparer.Ordinal) { ["lb1"] = lb1, ["lb2"] = lb2, ["web1"] = Node("web1", revision: 4) };
    }

    private StateDirectory Node(string name, int revision, string? previousHash = null)
    {
        var state = StateDirectory.Open(Path.Combine(_folder.FullName, name));
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        state.WriteKey(key);
        state.WriteKeyRing(_keys);
        var document = CanonicalJson.Write(Samples.Topology(_cluster) with { Description = $"revision {revision}" });
        state.WriteRevision(RevisionSigning.Sign(_id, revision, previousHash ?? new string('0', 64), document, _lostKey));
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
