using System.Net;
using ClusterPortal.Server.Tests.Trials;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Cli;

/// <summary>What REST and the CLI say, and refuse, before a change interrupts service.</summary>
[Collection(PortalCollection.Name)]
[Trait("Suite", "both")]
public sealed class AnnouncementTests(PortalFixture portal) : IAsyncLifetime
{
    private readonly CliUser _user = new();
    private readonly List<PlayedAgent> _agents = [];
    private readonly ClusterTopology _topology = Samples.Topology(Samples.Name());

    private long Revision => portal.Live.Find(_topology.Name)!.Head.Revision.Number;

    public async Task InitializeAsync()
    {
        _user.Variables["CLUSTERPORTAL_URL"] = portal.Address.ToString();
        _user.Variables["CLUSTERPORTAL_TOKEN"] = await portal.TokenAsync(Roles.Admin);
        _user.Variables["CLUSTERPORTAL_CLUSTER"] = _topology.Name;
        await portal.CreateAsync(_topology);
        foreach (var node in _topology.Nodes)
            _agents.Add(await PlayedAgent.StartAsync(portal, _topology, node.Name, "lb1"));
        await portal.UntilAsync(_topology.Name, s => s.Nodes.All(n => n is { Connected: true, Report.RevisionNumber: 1 }));
    }

    public async Task DisposeAsync()
    {
        _user.Dispose();
        foreach (var agent in _agents)
            await agent.DisposeAsync();
    }

    [Fact]
    public async Task A_strict_call_is_refused_for_what_the_nodes_find_and_for_what_is_unknown()
    {
        var group = _topology.Groups[0];
        var typo = _topology with
        {
            Groups = [group with { Resources = [(IpResource)group.Resources[0] with { Interface = "eht0" }, .. group.Resources.Skip(1)] }],
        };
        DraftFinding finding = new("/groups/0/resources/0/interface", DraftFinding.InterfaceMissing, "no eht0", DraftEffect.Fails);
        _agents.ForEach(agent => agent.Checks = _ => new([finding], Complete: true));
        var untried = _topology with { Groups = [group with { Conditions = [new ProcessCondition { Name = "p", Process = "p" }] }] };

        Assert.Equal((HttpStatusCode.Conflict, "stop"), await PutAsync(typo, "?allow=interruption"));
        _agents.ForEach(agent => agent.Checks = _ => new([], Complete: true));
        Assert.Equal((HttpStatusCode.Conflict, "unknown"), await PutAsync(untried, "?allow=none"));
        Assert.Equal((HttpStatusCode.OK, null), await PutAsync(_topology with { Description = "words" }, "?allow=none"));
        Assert.Equal((HttpStatusCode.OK, "stop"), await PutAsync(_topology with { VirtualServices = [] }, "?allow=stop"));
        Assert.Equal(3, Revision);
    }

    [Fact]
    public async Task A_rollback_prints_one_line_and_can_be_staged()
    {
        await PutAsync(_topology with { Description = "words" }, "");

        var plain = await _user.RunAsync(0, ["rollback", "1"]);
        Assert.Equal($"Cluster {_topology.Name} changed: revision 3.\n", plain.Out);
        Assert.Contains("description", plain.Errors, StringComparison.Ordinal);
        Assert.Equal("done", (string?)(await _user.JsonAsync("rollback", "2", "--trial"))["state"]);
        Assert.Equal((4, "words"), (Revision, portal.Live.Find(_topology.Name)!.Head.Topology.Description));
    }

    /// <summary>The played agents go on counting the votes of the first revision.</summary>
    [Fact]
    public async Task A_change_of_voters_cannot_be_staged_and_is_waited_for()
    {
        var fewer = _topology with { Nodes = [.. _topology.Nodes.Select(node => node.Name == "web2" ? node with { Votes = 0 } : node)] };

        var applied = await _user.RunAsync(8, ["apply", "-f", _user.Write("c.json", CanonicalJson.Write(fewer)), "--timeout", "8"]);
        Assert.Contains("This change cannot be staged: it changes the members or the quorum rule.", applied.Out, StringComparison.Ordinal);
        Assert.Contains("The nodes have not agreed on the new voters yet", applied.Errors, StringComparison.Ordinal);
    }

    private async Task<(HttpStatusCode Status, string? Impact)> PutAsync(ClusterTopology topology, string query)
    {
        using var admin = portal.Admin();
        using var request = new HttpRequestMessage(HttpMethod.Put, $"/api/v1/clusters/{topology.Name}/topology{query}");
        request.Content = PortalFixture.Json(topology);
        request.Headers.TryAddWithoutValidation("If-Match", portal.Live.Find(topology.Name)!.Head.ETag);
        using var answer = await admin.SendAsync(request);
        return (answer.StatusCode, answer.Headers.TryGetValues("X-Service-Impact", out var values) ? values.Single() : null);
    }
}
