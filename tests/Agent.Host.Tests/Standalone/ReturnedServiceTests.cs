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
    public void The_last_line_says_what_was_reached_if_that_is_not_the_purpose()
    {
        Pair.Form();
        var marker = Pair.PathOf("up-$(hostname)");
        File.WriteAllText(Pair.PathOf("up-a"), "");
        File.WriteAllText(Pair.PathOf("up-b"), "");
        var added = $$"""{"name":"up","kind":"script","command":["sh","-c","test -e {{marker}}"]}""";
        Pair.Command(1, $"edit --add '/groups/vip/conditions={added}'");

        Assert.StartsWith("move vip: Nothing has moved.", LastLine(1, "move vip"));
        Assert.Equal("out-of-service b: done", LastLine(1, "out-of-service b"));
        Assert.Equal("online b: b is still out of service. To return it, use in-service.", LastLine(1, "online b"));
        Assert.Equal("online b: b is still out of service. To return it, use in-service.", LastLine(2, "online"));

        File.Delete(Pair.PathOf("up-b"));
        Pair.Until(() => Pair.Report(2).Conditions.Any(condition => condition.State == ConditionState.Failing), "the condition passes");
        Assert.Contains("the condition up fails on b", Pair.Command(1, "in-service b --timeout 3", exitCode: null));
        File.WriteAllText(Pair.PathOf("up-b"), "");
        Assert.Equal("in-service b: done", LastLine(1, "in-service b"));

        Pair.Command(2, "standby");
        Assert.StartsWith("in-service b: b stays in standby", LastLine(1, "in-service b"));
    }

    /// <summary>A shell command that waits for <see cref="OpenGate"/>.</summary>
    private string Gate => $"for i in $(seq 600); do test -e {Pair.PathOf("gate")} && break; sleep 0.1; done";

    private void OpenGate() => File.WriteAllText(Pair.PathOf("gate"), "");

    private string LastLine(int host, string command) => Pair.Command(host, command).TrimEnd().Split('\n')[^1];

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
        Pair.Until(() => Output.Contains("rollback undoes it"), "the change is not committed");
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
