using ClusterPortal.Agent.Host.Platform.Programs;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Tests.Standalone;

/// <summary>Without a portal, exit code 0 means that the purpose was met, and each failure has the code that a portal gives it.</summary>
[Trait("Suite", "extended")]
public sealed class PurposeTests : IDisposable
{
    private ServingPair Pair { get; } = new(ipv6: false);

    private string Marker => Pair.PathOf("running");

    public void Dispose() => Pair.Dispose();

    [RootFact]
    public void A_change_returns_when_its_starts_and_stops_have_ended()
    {
        Pair.Form();
        var slow = Program($"sleep 2; touch {Marker}", $"sleep 2; rm -f {Marker}");

        Pair.Command(1, $"edit --add '/groups/vip/resources={slow}'");
        Assert.True(File.Exists(Marker));
        Assert.Contains("has not waited", Pair.Command(2, "stop vip --no-wait"));
        Assert.Contains("unchanged", Pair.Command(2, "stop vip"));
        Assert.False(File.Exists(Marker) || Pair.Holds(1));
        Pair.Command(2, "start vip");
        Assert.True(File.Exists(Marker));
        Pair.Command(1, "edit --remove /groups/vip/resources/app --allow stop");
        Assert.False(File.Exists(Marker));

        Pair.Command(1, $$"""edit --add '/groups={"name": "job", "takeover": "timeout", "resources": [{{slow}}]}'""");
        Assert.True(File.Exists(Marker));
        Pair.Command(1, "edit --remove /groups/job --allow stop");
        Assert.False(File.Exists(Marker));
    }

    [RootFact]
    public void What_cannot_start_is_refused_or_taken_back()
    {
        Pair.Form();
        Assert.Contains("VIP 10.88.0.51 cannot start", Pair.Command(1, "add vip 10.88.0.51 --interface eht0 --trial", exitCode: 7));
        var script = Pair.PathOf("check");
        File.WriteAllText(script, "#!/bin/sh\r\ntrue\r\n");
        File.SetUnixFileMode(script, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        var check = $$"""edit --add '/groups/vip/conditions={"kind": "script", "name": "app", "command": ["{{script}}"]}'""";
        Assert.Matches("(?s)CRLF.*--allow stop.*VIP 10.88.0.50 stops", Pair.Command(1, check, exitCode: 7));
        Assert.Contains("CRLF", $"{ProgramRun.Run(new ProgramCall(script), Wait.Patience).Failure}");

        var output = Pair.Command(1, $"edit --add '/groups/vip/resources={Program("false", "true")}'", exitCode: 1);

        Assert.Matches("(?s)has rolled the change back.*vip runs on a without app, which does not start", output);
        Assert.DoesNotContain("name: app", Pair.Command(2, "export"));
        Assert.Equal(1, Pair.Session(requests: 1));
    }

    [RootFact]
    public void A_stop_that_waits_for_a_maintenance_is_shown_and_start_takes_it_back()
    {
        Pair.Form();
        Pair.Command(1, "maintenance a");
        Assert.Contains("a is in maintenance, so vip still runs there", Pair.Command(1, "stop vip", exitCode: 1));
        Assert.Matches("(?s)Degraded.*vip was told to stop", Pair.Command(2, "status"));
        var renaming = Pair.Command(1, "edit --set /groups/vip/disabled=false --set /groups/vip/name=web", exitCode: 7);
        Assert.Contains("An edit or stop of vip still waits on a", renaming);

        Assert.DoesNotContain("another host", Pair.Command(2, "start vip"));
        Assert.True(Pair.Holds(1));
    }

    [RootFact]
    public void A_wrong_name_has_its_exit_code_and_a_drill_ends_with_its_heartbeats_back()
    {
        Pair.Form();
        foreach (var line in (string[])["standby z", "online z", "move web b", "move vip z", "cleanup web", "maintenance z", "drill 5 z"])
            Pair.Command(1, line, exitCode: 4);
        Pair.Command(1, "rollback", exitCode: 6);
        Pair.Command(1, "rollback 9", exitCode: 6);
        Assert.Contains("No node has a recorded failure of vip.", Pair.Command(1, "cleanup vip"));

        Pair.Command(2, "standby"); // so that the split gives the VIP no second owner
        Assert.Contains("drill a: done", Pair.Command(1, "drill 4 b"));
        Assert.True(Pair.Report(1).Peers[0].Up);
        Assert.DoesNotContain(Pair.Report(1).Warnings, warning => NodeWarning.CodeOf(warning) == NodeWarning.Drill);
    }

    private string Program(string start, string stop) =>
        $$"""{"kind": "command", "name": "app", "start": ["/bin/sh", "-c", "{{start}}"], "stop": ["/bin/sh", "-c", "{{stop}}"], """
        + $$"""  "monitor": ["/usr/bin/test", "-e", "{{Marker}}"]}""";
}
