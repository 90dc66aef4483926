using System.Net;
using System.Net.Http.Json;
using System.Security.Cryptography;
using ClusterPortal.Server.Agents;
using ClusterPortal.Server.Data;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;
using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Client;
using Microsoft.Extensions.DependencyInjection;

namespace ClusterPortal.Server.Tests.Recovery;

/// <summary>What a portal that has lost revisions or keys does when agents come back, in every order.</summary>
[Collection(PortalCollection.Name)]
public sealed class ReconciliationTests(PortalFixture portal)
{
    private static readonly KeyRing Rotated = new() { SendWith = 2, Keys = [ClusterKeys.NewKey(2)], Generation = 4 };

    private readonly string _cluster = Samples.Name();

    private ClusterHead Head => portal.Live.Find(_cluster)!.Head;

    [Fact]
    public async Task A_newer_revision_and_newer_keys_are_recovered_and_the_next_change_follows_them()
    {
        var lost = await LoseAsync(upTo: 4);
        await using var agent = await TestAgent.ConnectAsync(portal, _cluster, "lb1");

        var welcome = await ReturnAsync(agent, lost[4], Rotated);

        Assert.Null(welcome.Revision);
        Assert.Equal(Rotated.Keys, welcome.Keys.Keys);
        Assert.Equal((4, lost[4].Hash), (Head.Revision.Number, Head.Revision.Hash));
        Assert.Equal(lost[4].Hash, (await portal.DescribeAsync(_cluster, "next")).PreviousHash);
        using var admin = portal.Admin();
        var audit = (await admin.GetFromJsonAsync<List<AuditEntry>>("/api/v1/audit"))!.FindAll(e => e.Cluster == _cluster);
        Assert.Equal("revision 4 recovered from lb1; the database ended at 1, and the revisions between them are lost",
            Assert.Single(audit, e => e.What == AuditAction.RecoverRevision).Detail);
        Assert.Single(audit, e => e.What == AuditAction.RecoverKeys);
        Assert.Null(await portal.Services.GetRequiredService<AuditLog>().FirstBrokenAsync(CancellationToken.None));
        Assert.Single((await admin.GetFromJsonAsync<List<TopologyChange>>($"/api/v1/clusters/{_cluster}/revisions/4/diff"))!);
        using var watch = new StreamReader(await admin.GetStreamAsync($"/api/v1/clusters/{_cluster}/watch?since=1"));
        while (await watch.ReadLineAsync().WaitAsync(TimeSpan.FromSeconds(90)) is var line && line != "id: 4")
            Assert.NotNull(line);
    }

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(6)]
    public async Task Changes_saved_before_the_agents_return_do_not_replace_what_they_run(int savedUpTo)
    {
        var lost = await LoseAsync(upTo: 3);
        for (var number = 2; number <= savedUpTo; number++)
            await portal.DescribeAsync(_cluster, $"after the restore {number}");
        await using var agent = await TestAgent.ConnectAsync(portal, _cluster, "lb1");

        var given = (await ReturnAsync(agent, lost[3], Head.Keys)).Revision!;

        Assert.Equal(lost[3].Document, given.Document);
        AssertTaken(agent, given, lost[3]);
    }

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    public async Task A_straggler_of_a_lost_history_follows_what_the_others_run(int straggler)
    {
        var lost = await LoseAsync(upTo: 3);
        await portal.DescribeAsync(_cluster, "second");
        var running = await portal.DescribeAsync(_cluster, "third");
        await using var lb1 = await TestAgent.ConnectAsync(portal, _cluster, "lb1");
        await lb1.ReportAsync(TestAgent.Report("lb1", 1) with { RevisionNumber = 3, RevisionHash = running.Hash });
        await Wait.UntilAsync(
            async () =>
                await portal.SqlAsync($"UPDATE clusters SET applied = 3 WHERE id = '{Head.Id}' AND applied = 3") == 1, "it is noted");
        await using var lb2 = await TestAgent.ConnectAsync(portal, _cluster, "lb2");

        var given = (await ReturnAsync(lb2, lost[straggler], Head.Keys)).Revision!;

        Assert.Equal(running.Document, given.Document);
        AssertTaken(lb2, given, lost[straggler]);
        AssertTaken(lb1, given, running);
    }

    [Fact]
    public async Task An_unfinished_rollout_is_recovered_without_reaching_more_nodes()
    {
        var lost = await LoseAsync(upTo: 3);
        await using var lb1 = await TestAgent.ConnectAsync(portal, _cluster, "lb1");
        await using var lb2 = await TestAgent.ConnectAsync(portal, _cluster, "lb2");

        Assert.Null((await ReturnAsync(lb2, lost[3] with { OnTrial = true }, Head.Keys)).Revision);
        Assert.Null((await ReturnAsync(lb1, lost[2], Head.Keys)).Revision);

        AssertTaken(lb1, await portal.DescribeAsync(_cluster, "next"), lost[2]);
        Assert.Null(Head.Trial);
    }

    [Fact]
    public async Task Agents_that_are_ahead_get_nothing_and_block_changes_until_one_has_sent_its_state()
    {
        var lost = await LoseAsync(upTo: 3);
        await using var lb1 = await TestAgent.ConnectAsync(portal, _cluster, "lb1");
        await using var lb2 = await TestAgent.ConnectAsync(portal, _cluster, "lb2");

        Assert.True((await lb1.HelloAsync(3, lost[3].Hash)).WantsState);
        Assert.True((await lb2.HelloAsync(3, lost[3].Hash)).WantsState);

        var status = await portal.UntilAsync(_cluster, s => s.UnknownRevisions.Count == 2);
        Assert.Equal("revision-unknown", ClusterJudge.Verdict(status, status.At).Data["reason"]);
        using (var refused = await portal.ChangeAsync(_cluster, t => t with { Description = "would undo revision 3" }))
            Assert.Equal(HttpStatusCode.Conflict, refused.StatusCode);

        await ReturnAsync(lb1, lost[3], Rotated with { Generation = 0 });
        var welcome = await lb2.HelloAsync(3, lost[3].Hash);
        Assert.Null(welcome.Revision);
        Assert.Equal(Rotated.Keys, welcome.Keys.Keys);
        Assert.Equal(4, (await portal.DescribeAsync(_cluster, "next")).Number);
    }

    [Fact]
    public async Task A_revision_of_another_signer_is_not_recovered_and_revoking_its_agent_frees_the_cluster()
    {
        var lost = await LoseAsync(upTo: 2);
        using var stranger = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        await using var agent = await TestAgent.ConnectAsync(portal, _cluster, "lb1");

        await Assert.ThrowsAsync<HubException>(() =>
            ReturnAsync(agent, RevisionSigning.Sign(Head.Id, 2, lost[2].PreviousHash, lost[2].Document, stranger), Rotated));

        Assert.Equal((1, 1), (Head.Revision.Number, (int)Head.Keys.SendWith));
        using var admin = portal.Admin();
        (await admin.DeleteAsync($"/api/v1/clusters/{_cluster}/agents/lb1")).EnsureSuccessStatusCode();
        Assert.Equal(2, (await portal.DescribeAsync(_cluster, "next")).Number);
    }

    [Fact]
    public async Task Newer_keys_are_recovered_without_a_newer_revision_and_older_ones_never()
    {
        await LoseAsync(upTo: 1);
        var retired = Head.Keys;
        await using var lb1 = await TestAgent.ConnectAsync(portal, _cluster, "lb1");
        await using var lb2 = await TestAgent.ConnectAsync(portal, _cluster, "lb2");

        Assert.Equal(Rotated.Keys, (await ReturnAsync(lb1, Head.Revision, Rotated)).Keys.Keys);
        Assert.Equal(Rotated.Keys, (await ReturnAsync(lb2, Head.Revision, retired)).Keys.Keys);
        Assert.Equal(Rotated.Keys, (await ReturnAsync(lb2, Head.Revision, retired with { Generation = 0 })).Keys.Keys);
    }

    [Fact]
    public async Task Agents_without_key_generations_are_welcomed_together_after_a_start()
    {
        await LoseAsync(upTo: 1);
        await using var lb1 = await TestAgent.ConnectAsync(portal, _cluster, "lb1");
        await using var lb2 = await TestAgent.ConnectAsync(portal, _cluster, "lb2");
        var directory = portal.Services.GetRequiredService<AgentDirectory>();
        var barrier = new ReturnBarrier(directory, new Microsoft.Extensions.Time.Testing.FakeTimeProvider());

        var first = barrier.ArriveAsync(directory.Find(lb1.Identity.AgentId)!);
        Assert.False(first.IsCompleted);

        await Task.WhenAll(first, barrier.ArriveAsync(directory.Find(lb2.Identity.AgentId)!)).WaitAsync(TimeSpan.FromSeconds(90));
    }

    [Fact]
    public void The_same_number_with_another_hash_is_not_the_revision()
    {
        var status = Pictures.Healthy(Samples.Topology("web"), "lb1")
            .With("lb2", r => r with { RevisionHash = "b" }) with
        { RevisionHash = "a" };

        var summary = ClusterJudge.Summary(status, Pictures.Now);

        Assert.Equal(("revision-unknown", "lb2", 3),
            (summary.Verdict.Data["reason"], summary.Verdict.Data["nodes"], summary.AgentsOnRevision));
    }

    /// <summary>By the agent's own rule.</summary>
    private static void AssertTaken(TestAgent agent, RevisionEnvelope given, RevisionEnvelope held)
    {
        var identity = new Agent.Host.State.AgentIdentity
        {
            AgentId = agent.Identity.AgentId,
            ClusterId = agent.Identity.ClusterId,
            Cluster = agent.Identity.Cluster,
            Node = agent.Identity.Node,
            PortalKey = agent.Identity.PortalKey,
        };
        Assert.Null(Agent.Host.State.RevisionAcceptance.Judge(given, held, identity).Refusal);
    }

    private static async Task<AgentWelcome> ReturnAsync(TestAgent agent, RevisionEnvelope held, KeyRing keys)
    {
        var hello = new AgentHello("test", "0", held.Number, held.Hash, held.OnTrial) { KeyGeneration = keys.Generation };
        var welcome = await agent.Hub.InvokeAsync<AgentWelcome>(nameof(IAgentHub.Hello), hello);
        return welcome.WantsState
            ? await agent.Hub.InvokeAsync<AgentWelcome>(nameof(IAgentHub.Hello), hello with { State = new HeldState(held, keys).Pack() })
            : welcome;
    }

    /// <summary>
    /// Creates the cluster, and signs revisions that its database never sees: as after restoring a backup of revision 1.
    /// </summary>
    private async Task<Dictionary<int, RevisionEnvelope>> LoseAsync(int upTo)
    {
        await portal.CreateAsync(Samples.Topology(_cluster));
        var (signer, lost) =
            (portal.Services.GetRequiredService<ClusterSigner>(), new Dictionary<int, RevisionEnvelope> { [1] = Head.Revision });
        for (var number = 2; number <= upTo; number++)
        {
            var document = CanonicalJson.Write(Head.Topology with { Description = $"lost {number}" });
            var hash = TopologyHash.Compute(lost[number - 1].Hash, document);
            var statement = System.Text.Encoding.UTF8.GetBytes(RevisionSigning.SignedText(Head.Id, number, hash));
            lost[number] = Head.Revision with
            {
                Number = number,
                Document = document,
                Hash = hash,
                PreviousHash = lost[number - 1].Hash,
                Signature = Convert.ToBase64String((await signer.SignAsync(Head.Id, statement, CancellationToken.None))!),
            };
        }

        return lost;
    }
}
