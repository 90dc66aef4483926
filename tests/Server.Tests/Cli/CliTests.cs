using System.Text.Json.Nodes;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace ClusterPortal.Server.Tests.Cli;

/// <summary>The program against a real portal, for everything that needs no agent.</summary>
[Collection(PortalCollection.Name)]
[Trait("Suite", "extended")]
public sealed class CliTests(PortalFixture portal) : IAsyncLifetime
{
    private const string Hostile = "a\e[2J\u009b31m\r\n\u202e\u0085 \"yes\": \\ 数据 😀 #";

    private readonly CliUser _user = new();
    private readonly string _name = Samples.Name();

    private string Cluster => $$"""
        # a comment
        name: {{_name}}
        paths:
          - { name: lan, kind: unicast }
        nodes:
          - { name: n1, roles: [director], addresses: [{ path: lan, address: 192.0.2.11 }] }
          - { name: n2, roles: [director], addresses: [{ path: lan, address: 192.0.2.12 }] }
          - name: n3
            addresses: [{ path: lan, address: 192.0.2.13 }]
        fenceDevices:
          - { name: bmc, agent: fence_ipmilan, nodes: [n1], parameters: { ip: 192.0.2.99, password: hunter2, lanplus: "1" } }
        groups:
          - name: vip
            resources:
              - { kind: ip, name: vip, address: 192.0.2.100, prefixLength: 24 }

        """;

    public async Task InitializeAsync()
    {
        _user.Variables["CLUSTERPORTAL_URL"] = portal.Address.ToString();
        _user.Variables["CLUSTERPORTAL_TOKEN"] = await portal.TokenAsync(Roles.Admin);
        _user.Variables["CLUSTERPORTAL_CLUSTER"] = _name;
    }

    public Task DisposeAsync()
    {
        _user.Dispose();
        return Task.CompletedTask;
    }

    [Fact]
    public async Task A_real_server_goes_by_its_node_or_address_and_a_wrong_name_gets_the_choices()
    {
        await portal.CreateAsync(Samples.Topology(_name));
        await _user.OkAsync("drain", "http", "web2", "--no-wait");
        await portal.UntilAsync(_name, s => s.Topology.VirtualServices[0].RealServers is [{ Drain: false }, { Drain: true }]);
        Assert.Contains("192.0.2.21", await _user.OkAsync("drain", "http", "192.0.2.21", "--dry-run"));
        await _user.FailsAsync(4, "192.0.2.21:80 (web1), 192.0.2.22:80 (web2)", "drain", "http", "web3");
        await _user.FailsAsync(4, "The cluster has: vip.", "move", "web", "lb1");
        await _user.FailsAsync(2, "Did you mean status?", "stauts");
    }

    [Fact]
    public async Task Readiness_is_shown_and_a_short_export_is_the_same_topology()
    {
        await ApplyAsync(_user.Write("cluster.yaml", Cluster));
        Assert.Contains("[single-path]", await _user.OkAsync("get", "readiness"));
        Assert.Empty(JsonNode.Parse(await _user.OkAsync("get", "failovers", "-o", "json"))!.AsArray());
        var exported = await _user.OkAsync("export");
        Assert.Equal(exported, await _user.OkAsync("export", "--short"));
        Assert.DoesNotContain("deadtimeMs", exported);
        Assert.Equal("unchanged 1", await ApplyAsync(_user.Write("short.yaml", exported)));
    }

    [Fact]
    public async Task A_second_import_of_the_same_files_warns()
    {
        var files = Path.Combine(Manual.ManualPage.Root, "build", "demo", "lvs-dr-pair");
        await _user.OkAsync("import", files, "--accept-split-risk");
        var again = await _user.RunAsync(0, ["import", files, "--accept-split-risk", "--name", Samples.Name(), "--dry-run"]);
        Assert.Contains("also has the node lvs-", again.Errors);
    }

    [Fact]
    public async Task A_misspelt_limit_and_a_changed_host_name_are_pointed_out()
    {
        await portal.CreateAsync(Samples.Topology(_name));
        var made = await _user.RunAsync(0, ["create", "token", "t", "--clusters", $"{_name},wbe", "--secret-file", _user.PathOf("t")]);
        Assert.Contains("no cluster \"wbe\"", made.Errors);
        Assert.DoesNotContain(_name, made.Errors);

        await using var agent = await TestAgent.ConnectAsync(portal, _name, "lb1");
        var report = new NodeReport { Node = "lb1", Incarnation = "1", Sequence = 1, At = DateTimeOffset.UtcNow, AgentVersion = "test" };
        await agent.ReportAsync(report with { Preflight = [new(PreflightCheck.Name, "warn", "The host name is other.")] });
        await portal.UntilAsync(_name, s => s.Nodes[0].Report is not null);
        Assert.Contains("lb1: The host name is other.", await _user.OkAsync("status"));
    }

    [Fact]
    public async Task Every_action_of_the_API_is_a_command()
    {
        var actions = portal.Services.GetRequiredService<EndpointDataSource>().Endpoints.OfType<RouteEndpoint>()
            .Select(endpoint => endpoint.RoutePattern.RawText!.Split("{cluster}/actions/")).Where(parts => parts is [_, not ['{', ..]])
            .Select(parts => parts[1]).ToList();
        Assert.Contains(OperationKind.Drill, actions);
        var help = await _user.OkAsync("--help", "--all");
        Assert.All(actions, action => Assert.Contains($"\n  {action} ", help, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Apply_creates_and_changes_and_an_unchanged_or_exported_file_makes_no_revision()
    {
        var file = _user.Write("cluster.yaml", Cluster);
        var plan = await _user.OkAsync("plan", "-f", file);
        Assert.Contains("would create", plan, StringComparison.Ordinal);
        Assert.Null(portal.Live.Find(_name));
        Assert.Equal("created 1", await ApplyAsync(file));
        Assert.Equal("unchanged 1", await ApplyAsync(file));
        var exported = await _user.OkAsync("export");
        Assert.DoesNotContain("hunter2", plan + exported + await _user.OkAsync("status", "-o", "json"), StringComparison.Ordinal);
        Assert.Contains("unchanged", (await _user.RunAsync(0, ["apply", "--trial", "-f", "-"], exported)).Out, StringComparison.Ordinal);

        var edited = _user.Write("edited.yaml", exported.Replace("192.0.2.99", "192.0.2.98", StringComparison.Ordinal));
        Assert.Contains("192.0.2.99 -> 192.0.2.98", await _user.OkAsync("apply", "-f", edited, "-m", "新的 BMC"), StringComparison.Ordinal);
        Assert.Equal("hunter2", portal.Live.Find(_name)!.Head.Topology.FenceDevices[0].Parameters["password"]);
        Assert.Contains("新的 BMC", await _user.OkAsync("get", "revisions"), StringComparison.Ordinal);
        Assert.Contains("192.0.2.98 -> 192.0.2.99", await _user.OkAsync("rollback", "1", "--dry-run"), StringComparison.Ordinal);
        Assert.Contains("changed: revision 3", await _user.OkAsync("rollback", "1", "-m", "the old BMC"), StringComparison.Ordinal);
        Assert.Contains("the old BMC", await _user.OkAsync("get", "revisions"), StringComparison.Ordinal);
        Assert.Equal("changed 4",
            await ApplyAsync(_user.Write("secret.yaml", Cluster.Replace("hunter2", "other", StringComparison.Ordinal))));
    }

    [Theory]
    [InlineData("- name: n3\n", "- name: n3\n    priorty: 3\n", "cluster.yaml:9:5: error: /nodes/2/priorty: ")]
    [InlineData("192.0.2.100", "192.0.2.300", "cluster.yaml:15:32: error: /groups/0/resources/0/address: ")]
    [InlineData("hunter2", "\"***\"", "cluster.yaml:11:83: error: /fenceDevices/0/parameters/password: ")]
    [InlineData("groups:", "groups: a: b", "cluster.yaml: error: Line 12, ")]
    [InlineData("\nname: ", "\ndescription: ", "cluster.yaml:2:1: error: ")]
    [InlineData("\nname: ", "\nname: other-", "is chosen")]
    public async Task A_mistake_is_reported_at_its_line(string right, string wrong, string message)
    {
        await _user.FailsAsync(4, message, "apply", "-f",
            _user.Write("cluster.yaml", Cluster.Replace(right, wrong, StringComparison.Ordinal)));
        Assert.Null(portal.Live.Find(_name));
    }

    [Fact]
    public async Task Each_kind_of_failure_has_its_exit_code()
    {
        await _user.FailsAsync(6, $"There is no cluster \"{_name}\"", "status");
        await portal.CreateAsync(Samples.Topology(_name));
        await _user.FailsAsync(2, "Unrecognized option '--wach'", "status", "--wach");
        await _user.FailsAsync(2, "is not a name", "delete", "agent", "..");
        await _user.FailsAsync(4, "Cannot read", "plan", "-f", _user.PathOf("missing.yaml"));
        await _user.FailsAsync(4, "It has: lb1, lb2", "standby", "lb9");
        await _user.FailsAsync(7, "No fence device", "fence", "lb1");
        Assert.Contains("failed", (await _user.RunAsync(1, ["standby", "lb1"])).Out, StringComparison.Ordinal);
        Assert.Contains("not-enrolled", (await _user.RunAsync(9, ["status", "--check"])).Out, StringComparison.Ordinal);
        Assert.StartsWith("CLUSTER UNKNOWN: Waiting", (await _user.RunAsync(3, ["status", "--nagios"])).Out, StringComparison.Ordinal);
        await _user.OkAsync("delete", "cluster", _name);
        Assert.Null(portal.Live.Find(_name));
        var mistyped = await _user.RunAsync(3, ["status", "--nagios", "--bogus"]);
        Assert.StartsWith("CLUSTER UNKNOWN: Unrecognized", mistyped.Out, StringComparison.Ordinal);
        var missing = await _user.RunAsync(3, ["status", "--nagios"]);
        Assert.StartsWith("CLUSTER UNKNOWN: There is no cluster", missing.Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Control_characters_are_escaped_and_JSON_and_YAML_lose_nothing()
    {
        await portal.CreateAsync(Samples.Topology(_name));
        await using (var agent = await TestAgent.ConnectAsync(portal, _name, "lb1"))
        {
            await agent.HelloAsync();
            await agent.EventsAsync(TestAgent.Event(1, EventKind.GroupFailed, order: 1, ("reason", Hostile), ("on", "no"), ("n", "1e3")));
        }

        string[] events = ["events", "--kind", EventKind.GroupFailed];
        Assert.Contains(@"a\u001b[2J\u009b31m\u000d\u000a\u202e", await _user.OkAsync(events), StringComparison.Ordinal);
        var json = await _user.JsonAsync(events);
        Assert.Equal(Hostile, (string?)json[0]!["data"]!["reason"]);
        Assert.True(JsonNode.DeepEquals(json, JsonNode.Parse(Yaml.ToJson(await _user.OkAsync([.. events, "-o", "yaml"])))));

        var described = _user.Write("c.json", CanonicalJson.WriteIndented(Samples.Topology(_name) with { Description = Hostile }));
        await _user.OkAsync("apply", "-f", described);
        Assert.Equal("unchanged 2", await ApplyAsync(_user.Write("c.yaml", await _user.OkAsync("export"))));
        await _user.OkAsync("edit", "--set", "/description=left\u202eright");
        Assert.Equal("unchanged 3", await ApplyAsync(_user.Write("c.yaml", await _user.OkAsync("export"))));
    }

    [Fact]
    public async Task An_import_may_be_larger_than_a_topology()
    {
        var padding = string.Concat(Enumerable.Repeat(new string('#', 1023) + "\n", 7 * 1024));
        await _user.OkAsync("import", _user.Write("ha.cf", "bcast eth0\nnode lb1\n" + padding),
            _user.Write("haresources", "lb1 192.0.2.9\n" + padding));
        Assert.Single(portal.Live.Find(_name)!.Head.Topology.Groups);
    }

    [Fact]
    public async Task An_imported_cluster_can_be_exported_again()
    {
        var files = Path.Combine(AppContext.BaseDirectory, "lvs-dr-pair");
        await _user.FailsAsync(4, "ha.cf:1:1: error: ", "import", _user.Write("ha.cf", "nonsense 1\n"));
        Assert.Contains("owner lvs-master, standby lvs-", await _user.OkAsync("import", files, "--accept-split-risk", "--dry-run"),
            StringComparison.Ordinal);
        Assert.Contains("\"applied\"", await _user.OkAsync("import", files, "--accept-split-risk", "--dry-run", "-o", "json"),
            StringComparison.Ordinal);
        Assert.Null(portal.Live.Find(_name));
        await _user.OkAsync("import", files, "--accept-split-risk");
        await _user.OkAsync("export", "--format", "heartbeat", "--directory", _user.PathOf("out"));
        Assert.Contains("lvs-master", await File.ReadAllTextAsync(_user.PathOf("out/haresources")), StringComparison.Ordinal);
        await _user.FailsAsync(7, "exists", "export", "--format", "heartbeat", "--directory", _user.PathOf("out"));
    }

    [Fact]
    public async Task A_new_secret_goes_to_a_private_file()
    {
        await portal.CreateAsync(Samples.Topology(_name));
        var file = _user.PathOf("lb1.sh");
        await _user.FailsAsync(4, "lb9", "create", "node-command", "lb9", "--secret-file", file);
        await _user.OkAsync("create", "node-command", "lb1", "--secret-file", file);
        await _user.FailsAsync(1, "Choose a new file", "create", "enrollment-token", "lb1", "--secret-file", file);
        Assert.Contains("--node lb1 --token-file - \"$@\"", await File.ReadAllTextAsync(file), StringComparison.Ordinal);
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(file));
    }

    [Fact]
    public async Task Without_a_node_one_command_serves_all_until_it_is_revoked()
    {
        await portal.CreateAsync(Samples.Topology(_name));
        var file = _user.PathOf("nodes.sh");
        var token = await _user.JsonAsync("create", "node-command", "--secret-file", file);
        Assert.Equal(4, (int)token["machines"]!);
        Assert.DoesNotContain("--node", await File.ReadAllTextAsync(file), StringComparison.Ordinal);
        Assert.Contains($"{token["id"]}", await _user.OkAsync("get", "enrollment-tokens"), StringComparison.Ordinal);

        Assert.Equal("Revoked.\n", await _user.OkAsync("delete", "enrollment-token", $"{token["id"]}"));

        var listed = (await _user.JsonAsync("get", "enrollment-tokens")).AsArray().Single(one => $"{one!["id"]}" == $"{token["id"]}");
        Assert.NotNull(listed!["revokedAt"]);
    }

    private async Task<string> ApplyAsync(string file)
    {
        var result = await _user.JsonAsync("apply", "-f", file);
        Assert.Equal(portal.Live.Find(_name)!.Head.Revision.Number, (long)result["revision"]!);
        return $"{result["result"]} {result["revision"]}";
    }
}
