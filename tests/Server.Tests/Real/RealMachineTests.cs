using System.Text.Json.Nodes;
using ClusterPortal.Server.Tests.Cli;
using ClusterPortal.Server.Tests.Manual;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Xunit.Abstractions;

namespace ClusterPortal.Server.Tests.Real;

/// <summary>Patching through a portal and real agents. The real server app has no agent, and c is a node and a real server.</summary>
[Trait("Suite", "extended")]
public sealed class RealMachineTests(ITestOutputHelper output) : IDisposable
{
    private const string Playbook = "/usr/bin/ansible-playbook";
    private const string App = "10.88.0.4";

    private readonly CliUser _user = new();

    [RootFact]
    public Task A_real_server_without_an_agent_leaves_and_returns() => WithFarmAsync(async cluster =>
    {
        await _user.FailsAsync(4, "has no node or real server \"ap\"", "out-of-service", "ap");
        Assert.Contains("app can be switched off.", await _user.OkAsync("out-of-service", App), StringComparison.Ordinal);
        Assert.Equal("http/app api/app", await DrainedAsync());
        await _user.FailsAsync(7, "no real server is left", "out-of-service", "c");

        cluster.Agents.Run(4, "echo 1 >/proc/sys/net/ipv4/icmp_echo_ignore_all");
        var status = await cluster.UntilAsync(now => now.Problems!.Any(IsOfBothPorts), "both checks of app fail");
        Assert.Equal(ProblemSeverity.Info, Assert.Single(status.Problems!, problem => problem.Code == ProblemCode.ServerDown).Severity);
        using var returning = _user.Start("in-service", "app");
        await returning.PrintedAsync("stays drained while its check fails");
        Assert.Equal("http/app api/app", await DrainedAsync());

        cluster.Agents.Run(4, "echo 0 >/proc/sys/net/ipv4/icmp_echo_ignore_all");
        var returned = await returning.EndAsync();
        Assert.True(returned.Code == 0, returned.ToString());
        Assert.Contains("app gets connections of http, api again.", returned.Out, StringComparison.Ordinal);
        Assert.All(await ServersAsync(), server => Assert.True((bool)server["serving"]!));
    });

    /// <summary>Ansible does not reboot its own host, so the play has the role's tasks before and after that.</summary>
    [FoundFact(Playbook)]
    [Trait("Suite", "soak")]
    public Task The_Ansible_role_takes_out_and_returns_either_kind_of_machine() => WithFarmAsync(async _ =>
    {
        InstallCollection();
        foreach (var (name, address) in new[] { ("app", App), ("c", "10.88.0.3") })
        {
            var played = await PlayAsync(name, address);
            Assert.Contains($"drained: http/{address}:80 api/{address}:81.", played, StringComparison.Ordinal);
            Assert.Equal("", await DrainedAsync());
        }

        var kinds = (await _user.JsonAsync("get", "operations")).AsArray().Select(operation => $"{operation!["kind"]}");
        var ofRole = kinds.Where(kind => kind is not ("move" or "release"));
        Assert.Equal(["in-service", "out-of-service"], ofRole.Distinct(StringComparer.Ordinal));

        await _user.OkAsync("drain", "api", "app");
        await PlayAsync("app", App);
        Assert.Equal("api/app", await DrainedAsync());
        await _user.OkAsync("undrain", "api", "app");
    });

    public void Dispose() => _user.Dispose();

    private static bool IsOfBothPorts(ClusterProblem problem) => problem.Message.Contains("ports 80, 81", StringComparison.Ordinal);

    private async Task WithFarmAsync(Func<RealCluster, Task> story)
    {
        await using var cluster = new RealCluster();
        RealServer[] servers = [new() { Name = "app", Address = App }, new() { Name = "c", Address = "10.88.0.3" }];
        // With direct routing c would answer for the VIP, which the cluster's observer takes for a split-brain.
        var behindNat = servers.Select(server => server with { Forwarding = ForwardingMethod.Masq });
        var http = cluster.Topology.VirtualServices[0] with { RealServers = [.. behindNat] };
        cluster.Topology = cluster.Topology with { VirtualServices = [http, http with { Name = "api", Port = 81 }] };
        try
        {
            await cluster.StartAsync();
            _user.Variables["CLUSTERPORTAL_URL"] = cluster.Address.Text;
            _user.Variables["CLUSTERPORTAL_TOKEN_FILE"] = cluster.TokenFile;
            await story(cluster);
        }
        catch
        {
            output.WriteLine(cluster.Logs());
            throw;
        }
    }

    private async Task<IEnumerable<JsonNode>> ServersAsync() => (await _user.JsonAsync("get", "real-servers")).AsArray().OfType<JsonNode>();

    private async Task<string> DrainedAsync() => string.Join(' ', (await ServersAsync()).Where(server => (bool)server["drained"]!)
        .Select(server => $"{server["service"]}/{($"{server["address"]}" == App ? "app" : "c")}"));

    private void InstallCollection()
    {
        var cli = _user.Write("cli", $"#!/bin/sh\nexec '{string.Join("' '", CliUser.Program)}' \"$@\"\n");
        Tool.Run("install", "-D", cli, _user.PathOf("bin/clusterportal"));
        var collections = Directory.CreateDirectory(_user.PathOf(".ansible/collections/ansible_collections/clusterportal"));
        Directory.CreateSymbolicLink(Path.Combine(collections.FullName, "ha"), Path.Combine(ManualPage.Root, "build/ansible"));
        _user.Variables["HOME"] = _user.PathOf("");
        _user.Variables["LC_ALL"] = "C.UTF-8";
        _user.Variables["PATH"] = $"{_user.PathOf("bin")}:/usr/bin:/bin";
    }

    private async Task<string> PlayAsync(string name, string address)
    {
        var play = _user.Write("play.yml", $$$"""
            - hosts: localhost
              gather_subset: [min]
              vars:
                clusterportal_cli_host: localhost
                clusterportal_node_name: {{{name}}}
                clusterportal_addresses: [{{{address}}}]
              tasks:
                - import_role: { name: clusterportal.ha.patch, tasks_from: survey }
                - import_role: { name: clusterportal.ha.patch, tasks_from: leave }
                - command: clusterportal get real-servers --output json
                  register: servers
                - debug:
                    msg: "drained:{% for s in servers.stdout | from_json if s.drained %} {{ s.service }}/{{ s.server }}{% endfor %}."
                - import_role: { name: clusterportal.ha.patch, tasks_from: return }
            """);
        using var command = new RunningCommand([Playbook, play], _user.Variables);
        var outcome = await command.EndAsync();
        Assert.True(outcome.Code == 0, outcome.ToString());
        return outcome.Out;
    }
}
