using System.Text.Json;
using ClusterPortal.Agent.Operations.WhatIf;
using ClusterPortal.Server.Planning;
using ClusterPortal.Server.Tests.Trials;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Microsoft.Extensions.DependencyInjection;

namespace ClusterPortal.Server.Tests.Planning;

/// <summary>What the portal asks of the nodes about a draft, and what it makes of their answers.</summary>
[Collection(PortalCollection.Name)]
public sealed class DraftReviewTests(PortalFixture portal)
{
    [Fact]
    public async Task Nodes_are_asked_only_about_changes_and_those_that_cannot_be_asked_are_named()
    {
        var topology = Samples.Topology(Samples.Name());
        await portal.CreateAsync(topology);
        await using var lb1 = await PlayedAgent.StartAsync(portal, topology, "lb1", "lb1");
        await using var lb2 = await PlayedAgent.StartAsync(portal, topology, "lb2", "lb1");
        await portal.UntilAsync(topology.Name, s => s.Nodes.Count(n => n is { Report: not null, Connected: true }) == 2);
        var (group, asked) = (topology.Groups[0], new List<DraftCheck>());
        var last = $"/groups/0/resources/{group.Resources.Count}";
        lb1.Checks = check =>
        {
            asked.Add(check);
            return new([new(last, DraftFinding.ProgramMissing, "there is no program x", DraftEffect.Fails)], Complete: true);
        };
        var job = new CommandResource { Name = "job", Start = ["x", "--password=hunter22"], Stop = ["/bin/true"] };
        var path = new HeartbeatPath { Name = "more", Kind = PathKind.Broadcast, Interface = "eth7" };

        var review = await ReviewAsync(
            topology with { Groups = [group with { Resources = [.. group.Resources, job] }], Paths = [.. topology.Paths, path] });
        Assert.Equal((last, "program-missing"), (Assert.Single(review.Problems).Pointer, review.Problems[0].Code));
        Assert.Equal([("lb1", "job")], review.Lacking);
        Assert.Equal(
            [
                "The change was not checked on lb2: the agent could not run the check.",
                "The change was not checked on web1, web2: no agent is connected.",
            ],
            review.Notes);
        Assert.Equal(group.Resources.Count, Assert.Single(Assert.Single(Assert.Single(asked).Groups).Changes).Index);
        Assert.Equal("eth7", Assert.Single(asked[0].Needs).Name);
        Assert.DoesNotContain("hunter22", JsonSerializer.Serialize(asked[0]), StringComparison.Ordinal);

        Assert.Empty((await ReviewAsync(topology with { Description = "only words" })).Notes);
        Assert.Single(asked);
    }

    [Theory]
    [InlineData(true, 2)]
    [InlineData(false, 0)]
    public async Task What_a_service_may_provide_rules_nodes_out_only_if_the_owner_lacks_it_too(bool ownerLacks, int ruledOut)
    {
        var topology = Samples.Topology(Samples.Name());
        var group = new Group { Name = "vpn", Resources = [new SystemdResource { Name = "wg", Unit = "wg", Exclusive = false }] };
        await portal.CreateAsync(topology = topology with { Groups = [group, .. topology.Groups] });
        await using var lb1 = await PlayedAgent.StartAsync(portal, topology, "lb1", "lb1");
        await using var lb2 = await PlayedAgent.StartAsync(portal, topology, "lb2", "lb1");
        await portal.UntilAsync(topology.Name, s => s.Nodes.Count(n => n is { Report: not null, Connected: true }) == 2);
        DraftFinding finding = new("/groups/0/resources/1/interface", DraftFinding.InterfaceMissing, "no wg0", DraftEffect.MayFail);
        lb1.Checks = _ => new(ownerLacks ? [finding] : [], Complete: true);
        lb2.Checks = _ => new([finding], Complete: true);
        var vip = new IpResource { Name = "inner", Address = "198.51.100.1", Interface = "wg0" };

        var review = await ReviewAsync(
            topology with { Groups = [group with { Resources = [.. group.Resources, vip] }, .. topology.Groups.Skip(1)] });
        Assert.StartsWith(ownerLacks ? "On lb1, lb2, no wg0." : "On lb2, no wg0.",
            Assert.Single(review.Problems).Message, StringComparison.Ordinal);
        Assert.Equal(ruledOut, review.Lacking.Count);
    }

    [Theory]
    [InlineData("192.0.2.2", "")]
    [InlineData("192.0.2.99", "stop stop")]
    public async Task The_nodes_try_a_new_target_of_the_ping_quorum(string target, string effects)
    {
        var sample = Samples.Topology(Samples.Name());
        var pair = sample with
        {
            Nodes = [.. sample.Nodes.Take(2)],
            Quorum = new() { Policy = QuorumPolicy.Ping, PingGroup = "gateway", AcceptSplitRisk = true },
            PingGroups = [new() { Name = "gateway", Addresses = ["192.0.2.1"] }],
        };
        await portal.CreateAsync(pair);
        await using var lb1 = await PlayedAgent.StartAsync(portal, pair, "lb1", "lb1");
        await using var lb2 = await PlayedAgent.StartAsync(portal, pair, "lb2", "lb1");
        await portal.UntilAsync(pair.Name, s => s.Nodes.All(n => n is { Report: not null, Connected: true }));
        lb1.Checks = lb2.Checks = check => new(
            [.. check.Pings!.Where(ping => ping.Addresses is ["192.0.2.99"])
                .Select(ping => new DraftFinding(ping.Pointer, DraftFinding.PingSilent, "no answer", DraftEffect.Fails))], Complete: true)
        { Pinged = true };

        var plan = await PlanAsync();
        Assert.Equal(effects, string.Join(' ', plan.Impacts.Select(impact => impact.Effect)));
        Assert.Empty(plan.Caveats);
        lb2.Checks = _ => new([], Complete: true); // as 0.3.0 answers
        Assert.Single((await PlanAsync()).Caveats);

        async Task<TopologyPlan> PlanAsync() => (await portal.Services.GetRequiredService<PlanService>().PlanAsync(pair.Name,
            pair with { PingGroups = [new() { Name = "gateway", Addresses = [target] }] }, askNodes: true, CancellationToken.None)).Value!;
    }

    [Theory]
    [InlineData(int.MaxValue, "stop")]
    [InlineData(1, "")]
    [InlineData(int.MaxValue, "", DraftEffect.MayFail)] // slower than the trial waits
    public async Task A_check_that_every_server_fails_stops_the_service(int failing, string effects, DraftEffect found = default)
    {
        var topology = Samples.Topology(Samples.Name());
        await portal.CreateAsync(topology);
        await using var lb1 = await PlayedAgent.StartAsync(portal, topology, "lb1", "lb1");
        await using var lb2 = await PlayedAgent.StartAsync(portal, topology, "lb2", "lb1");
        await portal.UntilAsync(topology.Name, s => s.Nodes.Count(n => n is { Report: not null, Connected: true }) == 2);
        lb1.Checks = lb2.Checks = check => new(
            [.. check.Servers!.Take(failing).Select(s => new DraftFinding(s.Pointer, DraftFinding.CheckFails, "404", found))], true);
        var service = topology.VirtualServices[0];

        var plan = await portal.Services.GetRequiredService<PlanService>().PlanAsync(topology.Name,
            topology with { VirtualServices = [service with { Check = service.Check with { Port = 81 } }] }, askNodes: true, default);
        Assert.Equal(effects, string.Join(' ', plan.Value!.Impacts.Select(impact => impact.Effect)));
    }

    private Task<DraftReview> ReviewAsync(ClusterTopology draft) =>
        portal.Services.GetRequiredService<PlanService>().For(portal.Live.Find(draft.Name)!).ReviewAsync(draft, CancellationToken.None);
}
