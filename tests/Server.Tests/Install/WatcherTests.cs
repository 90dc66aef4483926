using System.Collections.Concurrent;
using System.Net;
using System.Net.Http.Json;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using ClusterPortal.Server.Admission;
using ClusterPortal.Server.Data;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Client;
using Microsoft.Extensions.DependencyInjection;

namespace ClusterPortal.Server.Tests.Install;

/// <summary>What the portal gives to machines that add themselves, and what it makes of their files.</summary>
[Collection(PortalCollection.Name)]
public sealed class WatcherTests(PortalFixture portal) : IAsyncLifetime
{
    private const string Hook = "https://chat.example.org/hooks/s3cr3t-path";

    private static readonly AgentHello Hello = new("0.7.0", "0", 0, "") { CanWatch = true, KeyGeneration = 0 };

    private readonly string _cluster = Samples.Name();
    private readonly ConcurrentDictionary<string, string> _files = new();
    private readonly ConcurrentQueue<object> _received = new();
    private readonly List<TestAgent> _machines = [];
    private string _line = "";
    private string[] _obstacles = [];

    private ClusterHead Head => portal.Live.Find(_cluster)!.Head;

    public async Task InitializeAsync()
    {
        using var admin = portal.Admin();
        var terms = new { cluster = _cluster, kind = "watch", machines = 4 };
        using var answer = await admin.PostAsJsonAsync("/api/v1/enrollment-tokens", terms);
        _line = (await answer.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<CreatedEnrollmentToken>())!.Secret;
    }

    public async Task DisposeAsync()
    {
        foreach (var machine in _machines)
            await machine.DisposeAsync();
    }

    [Fact]
    public async Task They_get_no_key_and_no_secret_until_the_take_over()
    {
        await AddPairAsync();
        await AddWebhookAsync();
        await Wait.UntilAsync(() => Revisions().Any(revision => revision.Number == Head.Revision.Number), "the edit arrives");
        var key = Head.Keys.Keys[0];
        Assert.All(Revisions(), revision => Assert.True(revision.ForWatching));
        Assert.DoesNotContain("s3cr3t", JsonSerializer.Serialize(_received));
        Assert.DoesNotContain(JsonSerializer.Serialize(key.Secret), JsonSerializer.Serialize(_received));

        await TakeOverAsync();

        await Wait.UntilAsync(() => Revisions().Count(revision => revision.Document.Contains(Hook)) == 2, "both have the secret");
        Assert.Equal(2, _received.OfType<KeyRing>().Count(ring => ring.Keys.Contains(key)));
        await RefusedAsync("late", "cannot add themselves");
    }

    [Theory]
    [InlineData("vrrp_instance B {\n virtual_ipaddress {\n 192.0.2.300/24\n }\n}", "192.0.2.21")]
    [InlineData("", "192.0.2.23")]
    public async Task Files_that_the_import_refuses_are_shown_and_prevent_the_take_over_until_corrected(string line, string server)
    {
        await AddAsync("lb1", Keepalived(110) + Service("192.0.2.21"));
        await AddAsync("lb2", Keepalived(100) + Service(server) + line);
        await UntilAsync(topology => topology.Nodes.Count == 2);
        Assert.True(Head.Topology.Incomplete);
        Assert.Equal(["192.0.2.100"], Vips());
        Assert.Equal(80, Assert.Single(Head.Topology.VirtualServices).Port);

        Assert.Contains("topology is incomplete", (await portal.EndedAsync(_cluster, await TakeOverAsync())).Error);
        Assert.True(Head.IsWatched);

        _files["lb2"] = Keepalived(100) + Service("192.0.2.21");
        await CollectAsync();
        Assert.Null(Head.Topology.Incomplete);
    }

    [Fact]
    public async Task The_topology_follows_the_files_and_keeps_its_recipients_until_a_person_edits_it()
    {
        await AddPairAsync();
        await AddWebhookAsync();

        _files["lb1"] = Keepalived(120);
        await CollectAsync();
        Assert.Equal(120, Head.Topology.Groups[0].Preferences[0].Score);
        Assert.Equal([Hook], Head.Topology.Alerts.Webhooks);

        await portal.DescribeAsync(_cluster, "edited");
        _files["lb1"] = Keepalived(130);
        await CollectAsync();
        Assert.Equal(120, Head.Topology.Groups[0].Preferences[0].Score);
    }

    [Fact]
    public async Task A_node_that_is_away_or_has_no_files_changes_nothing_and_broken_files_keep_the_VIPs()
    {
        await AddPairAsync();
        var collected = Head.Revision.Number;

        _files["lb2"] = "";
        await CollectAsync();
        Assert.Equal(collected, Head.Revision.Number);

        _files["lb1"] = _files["lb2"] = "vrrp_instance {";
        await CollectAsync();
        Assert.Equal(["192.0.2.100"], Vips());
        Assert.True(Head.Topology.Incomplete);

        await _machines[1].Hub.StopAsync();
        await CollectAsync();
        Assert.Equal(2, Head.Topology.Nodes.Count);
    }

    [Fact]
    public async Task One_machine_alone_is_shown_but_cannot_be_taken_over()
    {
        await AddAsync("lb1", Keepalived(110));
        await UntilAsync(topology => topology.Groups.Count == 1);
        Assert.True(Head.Topology.Incomplete);
    }

    [Fact]
    public async Task A_refused_take_over_leaves_the_cluster_watched_and_hands_out_no_key()
    {
        await AddPairAsync();
        _obstacles = ["the kernel has no IPVS"];

        Assert.Contains("the kernel has no IPVS", (await portal.EndedAsync(_cluster, await TakeOverAsync())).Error);
        Assert.True(Head.IsWatched);
        Assert.DoesNotContain(_received.OfType<KeyRing>(), ring => ring.Keys.Contains(Head.Keys.Keys[0]));
    }

    [Fact]
    public async Task A_machine_that_the_topology_does_not_show_prevents_the_take_over()
    {
        await AddPairAsync();
        await portal.DescribeAsync(_cluster, "edited");
        await AddAsync("unknown", "");

        Assert.Contains("unknown has added itself", (await portal.EndedAsync(_cluster, await TakeOverAsync())).Error);
        Assert.True(Head.IsWatched);
    }

    [Fact]
    public async Task A_machine_takes_no_other_ones_name_and_no_invalid_one()
    {
        await AddAsync("lb1", "");
        await RefusedAsync("lb1", "already");
        await RefusedAsync("<b>lb 2</b>", "is not a valid node name");
        _line = await TestAgent.TokenAsync(portal, _cluster, node: null, "watch");
        await RefusedAsync("lb1", "is in this cluster already");
    }

    [Fact]
    public async Task Machines_that_come_at_once_form_one_cluster()
    {
        await Task.WhenAll(AddAsync("lb1", Keepalived(110)), AddAsync("lb2", Keepalived(100)), AddAsync("lb3", Keepalived(90)));
        await UntilAsync(topology => topology is { Nodes.Count: 3, Incomplete: null });
        Assert.Equal(QuorumPolicy.Majority, Head.Topology.Quorum.Policy);
    }

    [Fact]
    public async Task A_member_gets_no_revision_and_no_keys_are_taken_from_a_watcher()
    {
        var machine = await AddAsync("lb1", "");
        var keys = Head.Keys;
        var own = new HeldState(null, ClusterKeys.NewRing() with { Generation = 9 }).Pack();

        Assert.Contains("adoption-command", await RefusalAsync(Hello with { RevisionNumber = 5 }));
        await SayAsync(machine, Hello with { KeyGeneration = 9, State = own });

        Assert.Equal(keys.Keys, Head.Keys.Keys);

        async Task<string> RefusalAsync(AgentHello hello) =>
            (await Assert.ThrowsAsync<HubException>(() => SayAsync(machine, hello))).Message;
    }

    private static string Keepalived(int priority) => $$"""
        vrrp_instance WEB {
            interface eth0
            virtual_router_id 51
            priority {{priority}}
            virtual_ipaddress {
                192.0.2.100/24
            }
        }
        """;

    private static string Service(string server) => $$"""

        virtual_server 192.0.2.100 80 {
            protocol TCP
            lb_kind DR
            real_server {{server}} 80 {
            }
            real_server 192.0.2.22 80 {
            }
        }

        """;

    private static Task<AgentWelcome> SayAsync(TestAgent machine, AgentHello hello) =>
        machine.Hub.InvokeAsync<AgentWelcome>(nameof(IAgentHub.Hello), hello);

    private IEnumerable<RevisionEnvelope> Revisions() => _received.OfType<RevisionEnvelope>();

    private IEnumerable<string> Vips() =>
        Head.Topology.Groups.SelectMany(g => g.Resources).OfType<IpResource>().Select(vip => vip.Address);

    private async Task UntilAsync(Func<ClusterTopology, bool> isSo) => await portal.UntilAsync(_cluster, status => isSo(status.Topology));

    private Task<ClusterOperation> TakeOverAsync() => portal.ActAsync(_cluster, OperationKind.TakeOver, new { });

    /// <summary>The round that is due within 15 s.</summary>
    private Task<string> CollectAsync() =>
        portal.Services.GetRequiredService<WatchCollector>().CollectAsync(Head, ["lb1", "lb2"], followed: "", CancellationToken.None);

    private async Task AddWebhookAsync() =>
        (await portal.ChangeAsync(_cluster, topology => topology with { Alerts = new() { Webhooks = [Hook] } })).EnsureSuccessStatusCode();

    private async Task AddPairAsync()
    {
        await AddAsync("lb1", Keepalived(110));
        await AddAsync("lb2", Keepalived(100));
        await UntilAsync(topology => topology is { Nodes.Count: 2, Incomplete: null });
    }

    private async Task<TestAgent> AddAsync(string host, string file)
    {
        _files[host] = file;
        var machine = await TestAgent.ConnectWithAsync(portal, _line, host);
        lock (_machines)
            _machines.Add(machine);
        machine.Hub.On<RevisionEnvelope>(nameof(IAgentClient.ApplyRevision), _received.Enqueue);
        machine.Hub.On<KeyRing>(nameof(IAgentClient.ApplyKeys), _received.Enqueue);
        machine.Hub.On<AgentCommand, CommandResult>(nameof(IAgentClient.Execute), _ => FilesOf(host));
        _received.Enqueue(machine.Identity);
        _received.Enqueue(await SayAsync(machine, Hello));
        return machine;
    }

    private CommandResult FilesOf(string host)
    {
        ImportFile[] files = _files[host] is [_, ..] text ? [new("/etc/keepalived/keepalived.conf", Encoding.UTF8.GetBytes(text))] : [];
        var number = Head.Revision.Number;
        return new(Ok: true) { CutOver = new(new() { Observing = true, Obstacles = _obstacles }) { Files = files, Revision = number } };
    }

    private async Task RefusedAsync(string host, string why)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var answer = await TestAgent.EnrolAsync(portal, _line, host, key);
        Assert.Equal(HttpStatusCode.Forbidden, answer.StatusCode);
        Assert.Contains(why, await answer.Content.ReadAsStringAsync());
    }
}
