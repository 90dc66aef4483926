using System.Text.Json.Nodes;

namespace ClusterPortal.Agent.Host.Tests.Standalone;

/// <summary>The options that began with the portal have their effect on a node too.</summary>
public sealed class NodeOptionTests : IDisposable
{
    private ServingPair Pair { get; } = new(ipv6: false);

    public void Dispose() => Pair.Dispose();

    [RootFact]
    public void Changes_actions_and_lists_take_the_options_of_a_portal()
    {
        Assert.Contains("This machine is in no cluster", Pair.Command(1, "status", exitCode: 3));
        Pair.Form();

        var changed = Json(1, "edit --set /groups/vip/migrationThreshold=3 --trial -m 'flaky service' -c a");
        Assert.Equal("a changed 2", $"{changed["cluster"]} {changed["result"]} {changed["revision"]}");
        Assert.Contains("ran \"edit\" for a: flaky service", Pair.Command(2, "events --kind operator-action"));
        Assert.Matches(@"\n2 +1 +/groups/vip/migrationThreshold\n1 ", Pair.Command(2, "get revisions"));
        Assert.Equal("3", $"{Json(2, "get diff 2")[0]!["after"]}");
        Assert.Contains("virtual_ipaddress", Pair.Command(1, "export --format keepalived"));
        Assert.Equal("a", $"{Json(1, "export")["name"]}");
        Assert.Contains("not in the cluster other, but in a", Pair.Command(1, "status other", exitCode: 6));

        Assert.NotEmpty(Json(1, "out-of-service --dry-run")["impacts"]!.AsArray());
        var taken = Json(1, "out-of-service");
        Assert.Equal("out-of-service a done", $"{taken["kind"]} {taken["subject"]} {taken["state"]}");
        Assert.Contains("vip started on b", Pair.Command(1, "status"));
        Assert.DoesNotMatch("Revision|/nodes/|rollback", Pair.Command(1, "in-service"));
        Assert.Contains("Presets and other cuts need a portal", Pair.Command(1, "drill --cut-one-way a,b", exitCode: 2));

        Pair.Kill(1);
        Pair.WaitForStatus(2, "10.88.0.50 is on b.");
    }

    [RootFact]
    public void Events_are_followed_and_a_failing_check_names_its_URL_and_one_remedy()
    {
        Pair.Form();
        var log = Pair.PathOf("followed");
        var follower = Pair.Run(2, $"timeout 120 {Agent(2, "events --follow --limit 1")} >{log} 2>&1 & echo $!").Trim();
        Pair.Until(() => File.Exists(log) && File.ReadAllText(log).Length > 0, "no past event is printed");

        const string Check = """{"kind":"http","name":"web","port":8080,"request":"/health?key=k"}""";
        Pair.Command(1, $"edit --add '/groups/vip/conditions={Check}' --allow stop --no-wait");
        Pair.Until(() => File.ReadAllText(log).Contains("  a  group-stopped  ", StringComparison.Ordinal), "the stop is not printed");
        Tool.Run("sh", "-c", $"kill {follower}");
        Assert.Single(File.ReadLines(log), line => line.Contains("  a  group-stopped  ", StringComparison.Ordinal));

        Pair.Until(() => Pair.Command(1, "status").Contains("vip: Fix the failing condition on a, b."), "the remedy is missing");
        var status = Pair.Command(1, "status").Split('\n');
        Assert.Contains("target      vip web: http://127.0.0.1:8080/health", status);
        Assert.Single(status, line => line.Contains("Fix the failing", StringComparison.Ordinal));
        Assert.DoesNotContain(status, line => line.Contains("firewall", StringComparison.Ordinal));
    }

    private string Agent(int host, string line) => $"{string.Join(' ', AgentProgram.Command)} {line} --state-dir {Pair.StateOf(host)}";

    private JsonNode Json(int host, string line) => JsonNode.Parse(Pair.Run(host, Agent(host, line + " -o json") + " 2>/dev/null"))!;
}
