using System.Text.RegularExpressions;
using ClusterPortal.Shared.Alerting;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Cli;

/// <summary>A bare <c>edit</c>, and the plan of a large change, with the real CLI and portal. The editor is a script.</summary>
[Collection(PortalCollection.Name)]
[Trait("Suite", "extended")]
public sealed class EditorTests(PortalFixture portal) : IAsyncLifetime
{
    private const string Webhook = "http://127.0.0.1:9/stored-secret";
    private const string Raise = "sed -i 's/priority: 200/priority: 201/' \"$1\"";

    private readonly CliUser _user = new();
    private readonly string _name = Samples.Name();

    private ClusterTopology Stored => portal.Live.Find(_name)!.Head.Topology;

    private static string Cli => string.Join(' ', CliUser.Program);

    public async Task InitializeAsync()
    {
        _user.Variables["CLUSTERPORTAL_URL"] = portal.Address.ToString();
        _user.Variables["CLUSTERPORTAL_TOKEN"] = await portal.TokenAsync(Roles.Admin);
        _user.Variables["CLUSTERPORTAL_CLUSTER"] = _name;
        _user.Variables["TMPDIR"] = Directory.CreateDirectory(_user.PathOf("tmp")).FullName;
        await portal.CreateAsync(Samples.Topology(_name) with { Alerts = new() { Webhooks = [Webhook] } });
    }

    public Task DisposeAsync()
    {
        _user.Dispose();
        return Task.CompletedTask;
    }

    [Fact]
    public async Task A_terminal_is_asked_and_the_private_file_has_no_secret()
    {
        UseEditor($"if grep stored-secret \"$1\"; then exit 1; fi\n"
            + $"test \"$(stat -c %a \"$1\" \"${{1%/*}}\" | xargs)\" = '600 700'; {Raise}");
        Assert.Equal(1, await _user.AnswerAsync("n", "edit"));
        Assert.Equal(200, Stored.Nodes[0].Priority);
        Assert.Single(KeptFiles());

        Assert.Equal(0, await _user.AnswerAsync("y", "edit"));
        Assert.Equal(201, Stored.Nodes[0].Priority);
        Assert.Equal([Webhook], Stored.Alerts.Webhooks);
        Assert.Single(KeptFiles());
    }

    [Fact]
    public async Task A_mistake_is_named_with_its_line_and_the_kept_text_can_be_applied()
    {
        UseEditor($"{Raise}; echo 'descripton: typed' >> \"$1\"");
        var refused = await _user.RunAsync(4, ["edit", "--yes"]);
        Assert.Matches(@"topology.yaml:\d+:1: error: .*Did you mean description", refused.Errors);

        var kept = Regex.Match(refused.Errors, @"apply -f (?<path>\S+)", RegexOptions.None, Wait.Patience).Groups["path"].Value;
        var typed = await File.ReadAllTextAsync(kept);
        await File.WriteAllTextAsync(kept, typed.Replace("descripton", "description", StringComparison.Ordinal));
        await _user.OkAsync("apply", "-f", kept, "--allow", "none");
        Assert.Equal(("typed", 201), (Stored.Description, Stored.Nodes[0].Priority));
    }

    [Fact]
    public async Task A_change_that_is_made_meanwhile_is_never_overwritten()
    {
        UseEditor($"{Raise}; {Cli} add vip 192.0.2.101/24");
        await _user.OkAsync("edit", "--yes");
        Assert.Equal((201, 3), (Stored.Nodes[0].Priority, Stored.Groups[0].Resources.Count));
        Assert.Empty(KeptFiles());

        UseEditor($"sed -i 's/priority: 201/priority: 202/' \"$1\"; {Cli} edit --set /nodes/lb1/priority=300");
        await _user.RunAsync(7, ["edit", "--yes"]);
        Assert.Equal(300, Stored.Nodes[0].Priority);
        Assert.Single(KeptFiles());
    }

    [Fact]
    public async Task A_plan_of_hundreds_of_changes_is_short_and_shows_the_one_removal()
    {
        var additions = Enumerable.Range(1, 250).Select(host => $"--add=/virtualServices/http/realServers={{address: 198.51.100.{host}}}");
        var plan = await _user.OkAsync(["edit", "--dry-run", "--remove", "/virtualServices/http/realServers/192.0.2.22", .. additions]);
        Assert.InRange(plan.Split('\n').Length, 5, 40);
        Assert.Contains("and 248 more: added /virtualServices/*/realServers/*", plan, StringComparison.Ordinal);
        Assert.Contains("\n- /virtualServices/http/realServers/", plan, StringComparison.Ordinal);
    }

    private void UseEditor(string script) => _user.Variables["VISUAL"] = $"sh -e {_user.Write("editor", script)}";

    private string[] KeptFiles() => Directory.GetFiles(_user.PathOf("tmp"), "topology.yaml", SearchOption.AllDirectories);
}
