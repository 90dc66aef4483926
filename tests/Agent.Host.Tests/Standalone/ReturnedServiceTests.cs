using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Tests.Standalone;

/// <summary>An action or a change costs a cluster without a portal its service, while a node is lost or somebody else acts.</summary>
[Trait("Suite", "extended")]
public sealed class ReturnedServiceTests : IDisposable
{
    private ServingPair Pair { get; } = new(ipv6: false);

    private string Output => File.Exists(Pair.PathOf("output")) ? File.ReadAllText(Pair.PathOf("output")) : "";

    public void Dispose() => Pair.Dispose();

    [RootFact]
    public void Out_of_service_fails_and_returns_the_node_if_the_standby_is_lost_during_the_stop()
    {
        Pair.Form();
        var running = Pair.PathOf("running-$(hostname)");
        var stop = $"touch {Pair.PathOf("stopping")}; {Gate}; rm -f {running}";
        var file = WithProgram($"touch {running}", stop, $"test -e {running}", "takeover: timeout");
        Pair.Command(1, $"apply --allow interruption -f {file}");

        InBackground(1, "out-of-service");
        Pair.Until(() => File.Exists(Pair.PathOf("stopping")), "the program is not stopped");
        CutPower(2);
        OpenGate();

        AssertFails();
        Assert.DoesNotContain("can be switched off", Output);
        Pair.WaitForServer(1);
        Assert.DoesNotContain("outOfService", Pair.Command(1, "export"));
    }

    [RootFact]
    public void A_harmful_out_of_service_is_undone_after_Ctrl_C()
    {
        InterruptHarmfulAction("out-of-service");

        Assert.DoesNotContain("outOfService", Pair.Command(1, "export"));
    }

    [RootFact]
    public void A_harmful_standby_is_undone_after_Ctrl_C() => InterruptHarmfulAction("standby");

    [RootFact]
    public void A_failed_move_leaves_no_pin_after_Ctrl_C()
    {
        InterruptHarmfulAction("move vip b");

        Pair.Until(() => Pair.Report(1).Placement.Concat(Pair.Report(2).Placement).All(plan => plan.PinnedTo is null), "the pin stays");
        Pair.Command(1, "cleanup vip");
        Assert.DoesNotContain("pinned", Pair.Command(1, "status"));
        Assert.DoesNotContain(Pair.Report(1).Placement.Concat(Pair.Report(2).Placement), plan => plan.Target == "b");
    }

    [RootFact]
    public void A_failed_move_returns_when_its_pin_is_gone()
    {
        Pair.Form();
        var running = Pair.PathOf("running-$(hostname)");
        var file = WithProgram($"test $(hostname) = a && touch {running}", $"rm -f {running}", $"test -e {running}", "takeover: timeout");
        Pair.Command(1, $"apply --allow interruption -f {file}");

        Assert.Contains("failed to start on b", Pair.Command(2, "move vip b", exitCode: 1));

        Assert.All(Pair.Report(1).Placement.Concat(Pair.Report(2).Placement), plan => Assert.Null(plan.PinnedTo));
        Assert.Contains("vip cannot move to b now", Pair.Command(2, "move vip b --dry-run", exitCode: 7));
    }

    [RootFact]
    public void A_removed_group_that_cannot_stop_is_not_forgotten()
    {
        Pair.Form();
        var running = Pair.PathOf("running-$(hostname)");
        var stop = $"test -e {Pair.PathOf("gate")} && rm -f {running}";
        var file = WithProgram($"touch {running}", stop, $"test -e {running}", "takeover: timeout");
        Pair.Command(1, $"apply --allow interruption -f {file}");
        Pair.Command(1, "stop vip", exitCode: 1);

        Assert.Contains("vip failed to stop on a", Pair.Command(2, "edit --remove /groups/vip --allow stop", exitCode: 1));
        Assert.Contains("The removed group vip may still run on a", Pair.Command(2, "status --check", exitCode: 9));
        Assert.Contains("vip failed to stop on a", Pair.Command(2, "cleanup vip", exitCode: 1));

        OpenGate();
        Pair.Command(2, "cleanup vip");
        Assert.False(File.Exists(Pair.PathOf("running-a")));
        Assert.DoesNotContain("removed group", Pair.Command(2, "status"));
    }

    [RootFact]
    public void A_broken_start_is_undone_although_the_third_node_is_lost()
    {
        FormThree();
        BreakStart(host: 1);
        CutPower(3);
        OpenGate();

        AssertFails();
        Assert.Contains("has rolled the change back, and service has returned", Output);
        Assert.NotEqual(0, Pair.Session(requests: 1));
    }

    [RootFact]
    public void A_broken_start_is_undone_although_the_node_that_made_the_change_is_lost()
    {
        FormThree();
        BreakStart(host: 3);
        CutPower(3);
        OpenGate();

        Pair.Until(() => !Pair.Command(1, "export").Contains("name: app"), "the change stays");
        Pair.Until(() => Pair.Session(requests: 1, timeoutMs: 200) > 0, "the VIP does not return");
    }

    [RootFact]
    public void A_broken_start_is_undone_although_another_edit_follows_and_that_edit_stays()
    {
        Pair.Form();
        BreakStart(host: 1);
        Pair.Command(2, "edit --set /description=shop");
        OpenGate();

        AssertFails();
        Assert.NotEqual(0, Pair.Session(requests: 1));
        Assert.Contains("description: shop", Pair.Command(2, "export"));
    }

    [RootFact]
    public void An_action_that_does_not_meet_its_purpose_fails_and_says_what_was_reached()
    {
        Pair.Form();
        var marker = Pair.PathOf("up-$(hostname)");
        File.WriteAllText(Pair.PathOf("up-a"), "");
        File.WriteAllText(Pair.PathOf("up-b"), "");
        var added = $$"""{"name":"up","kind":"script","command":["sh","-c","test -e {{marker}}"]}""";
        Pair.Command(1, $"edit --add '/groups/vip/conditions={added}'");

        Assert.Contains("Nothing has moved.", Pair.Command(1, "move vip", exitCode: 1));
        Assert.Equal("out-of-service b: done", LastLine(1, "out-of-service b"));
        Assert.Contains("b is still out of service. To return it, use in-service.", Pair.Command(1, "online b", exitCode: 1));
        Assert.Contains("b is still out of service. To return it, use in-service.", Pair.Command(2, "online", exitCode: 1));

        File.Delete(Pair.PathOf("up-b"));
        Pair.Until(() => Pair.Report(2).Conditions.Any(condition => condition.State == ConditionState.Failing), "the condition passes");
        Assert.Contains("the condition up fails on b", Pair.Command(1, "in-service b --timeout 10", exitCode: null));
        Assert.Contains("vip cannot move to b now: the condition up fails on b.", Pair.Command(1, "move vip b", exitCode: 7));
        File.WriteAllText(Pair.PathOf("up-b"), "");
        Assert.Equal("in-service b: done", LastLine(1, "in-service b"));
        Assert.DoesNotContain("pinned", Pair.Command(1, "status"));

        Pair.Command(2, "standby");
        Assert.Contains("b stays in standby", Pair.Command(1, "in-service b", exitCode: 1));
    }

    /// <summary>A shell command that waits for <see cref="OpenGate"/>.</summary>
    private string Gate => $"for i in $(seq 600); do test -e {Pair.PathOf("gate")} && break; sleep 0.1; done";

    private void OpenGate() => File.WriteAllText(Pair.PathOf("gate"), "");

    private string LastLine(int host, string command) => Pair.Command(host, command).TrimEnd().Split('\n')[^1];

    /// <summary>Interrupts the command while b is in a start that then fails, and waits until a serves again.</summary>
    private void InterruptHarmfulAction(string action)
    {
        Pair.Form();
        var running = Pair.PathOf("running-$(hostname)");
        var start = $"test $(hostname) = a || {{ touch {Pair.PathOf("starting")}; {Gate}; exit 1; }}; touch {running}";
        var file = WithProgram(start, $"rm -f {running}", $"test -e {running}", "takeover: timeout");
        Pair.Command(1, $"apply --allow interruption -f {file}");

        // A shell starts its background jobs with SIGINT ignored.
        var command = $"env --default-signal=INT {string.Join(' ', AgentProgram.Command)} {action} --state-dir {Pair.StateOf(1)}";
        var process = Pair.Run(1, $"{command} >{Pair.PathOf("output")} 2>&1 </dev/null & echo $!").Trim();
        Pair.Until(() => File.Exists(Pair.PathOf("starting")), "b does not try the start");
        Pair.Run(1, $"kill -INT {process}; while grep -qs '^State:.[^Z]' /proc/{process}/status; do sleep 0.1; done");
        OpenGate();
        Pair.WaitForServer(1);
    }

    private void CutPower(int host)
    {
        Pair.Network.Isolate(host);
        Pair.Kill(host);
    }

    private void FormThree()
    {
        Pair.Form();
        var path = Pair.Report(1).Peers[0].Paths[0].Path;
        var witness = $$"""{"name":"c","addresses":[{"path":"{{path}}","address":"{{Pair.Address(3)}}"}]}""";
        Pair.Command(1, $$"""edit --add '/nodes={{witness}}' --set '/quorum={"policy":"majority"}'""");
        Pair.Command(3, $"join < {Pair.StateOf(1)}/standalone/join-secret");
        Pair.Start(3);
        foreach (var host in (int[])[1, 2, 3])
            Pair.WaitForStatus(host, "3 of 3 votes");
    }

    private void BreakStart(int host)
    {
        InBackground(host, $"apply --allow interruption -f {WithProgram($"{Gate}; false", "true", "false")}");
        Pair.Until(() => Output.Contains(" changed: revision "), "the change is not committed");
    }

    /// <returns>The path of a topology in which a program starts before the VIP.</returns>
    private string WithProgram(string start, string stop, string monitor, string groupField = "")
    {
        var program = $"{{ kind: command, name: app, start: {Shell(start)}, stop: {Shell(stop)}, monitor: {Shell(monitor)} }}";
        var edited = Pair.Command(1, "export").Replace("  resources:\n", $"  {groupField}\n  resources:\n  - {program}\n");
        File.WriteAllText(Pair.PathOf("edit.yaml"), edited);
        return Pair.PathOf("edit.yaml");

        static string Shell(string line) => $"[/bin/sh, -c, '{line}']";
    }

    private void InBackground(int host, string command) => Pair.Run(host,
        $"(set +e; {string.Join(' ', AgentProgram.Command)} {command} --state-dir {Pair.StateOf(host)}; echo \"exit $?\") "
        + $">{Pair.PathOf("output")} 2>&1 </dev/null &");

    private void AssertFails()
    {
        Wait.Until(() => Output.Contains("\nexit "), () => $"the command does not end: {Output}\n{Pair.Logs()}");
        Assert.True(Output.EndsWith("\nexit 1\n", StringComparison.Ordinal), Output);
    }
}
