using System.Net;
using System.Net.Http.Json;
using System.Text;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Microsoft.AspNetCore.SignalR.Client;

namespace ClusterPortal.Server.Tests.Topologies;

/// <summary>Changes of the topology while agents observe.</summary>
[Collection(PortalCollection.Name)]
public sealed class ObservingNodesTests(PortalFixture portal)
{
    private readonly string _cluster = Samples.Name();
    private long _sequence;

    [Fact]
    public async Task A_standby_does_not_end_while_the_owner_would_keep_observing()
    {
        var topology = Samples.Topology(_cluster);
        await portal.CreateAsync(topology with { Nodes = [.. topology.Nodes.Select(n => n with { Standby = true })] });
        await using var owner = await TestAgent.ConnectAsync(portal, _cluster, "lb1");
        await using var other = await TestAgent.ConnectAsync(portal, _cluster, "lb2");
        await Task.WhenAll(owner.HelloAsync(), other.HelloAsync());
        string[] groups = [topology.Groups[0].Name];
        await ObserveAsync(owner, "lb1", new() { Groups = groups, Predecessors = ["keepalived"] });
        await ObserveAsync(other, "lb2", new());
        Assert.Contains("lb1 still observes", await OnlineAsync(HttpStatusCode.Conflict, "lb1", "lb2"), StringComparison.Ordinal);

        // Both keep observing, as a take-over needs it.
        await ObserveAsync(other, "lb2", new() { Predecessors = ["keepalived"] });
        await OnlineAsync(HttpStatusCode.OK, "lb1", "lb2");
        await OnlineAsync(HttpStatusCode.OK);

        await ObserveAsync(owner, "lb1", new() { PartialGroups = groups });
        await ObserveAsync(other, "lb2", new());
        await OnlineAsync(HttpStatusCode.Conflict, "lb2");
        await OnlineAsync(HttpStatusCode.OK, "lb1", "lb2");
    }

    [Fact]
    public async Task A_collected_password_is_stored_and_not_returned()
    {
        const string password = "hunter2x";
        var topology = Samples.Topology(_cluster);
        var marked = new OcfResource
        {
            Name = "apache",
            Type = "apache",
            Parameters = new Dictionary<string, string> { ["configfile"] = "/etc/web.conf" },
            SecretParameters = ["configfile"],
        };
        await portal.CreateAsync(topology with { Groups = [.. topology.Groups, new Group { Name = "web", Resources = [marked] }] });
        await using var agent = await TestAgent.ConnectAsync(portal, _cluster, "lb1");
        ImportFile[] files =
        [
            File("ha.cf", "bcast eth0\nnode lb1 lb2\n"),
            File("haresources", "lb1 IPaddr2::192.0.2.100/24/eth0 ldirectord::ldirectord.cf apache::/etc/web.conf\n"),
            File("ldirectord.cf", $"virtual=192.0.2.100:21\n\treal=192.0.2.11:21 gate\n\tservice=ftp\n\tchecktype=negotiate\n"
                + $"\tlogin=\"check\"\n\tpasswd=\"{password}\"\n\trequest=\"up\"\n\treceive=\"ok\"\n"),
        ];
        agent.Hub.On(nameof(IAgentClient.Execute), (AgentCommand _) =>
            Task.FromResult(new CommandResult(Ok: true) { CutOver = new CutOverAnswer(new CutOverReport()) { Files = files } }));
        await agent.HelloAsync();
        await ObserveAsync(agent, "lb1", new() { Predecessors = ["heartbeat"] });

        using var admin = portal.Admin();
        using var answer = await admin.PostAsJsonAsync($"/api/v1/clusters/{_cluster}/collect", new { acceptSplitRisk = true });
        var report = await answer.Content.ReadAsStringAsync();
        Assert.True(answer.IsSuccessStatusCode, report);
        Assert.DoesNotContain(password, report, StringComparison.Ordinal);
        Assert.Equal(password, Assert.Single(portal.Live.Find(_cluster)!.Head.Topology.VirtualServices).Check.Password);
        var resources = portal.Live.Find(_cluster)!.Head.Topology.Groups.SelectMany(g => g.Resources);
        Assert.Equal(marked.SecretParameters, Assert.Single(resources.OfType<OcfResource>()).SecretParameters);
    }

    private static ImportFile File(string name, string text) => new("/etc/ha.d/" + name, Encoding.UTF8.GetBytes(text));

    private async Task ObserveAsync(TestAgent agent, string node, CutOverReport found)
    {
        var report = TestAgent.Report(node, ++_sequence) with { RevisionNumber = 1, MaxGroups = 255 };
        await agent.ReportAsync(report with { CutOver = found with { Observing = true } });
        await portal.UntilAsync(_cluster, s => s.Nodes.Any(n => n.Name == node && n.Connected && n.Report?.Sequence == report.Sequence));
    }

    private async Task<string> OnlineAsync(HttpStatusCode expected, params string[] nodes)
    {
        using var answer = await portal.ChangeAsync(_cluster, topology => topology with
        {
            Nodes = [.. topology.Nodes.Select(n => n with { Standby = !nodes.Contains(n.Name, StringComparer.Ordinal) })],
        });
        var text = await answer.Content.ReadAsStringAsync();
        Assert.True(answer.StatusCode == expected, text);
        return text;
    }
}
