using System.Globalization;

namespace ClusterPortal.Agent.Host.Tests.Standalone;

/// <summary>A change ends the service of a pair without a portal, while its command, a member or the agent fails too.</summary>
[Trait("Suite", "extended")]
public sealed class UnattendedRolloutTests : IDisposable
{
    private ServingPair Pair { get; } = new(ipv6: false);

    private string Output => File.Exists(Pair.PathOf("output")) ? File.ReadAllText(Pair.PathOf("output")) : "";

    private string[] StoredRollouts => Directory.GetFiles(Pair.StateOf(1) + "/standalone", "rollout-*");

    public void Dispose() => Pair.Dispose();

    [RootFact]
    public void The_change_is_undone_although_a_member_stalls_during_the_commit()
    {
        Pair.Form();
        Pair.Command(1, "edit --set /timing/deadtimeMs=10000");

        // The nodes try a new condition after the command has found all members, and before it commits.
        var stall = $"mkdir {Pair.PathOf("once")} && kill -STOP {Pair[2].Id}; true";
        CommitBrokenStart($"  conditions: [{{ name: stall, kind: script, nodes: [a], command: [sh, -c, '{stall}'] }}]\n");
        Pair.Until(() => Output.Contains("Revision 3 is on a."), "b has confirmed the commit");
        Tool.Signal(Pair[2], "CONT");

        LetStartFail();
        AssertUndoneBy(revision: 4);
    }

    [RootFact]
    public void The_change_is_undone_although_its_command_is_killed_and_the_agent_too()
    {
        Pair.Form();
        Pair.Run(1, $"kill -KILL {CommitBrokenStart()}");
        Pair.Kill(1);
        LetStartFail();
        Pair.Start(1);

        AssertUndoneBy(revision: 3);
        Pair.Until(() => Pair.Logs().Contains("Revision 3 has rolled the change back"), "the log does not say so");
    }

    [RootFact]
    public void The_change_is_undone_after_Ctrl_C()
    {
        Pair.Form();
        var command = CommitBrokenStart();

        Pair.Run(1, $"kill -INT {command}");
        LetStartFail();
        AssertUndoneBy(revision: 3);
    }

    [RootFact]
    public void The_change_is_undone_after_the_timeout()
    {
        Pair.Form();
        CommitBrokenStart(options: "--timeout 1");

        Pair.Until(() => Output.Contains("Only the wait has ended"), "the command goes on waiting");
        LetStartFail();
        AssertUndoneBy(revision: 3);
    }

    private void LetStartFail() => File.WriteAllText(Pair.PathOf("fail"), "");

    private void AssertUndoneBy(long revision)
    {
        Pair.Until(() => Pair.TryReport(2)?.RevisionNumber == revision, $"the change stays, and the command said: {Output}");
        Pair.Until(() => Pair.Session(requests: 1, timeoutMs: 200) > 0, "the VIP does not return");
        Pair.Until(() => StoredRollouts.Length == 0, "the rollout does not end");
        Assert.DoesNotContain("pinned", Pair.Command(1, "status"));
        Assert.Contains($"Revision {revision - 1} was rolled back: ", Pair.Command(2, "events"));
        Assert.Contains($"warning: This restores revision {revision - 1}, which", Pair.Command(2, $"rollback {revision - 1} --dry-run"));
        Assert.Contains($"unchanged: revision {revision}", Pair.Command(2, "rollback"));
    }

    /// <summary>Returns the process id of the command, which still waits.</summary>
    private int CommitBrokenStart(string conditions = "", string options = "")
    {
        var start = $"[/usr/bin/timeout, '60', sh, -c, 'until test -e {Pair.PathOf("fail")}; do sleep 0.1; done; false']";
        var resource = $"  - {{ kind: command, name: app, start: {start}, stop: [/bin/true], monitor: [/bin/false] }}\n";
        var broken = Pair.Command(1, "export").Replace("  resources:\n", $"{conditions}  resources:\n{resource}");
        File.WriteAllText(Pair.PathOf("edit.yaml"), broken);

        // A shell starts its background jobs with SIGINT ignored.
        var id = Pair.Run(1, $"env --default-signal=INT {string.Join(' ', AgentProgram.Command)} apply -f {Pair.PathOf("edit.yaml")} "
            + $"{options} --state-dir {Pair.StateOf(1)} >{Pair.PathOf("output")} 2>&1 </dev/null & echo $!");
        Pair.Until(() => Output.Contains(" changed: revision "), "the change is not committed");
        return int.Parse(id, CultureInfo.InvariantCulture);
    }
}
