using System.Text.Json;
using ClusterPortal.Server.Tests.Manual;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Tests.Cli;

/// <summary>The collection's module, run by Ansible against a real portal.</summary>
[Collection(PortalCollection.Name)]
public sealed class AnsibleModuleTests(PortalFixture portal) : IDisposable
{
    private const string Playbook = "/usr/bin/ansible-playbook";

    private readonly CliUser _user = new();
    private readonly string _name = Samples.Name();

    [FoundFact(Playbook)]
    [Trait("Suite", "soak")]
    public async Task The_module_plans_applies_once_and_logs_no_secret()
    {
        await InstallAsync();
        Assert.Contains("changed=1", await PlayAsync(0, Topology(), "--check"), StringComparison.Ordinal);
        await _user.RunAsync(6, ["get", "revisions"]);
        Assert.Contains("changed=1", await PlayAsync(0, Topology()), StringComparison.Ordinal);
        Assert.Contains("changed=0", await PlayAsync(0, Topology()), StringComparison.Ordinal);
        Assert.Matches(@"\napply would change (.*\n){1,5}.*priority.*177", await PlayAsync(0, Topology("177"), "--check", "--diff"));
        Assert.Contains("changed=1", await PlayAsync(0, Topology(password: "hunter3"), "--diff"), StringComparison.Ordinal);
        Assert.Equal(2, (await _user.JsonAsync("get", "revisions")).AsArray().Count);

        Assert.Matches(@"""msg"": .*:4:\d+", await PlayAsync(2, Topology("high")));
        await _user.OkAsync("edit", "--set", "/nodes/n2/maintenance=true");
        Assert.Contains("changed=0", await PlayAsync(0, Topology(password: "hunter3")), StringComparison.Ordinal);
        await _user.OkAsync("edit", "--set", "/nodes/n2/priority=7");
        Assert.Contains("would undo", await PlayAsync(2, Topology()), StringComparison.Ordinal);
    }

    public void Dispose() => _user.Dispose();

    private string Topology(string priority = "110", string password = "hunter2") => $$"""
        name: {{_name}}
        paths: [{ name: lan, kind: unicast }]
        nodes:
          - { name: n1, priority: {{priority}}, addresses: [{ path: lan, address: 192.0.2.11 }] }
          - { name: n2, addresses: [{ path: lan, address: 192.0.2.12 }] }
          - { name: n3, addresses: [{ path: lan, address: 192.0.2.13 }] }
        fenceDevices:
          - { name: bmc, agent: fence_ipmilan, nodes: [n1], parameters: { ip: 192.0.2.99, password: {{password}} } }
        """;

    private async Task InstallAsync()
    {
        var cli = _user.Write("cli", $"#!/bin/sh\nexec '{string.Join("' '", CliUser.Program)}' \"$@\"\n");
        Tool.Run("install", "-D", cli, _user.PathOf("bin/clusterportal"));
        var collections = Directory.CreateDirectory(_user.PathOf(".ansible/collections/ansible_collections/clusterportal"));
        Directory.CreateSymbolicLink(Path.Combine(collections.FullName, "ha"), Path.Combine(ManualPage.Root, "build/ansible"));
        _user.Variables["HOME"] = _user.PathOf("");
        _user.Variables["LC_ALL"] = "C.UTF-8";
        _user.Variables["PATH"] = $"{_user.PathOf("bin")}:/usr/bin:/bin";
        _user.Variables["CLUSTERPORTAL_URL"] = portal.Address.ToString();
        _user.Variables["CLUSTERPORTAL_TOKEN"] = await portal.TokenAsync(Roles.Admin);
        _user.Variables["CLUSTERPORTAL_CLUSTER"] = _name;
    }

    private async Task<string> PlayAsync(int exitCode, string topology, params string[] options)
    {
        var play = _user.Write("play.yml", $"""
            - hosts: localhost
              gather_facts: false
              tasks:
                - clusterportal.ha.topology:
                    content: {JsonSerializer.Serialize(topology)}
            """);
        using var command = new RunningCommand([Playbook, "-vvv", play, .. options], _user.Variables);
        var outcome = await command.EndAsync();
        Assert.True(outcome.Code == exitCode, outcome.ToString());
        Assert.DoesNotMatch("hunter|cp_[0-9a-f]{32}_", outcome.Out + outcome.Errors);
        return outcome.Out;
    }
}
