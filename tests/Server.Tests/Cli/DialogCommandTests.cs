using System.Text.Json.Nodes;
using ClusterPortal.Client.Model.Actions;
using ClusterPortal.Client.Model.Editing;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Cli;

/// <summary>The commands that the dashboard's dialogs show, run by a real shell and the real CLI.</summary>
[Collection(PortalCollection.Name)]
[Trait("Suite", "extended")]
public sealed class DialogCommandTests(PortalFixture portal) : IAsyncLifetime
{
    private const string Awkward = "-it's \"$HOME\" `echo x` a=b; * \\ 中";

    private readonly CliUser _user = new();
    private readonly string _name = Samples.Name();

    private ClusterTopology Stored => portal.Live.Find(_name)!.Head.Topology;

    public async Task InitializeAsync()
    {
        _user.Variables["CLUSTERPORTAL_URL"] = portal.Address.ToString();
        _user.Variables["CLUSTERPORTAL_TOKEN"] = await portal.TokenAsync(Roles.Admin);
        await portal.CreateAsync(WithPassword(Samples.Topology(_name), "stored-secret"));
    }

    public Task DisposeAsync()
    {
        _user.Dispose();
        return Task.CompletedTask;
    }

    [Fact]
    public async Task The_command_of_a_change_stores_what_the_dialog_would()
    {
        Func<ClusterTopology, string?>[] changes =
        [
            t => TopologyPart.Group("vip").With(t, "disabled", true),
            t => TopologyPart.Group("vip").With(t, "disabled", false),
            t => Edited(t with { Description = Awkward }, document =>
            {
                TopologyPart.Server("http", "192.0.2.21:80").In(document)["name"] = "blue";
                var table = TopologyPart.Resource("vip", "table").In(document);
                var second = new JsonObject { ["kind"] = "ip", ["name"] = "second", ["address"] = "192.0.2.101" };
                table.Parent!.AsArray().Insert(table.GetElementIndex(), second);
            }),
            t => Edited(t with { Description = null }, TopologyPart.Server("http", "192.0.2.22:80").RemoveFrom),
        ];
        foreach (var change in changes)
        {
            var (seen, expected) = (Secrets.Hide(Stored), change(Stored));
            await RunAsync(0, CliCommand.WithReason(CliCommand.Change(seen, change(seen)!, staged: false)!, Awkward));
            Assert.Equal(expected, CanonicalJson.WriteIndented(Stored));
        }

        Assert.Equal(Awkward, (string?)(await _user.JsonAsync("get", "revisions", "-c", _name))[0]!["why"]);
    }

    [Fact]
    public void A_typed_secret_is_masked() => Assert.Equal(
        $"clusterportal edit --set '/virtualServices/http/check/password=\"***\"' --trial -c {_name}",
        CliCommand.Change(Secrets.Hide(Stored), CanonicalJson.Write(WithPassword(Stored, "typed-secret")), staged: true));

    /// <summary>Without a login, a command that parses exits with 5, and any other with 2.</summary>
    [Fact]
    public async Task The_command_of_every_other_dialog_parses()
    {
        _user.Variables.Remove("CLUSTERPORTAL_URL");
        _user.Variables.Remove("CLUSTERPORTAL_TOKEN");
        OperationRequest[] requests =
        [
            new(OperationKind.Standby, Node: "n"), new(OperationKind.Online, Node: "n"), new(OperationKind.Maintenance, Node: "n"),
            new(OperationKind.EndMaintenance, Node: "n"), new(OperationKind.Move, Group: "g", Target: "n"),
            new(OperationKind.Move, Group: "g"), new(OperationKind.Restart, Group: "g"), new(OperationKind.Cleanup, "n", "g"),
            new(OperationKind.Drain, Service: "s", RealServer: "[2001:db8::1]:80"), new(OperationKind.SelfTest, Service: "s"),
            new(OperationKind.Undrain, Service: "s", RealServer: "192.0.2.1:80"), new(OperationKind.Fence, Target: "n"),
            new(OperationKind.RunCheck, Node: "n", Service: "s", RealServer: "192.0.2.1:80"), new(OperationKind.ConfirmFenced, Target: "n"),
            new(OperationKind.OutOfService, Node: "n"), new(OperationKind.InService, Node: "n"),
            new(OperationKind.RotateKeys), new(OperationKind.CheckTakeOver), new(OperationKind.TakeOver), new(OperationKind.HandBack),
        ];
        string[] commands =
        [
            .. requests.Select(request => CliCommand.Action("c", request)), CliCommand.Rollback("c", 3, staged: true, Awkward),
            CliCommand.Drill("c", "firewall"), CliCommand.Drill("c", new DrillStep("cuts", [new("a", "b"), new("a", "c", false)], 30)),
            CliCommand.Delete("c"), CliCommand.DeleteUser("ops"),
            CliCommand.UpdateUser("ops", new(Roles.Viewer, ["a", "b"]), changesPassword: true),
        ];
        foreach (var command in commands)
            await RunAsync(5, command);
    }

    [Fact]
    public async Task A_recipient_is_removed_without_naming_its_secret()
    {
        await RunAsync(0, $"""clusterportal edit -c {_name} --set '/alerts/webhooks=["http://127.0.0.1:9/a","http://127.0.0.2:9/b"]'""");
        await RunAsync(0, CliCommand.RemoveRecipient(Secrets.Hide(Stored), 0));
        Assert.Equal(["http://127.0.0.2:9/b"], Stored.Alerts.Webhooks);
    }

    [Theory]
    [InlineData(2, "Name a change", "edit")]
    [InlineData(2, "PATH=VALUE", "edit --set /description")]
    [InlineData(2, "not valid JSON", "edit --add /nodes={")]
    [InlineData(4, "The list has: vip.", "stop vop")]
    [InlineData(4, "error: /nodes/lb1/prioritty: ", "edit --set /nodes/lb1/prioritty=1")]
    [InlineData(0, "/groups/vip/disabled", "stop vip --dry-run")]
    public async Task A_mistake_or_a_dry_run_is_explained_and_changes_nothing(int code, string text, string arguments)
    {
        var outcome = await _user.RunAsync(code, [.. arguments.Split(' '), "-c", _name]);
        Assert.Contains(text, outcome.Out + outcome.Errors, StringComparison.Ordinal);
        Assert.Equal(1, portal.Live.Find(_name)!.Head.Revision.Number);
    }

    private static string Edited(ClusterTopology topology, Action<JsonObject> edit)
    {
        var document = DocumentEditor.Of(topology);
        edit(document);
        return DocumentEditor.Text(document);
    }

    private static ClusterTopology WithPassword(ClusterTopology topology, string password) => topology with
    {
        VirtualServices = [.. topology.VirtualServices.Select(s => s with { Check = SigningIn(s.Check, password) })],
    };

    private static HealthCheck SigningIn(HealthCheck check, string password) =>
        check with { Type = CheckType.Negotiate, Service = "http", Login = "li", Password = password };

    private async Task RunAsync(int code, string line)
    {
        var script = $"program=(\"$@\"); clusterportal() {{ \"${{program[@]}}\" \"$@\"; }}; {line}";
        using var shell = new RunningCommand(["bash", "-c", script, "bash", .. CliUser.Program], _user.Variables);
        var outcome = await shell.EndAsync();
        Assert.True(outcome.Code == code, $"{line}: {outcome}");
    }
}
