using System.Text.Json.Nodes;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Cli;

[Collection(PortalCollection.Name)]
[Trait("Suite", "extended")]
public sealed class GitWorkflowTests(PortalFixture portal) : IDisposable
{
    private const string Password = "hunter2 \"#: 密";

    private readonly CliUser _user = new();
    private readonly string _name = Samples.Name();

    private string Cluster => $$"""
        name: {{_name}}
        paths: [{ name: lan, kind: unicast }]
        nodes: [{ name: n1, addresses: [{ path: lan, address: 192.0.2.11 }] }]
        fenceDevices:
          - name: bmc
            agent: fence_ipmilan
            nodes: [n1]
            parameters:
              password: { fromEnv: BMC }
              username: "${BMC}"
          - { name: other, agent: fence_dummy, nodes: [n1], parameters: { fromEnv: BMC } }
        alerts: { webhooks: [{ fromFile: hook }] }
        """;

    public void Dispose() => _user.Dispose();

    [Fact]
    public async Task Validate_needs_no_portal_and_no_secret_and_reports_every_file()
    {
        var good = _user.Write("good.yaml", Cluster);
        Assert.Equal($"{good} is valid.\n", await _user.OkAsync("validate", "-f", good));
        var outcome = await _user.RunAsync(4,
        [
            "validate", "-o", "json", "-f", Changed("rule.yaml", "2.11", "2.311"), Changed("shown.yaml", "password", "ip"),
            Changed("shape.yaml", "agent:", "agnet:"), _user.Write("syntax.json", "{"), _user.PathOf("missing.yaml"), good,
        ]);
        Assert.Equal([false, false, false, false, false, true], JsonNode.Parse(outcome.Out)!.AsArray().Select(f => (bool)f!["valid"]!));
        Assert.Matches("(?s)rule.yaml:3:46: error.*shown.yaml:9:7: error.*shape.yaml:6:5: error.*not JSON.*no such file", outcome.Errors);
    }

    [Fact]
    public async Task Validate_needs_little_memory_for_many_values_below_a_long_key()
    {
        _user.Variables["DOTNET_GCHeapHardLimit"] = "10000000"; // hexadecimal: 256 MiB
        var file = _user.Write("long.yaml", $"name: x\n? {new string('k', 100_000)}\n: [{string.Join(',', new int[20_000])}]\n");
        Assert.Matches("long.yaml:.* error", (await _user.RunAsync(4, ["validate", "-f", file])).Errors);
    }

    [Fact]
    public async Task Secrets_reach_the_portal_unprinted_and_only_a_new_value_is_a_change()
    {
        await LogInAsync();
        var file = _user.Write("c.yaml", Cluster);
        await _user.FailsAsync(4, "c.yaml:9:7: error: /fenceDevices/0/parameters/password: The environment variable", "apply", "-f", file);
        _user.Variables["BMC"] = Password;
        _user.Write("hook", "\n");
        await _user.FailsAsync(4, "hook is empty", "apply", "-f", file);
        var hook = $"{portal.Address}hunter2";
        _user.Write("hook", hook + "\r\n");

        await RunAsync(10, "plan", "--check", "-f", file);
        await RunAsync(0, "apply", "-f", file);
        var stored = portal.Live.Find(_name)!.Head.Topology;
        Assert.Equal([hook], stored.Alerts.Webhooks);
        Assert.Equal([Password, "${BMC}", "BMC"], stored.FenceDevices.SelectMany(device => device.Parameters.Values));
        await RunAsync(0, "plan", "--check", "-f", _user.Write("c.json", Yaml.ToJson(Cluster)));
        await RunAsync(4, "plan", "--check", "-f", Changed("shown.yaml", "password", "ip"));

        _user.Write("hook", hook + "new");
        await RunAsync(10, "plan", "--check", "-f", file);
        _user.Write("hook", hook);
        _user.Variables["BMC"] += "new";
        await RunAsync(10, "plan", "--check", "-f", file, "-o", "json");
        await RunAsync(0, "plan", "-f", file);
    }

    [Fact]
    public async Task The_CLI_and_the_portal_give_the_same_schema()
    {
        using var client = new HttpClient { BaseAddress = portal.Address };
        client.DefaultRequestHeaders.Authorization = new("Bearer", await portal.TokenAsync(Roles.Viewer));
        Assert.Equal(TopologyFileSchema.Text, await client.GetStringAsync(new Uri("api/v1/schema/topology-file.json", UriKind.Relative)));
        Assert.Equal(TopologyFileSchema.Text, await _user.OkAsync("schema"));
    }

    private string Changed(string name, string right, string wrong) =>
        _user.Write(name, Cluster.Replace(right, wrong, StringComparison.Ordinal));

    private async Task LogInAsync()
    {
        _user.Variables["CLUSTERPORTAL_URL"] = portal.Address.ToString();
        _user.Variables["CLUSTERPORTAL_TOKEN"] = await portal.TokenAsync(Roles.Admin);
    }

    private async Task RunAsync(int code, params string[] arguments)
    {
        var outcome = await _user.RunAsync(code, arguments);
        Assert.DoesNotContain("hunter2", outcome.Out + outcome.Errors, StringComparison.Ordinal);
    }
}
