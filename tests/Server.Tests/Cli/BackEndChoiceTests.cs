using ClusterPortal.Server.Tests.Real;
using Xunit.Abstractions;

namespace ClusterPortal.Server.Tests.Cli;

/// <summary>Whom <c>clusterportal</c> asks on a machine with the agent, the portal or both. Each call has mounts of its own.</summary>
[Trait("Suite", "extended")]
public sealed class BackEndChoiceTests(ITestOutputHelper output) : IDisposable
{
    /// <summary>Only a node tells of its connection to the portal.</summary>
    private const string FromNode = "^verdict .*\nportal ", FromPortal = "^verdict .*\ncluster ";

    private readonly CliUser _user = new();

    public void Dispose() => _user.Dispose();

    [RootFact]
    public Task A_login_wins_over_the_local_portal_and_that_over_the_node() => RealCluster.TellAsync(output, async cluster =>
    {
        var agent = string.Join(' ', AgentProgram.Command);
        var script = _user.Write("clusterportal-agent", $"#!/bin/bash\nexec -a clusterportal {agent} \"$@\"\n");
        File.SetUnixFileMode(script, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        var node = $"PATH={_user.PathOf("")}:$PATH; ln -s {cluster.StateOf(1)} /var/lib/clusterportal-agent";
        var portal = $"mkdir /run/clusterportal-server; cd /run/clusterportal-server; ln -s {cluster.TokenFile} token; "
            + $"ln -s {cluster.Address.Text["unix:".Length..]} socket";

        Assert.Matches(FromNode, await RunAsync(node, "status"));
        Assert.Contains("--vip", await RunAsync(node, "init --help"), StringComparison.Ordinal);
        Assert.Contains("On its machine, root needs no login", await RunAsync(node, "alerts", 5), StringComparison.Ordinal);
        Assert.Matches(FromPortal, await RunAsync(portal, "status"));
        Assert.DoesNotContain("//localhost/", await RunAsync(portal, "create node-command --secret-file -"), StringComparison.Ordinal);
        Assert.Matches(FromPortal, await RunAsync($"{node}; {portal}", "status"));
        Assert.Contains("maintenance a: done", await RunAsync($"{node}; {portal}", "maintenance"), StringComparison.Ordinal);

        await _user.OkAsync("login", cluster.Address.Text, "--token-file", cluster.TokenFile);
        Assert.Matches(FromPortal, await RunAsync(node, "status"));
        Assert.Matches(FromNode, await RunAsync(node, "status --state-dir /var/lib/clusterportal-agent"));
        _user.Variables["CLUSTERPORTAL_URL"] = "unix:" + _user.PathOf("no-portal");
        Assert.Contains("not logged in to the portal in", await RunAsync(portal, "status", 5), StringComparison.Ordinal);
    });

    private async Task<string> RunAsync(string machine, string line, int exitCode = 0)
    {
        var script = $"mount -t tmpfs none /run; mount -t tmpfs none /var/lib; {machine}; {string.Join(' ', CliUser.Program)} {line}";
        using var command = new RunningCommand(["unshare", "--mount", "sh", "-ec", script], _user.Variables);
        var outcome = await command.EndAsync();
        Assert.True(outcome.Code == exitCode, $"{line}: {outcome.Code} {outcome.Errors}");
        return outcome.Out + outcome.Errors;
    }
}
