using System.Net;
using System.Security.Cryptography;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Peers.Portal;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Server.Data.Migrations;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Microsoft.EntityFrameworkCore.Migrations.Operations;

namespace ClusterPortal.Server.Tests;

/// <summary>What the portal tells an agent that it refuses, and what the agent believes of it.</summary>
[Collection(PortalCollection.Name)]
public sealed class DismissalTests(PortalFixture portal)
{
    private readonly ClusterTopology _topology = Samples.Topology(Samples.Name());

    [Fact]
    public async Task A_revoked_agent_learns_of_its_revocation_and_then_of_its_removal()
    {
        var (identity, held) = await EnrolAsync();
        Assert.Null(await AskAsync(identity, held));

        await RevokeAsync();
        Assert.Equal(new PortalRevoked(RemovedIn: 0), await AskAsync(identity, held));

        using var removed = await portal.ChangeAsync(_topology.Name, topology => topology with
        {
            Nodes = [.. topology.Nodes.Where(node => node.Name != "lb1")],
            Groups = [.. topology.Groups.Select(group => group with { Preferences = [], PreferredOnly = false })],
        });
        Assert.True(removed.IsSuccessStatusCode, await removed.Content.ReadAsStringAsync());
        Assert.Equal(new PortalRevoked(RemovedIn: 2), await AskAsync(identity, held));
        Assert.Equal(new PortalRevoked(RemovedIn: 0), await AskAsync(identity, held with { Hash = new('0', 64) })); // another history
    }

    [Fact]
    public async Task An_agent_that_an_early_release_revoked_stays_in_service_until_another_takes_its_name()
    {
        var (identity, held) = await EnrolAsync();
        await RevokeAsync();
        await portal.SqlAsync($"UPDATE agents SET revoked_at = '2000-01-01' WHERE id = '{identity.AgentId}'");
        var upgrade = new SparedAgents();
        foreach (var step in upgrade.DownOperations.Concat(upgrade.UpOperations).Cast<SqlOperation>())
            await portal.SqlAsync(step.Sql);
        Assert.Null(await AskAsync(identity, held));

        await using var successor = await TestAgent.ConnectAsync(portal, _topology.Name, "lb1");
        Assert.Equal(new PortalRevoked(RemovedIn: 0), await AskAsync(identity, held));
    }

    [Fact]
    public async Task An_unknown_agent_another_portals_answer_and_a_deleted_cluster_dismiss_nobody()
    {
        var (identity, held) = await EnrolAsync();
        await RevokeAsync();
        using var other = ECDsa.Create(ECCurve.NamedCurves.nistP256);

        Assert.Null(await AskAsync(identity with { AgentId = Guid.NewGuid() }, held));
        Assert.Null(await AskAsync(identity with { PortalKey = TestAgent.PublicKey(other) }, held));

        using var admin = portal.Admin();
        using var deleted = await PortalFixture.DeleteAsync(admin, $"/api/v1/clusters/{_topology.Name}");
        Assert.Equal(HttpStatusCode.NoContent, deleted.StatusCode);
        Assert.Null(await AskAsync(identity, held));
    }

    private async Task<(AgentIdentity Identity, RevisionEnvelope Held)> EnrolAsync()
    {
        await portal.CreateAsync(_topology);
        using var folder = new TemporaryFolder();
        var token = await TestAgent.TokenAsync(portal, _topology.Name, "lb1");
        var identity = await Enrolment.EnrollAsync(StateDirectory.Open(folder["lb1"]), Address, token, "lb1", "agent", default);
        return (identity, portal.Live.Find(_topology.Name)!.Head.Revision);
    }

    private PortalAddress Address => PortalAddress.Parse(portal.Address.ToString());

    private Task<PortalRevoked?> AskAsync(AgentIdentity identity, RevisionEnvelope held) =>
        new RevocationCheck(identity, Address, TimeProvider.System).AskAsync(held, CancellationToken.None);

    private async Task RevokeAsync()
    {
        using var admin = portal.Admin();
        using var answer = await admin.DeleteAsync($"/api/v1/clusters/{_topology.Name}/agents/lb1");
        Assert.Equal(HttpStatusCode.NoContent, answer.StatusCode);
    }
}
