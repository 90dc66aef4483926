using System.Globalization;
using ClusterPortal.Agent.Host.Platform.Programs;
using ClusterPortal.Agent.Host.Resources.Kinds;

namespace ClusterPortal.Agent.Host.Tests.Programs;

public sealed class ProgramRunTests : IDisposable
{
    private static readonly TimeSpan Long = TimeSpan.FromMinutes(2);
    private readonly TemporaryFolder _folder = new();

    [Fact]
    public void A_program_is_told_by_its_exit_code_and_its_words()
    {
        var end = ProgramRun.Run(new ProgramCall(_folder.Script("p", "read secret; echo \"$1 $secret $WHERE\"; echo oops >&2; exit 3"), "a b") { Input = "pass word\n", Environment = new Dictionary<string, string> { ["WHERE"] = "here" } }, Long);
        Assert.Equal((3, "a b pass word here\n", "oops\n", null), (end.ExitCode, end.Output, end.Errors, end.Trouble));
    }

    [Fact]
    public void A_program_that_ignores_SIGTERM_is_ended_with_its_children()
    {
        var child = _folder["child"];
        var end = ProgramRun.Run(new ProgramCall(_folder.Script("stubborn", $"trap '' TERM; sh -c 'trap \"\" TERM; echo $$ > {child}; while :; do sleep 1; done' & while :; do sleep 1; done")), TimeSpan.FromSeconds(2));
        Assert.Null(end.ExitCode);
        Assert.Contains("took longer than 2000 ms", end.Trouble?.ToString(), StringComparison.Ordinal);
        // Where a busy machine did not get as far as the child, there is none to end.
        if (File.Exists(child) && int.TryParse(File.ReadAllText(child), CultureInfo.InvariantCulture, out var process))
            Wait.Until(() => MountTable.Text($"/proc/{process}/stat")?.Contains(") Z ", StringComparison.Ordinal) != false);
    }

    [Fact]
    public void What_a_program_leaves_behind_may_hold_its_output_and_nobody_waits_for_it()
    {
        var left = _folder["left"];
        var end = ProgramRun.Run(new ProgramCall(_folder.Script("daemon", $"sleep 300 & echo $! > {left}; echo started")) { LeavesDaemon = true }, Long);
        Assert.Equal((0, "started\n"), (end.ExitCode, end.Output));
        using var daemon = System.Diagnostics.Process.GetProcessById(int.Parse(File.ReadAllText(left), CultureInfo.InvariantCulture));
        Assert.False(daemon.HasExited);
        daemon.Kill();
    }

    [Fact]
    public void A_program_does_not_inherit_an_ignored_SIGPIPE()
    {
        var end = ProgramRun.Run(new ProgramCall("sh", "-c", "kill -PIPE $$; echo survived"), Long);
        Assert.Equal((128 + 13, ""), (end.ExitCode, end.Output));
    }

    [Fact]
    public void A_talkative_program_ends_and_its_last_words_are_kept()
    {
        var end = ProgramRun.Run(new ProgramCall(_folder.Script("talk", "head -c 3000000 /dev/zero | tr '\\0' x; echo end")), Long);
        Assert.Equal(0, end.ExitCode);
        Assert.InRange(end.Output.Length, 1, 65_536);
        Assert.EndsWith("xend\n", end.Output, StringComparison.Ordinal);
        Assert.InRange(end.Said.Length, 1, 401);
    }

    [Fact]
    public async Task A_cancelled_program_is_ended()
    {
        using var cancel = new CancellationTokenSource();
        var begun = _folder["begun"];
        var run = Task.Run(() => ProgramRun.Run(new ProgramCall(_folder.Script("wait", $"touch {begun}; sleep 300")), Long, cancel.Token));
        Wait.Until(() => File.Exists(begun));
        await cancel.CancelAsync();
        Assert.Null((await run.WaitAsync(TimeSpan.FromMinutes(2))).ExitCode);
    }

    [Fact]
    public void A_program_that_is_not_there_is_missing()
    {
        Assert.True(ProgramRun.Run(new ProgramCall("/nowhere/program"), Long).Missing);
        Assert.True(ProgramRun.Run(new ProgramCall("no-such-program-anywhere"), Long).Missing);
        Assert.Equal(126, ProgramRun.Run(new ProgramCall("/etc/passwd"), Long).ExitCode); // there, and no program
    }

    public void Dispose() => _folder.Dispose();
}
