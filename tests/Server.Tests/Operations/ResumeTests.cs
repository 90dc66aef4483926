using System.Net.Http.Json;
using ClusterPortal.Server.Data;
using ClusterPortal.Shared.Contracts;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace ClusterPortal.Server.Tests.Operations;

/// <summary>A portal continues what another one left. <c>CutOverResumeTests</c> interrupts a cut-over at every step.</summary>
[Collection(WaitingPortalCollection.Name)]
public sealed class ResumeTests(PortalFixture portal)
{
    [Fact]
    public async Task A_take_over_and_a_hand_back_that_were_being_verified_succeed()
    {
        await using var taken = await CutOverHosts.StartAsync(portal);
        await using var returned = await CutOverHosts.StartAsync(portal, takenOver: true);
        taken.Stalls = _ => taken.All(r => !r.Observing);
        returned.Stalls = _ => returned.All(r => r.Retired.Count == 0);
        await using var second = await SecondPortal.BesideAsync(portal);
        var takeOver = await StartAsync(second.Portal, taken, OperationKind.TakeOver);
        var handBack = await StartAsync(second.Portal, returned, OperationKind.HandBack);
        await Task.WhenAll(taken.Stalled.Task, returned.Stalled.Task).WaitAsync(TimeSpan.FromMinutes(2));

        await second.DisposeAsync();
        taken.Stalls = returned.Stalls = _ => false;

        ClusterOperation[] ended = [await portal.EndedAsync(taken.Cluster, takeOver), await portal.EndedAsync(returned.Cluster, handBack)];
        Assert.All(ended, o => Assert.Equal((OperationState.Done, null), (o.State, o.Error)));
        Assert.All(ended.SelectMany(o => o.Steps), step => Assert.Equal(OperationState.Done, step.State));
        Assert.True(taken.All(r => !r.Observing) && returned.All(r => r.Observing));
        Assert.All(taken.Commands, command => Assert.Equal($"{takeOver.Id}", command.Target));
        Assert.Equal(CutOverStep.End, taken.Commands[^1].Step);
    }

    [Theory]
    [InlineData(OperationKind.TakeOver)]
    [InlineData(OperationKind.HandBack)]
    public async Task A_cut_over_does_not_wait_for_a_group_that_was_removed_meanwhile(string kind)
    {
        var handsBack = kind == OperationKind.HandBack;
        await using var hosts = await CutOverHosts.StartAsync(portal, takenOver: handsBack);
        hosts.Stalls = step => step == CutOverStep.Inspect && hosts.All(r => r.Observing == handsBack);
        var operation = await StartAsync(portal, hosts, kind);
        await hosts.Stalled.Task.WaitAsync(Wait.Patience);

        using var admin = portal.Admin();
        using var plan = await admin.PostAsJsonAsync(
            $"/api/v1/clusters/{hosts.Cluster}/actions/plan", new { kind = "standby", node = "lb2" });
        Assert.Contains("hand-back is in progress", await plan.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        using var edit = await portal.ChangeAsync(hosts.Cluster, t => t with { Groups = [], VirtualServices = [] });
        Assert.True(edit.IsSuccessStatusCode, await edit.Content.ReadAsStringAsync());
        hosts.StopGroups();
        hosts.Stalls = _ => false;

        var ended = await portal.EndedAsync(hosts.Cluster, operation);
        Assert.Equal((OperationState.Done, null), (ended.State, ended.Error));
        Assert.True(hosts.All(r => r.Observing == handsBack));
    }

    /// <summary>As after a portal's restart, before the agents have reconnected.</summary>
    [Fact]
    public async Task A_key_rotation_does_not_send_with_the_new_key_while_no_node_is_connected()
    {
        var hosts = await CutOverHosts.StartAsync(portal);
        await hosts.DisposeAsync();
        await portal.UntilAsync(hosts.Cluster, s => s.Nodes.All(n => !n.Connected));

        var rotation = await portal.ActAsync(hosts.Cluster, OperationKind.RotateKeys, new { });

        await portal.UntilAsync(hosts.Cluster, s => s.Operations.Any(o => o.Steps.Any(step => step.Detail.Length > 0)));
        Assert.Equal(1, portal.Live.Find(hosts.Cluster)!.Head.Keys.SendWith);
        using var admin = portal.Admin();
        await admin.PostAsync($"/api/v1/clusters/{hosts.Cluster}/operations/{rotation.Id}/cancel", content: null);
    }

    /// <summary>The insert was committed, but its answer was lost. The context is that of 0.2.0, which stored no checkpoint.</summary>
    [Fact]
    public async Task A_portal_resumes_an_operation_of_its_own_that_nothing_runs()
    {
        await using var hosts = await CutOverHosts.StartAsync(portal, takenOver: true);
        var operation = new ClusterOperation
        {
            Id = Guid.NewGuid(),
            Kind = OperationKind.TakeOver,
            Subject = hosts.Cluster,
            By = "admin",
            StartedAt = DateTimeOffset.UtcNow,
            State = OperationState.Running,
        };
        await using var db = await portal.Services.GetRequiredService<IDbContextFactory<PortalDb>>().CreateDbContextAsync();
        db.Operations.Add(portal.Services.GetRequiredService<OperationStore>()
            .Row(portal.Live.Find(hosts.Cluster)!.Head.Id, operation, "{}"));
        await db.SaveChangesAsync();

        var ended = await portal.EndedAsync(hosts.Cluster, operation);

        Assert.Equal((OperationState.Done, null), (ended.State, ended.Error));
    }

    private static async Task<ClusterOperation> StartAsync(PortalFixture by, CutOverHosts hosts, string kind)
    {
        await by.UntilAsync(hosts.Cluster, s => s.Nodes.All(n => n.Connected));
        return await by.ActAsync(hosts.Cluster, kind, new { });
    }
}
