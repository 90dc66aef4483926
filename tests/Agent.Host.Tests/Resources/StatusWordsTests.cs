using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Host.Platform.Programs;
using ClusterPortal.Agent.Host.Resources;
using ClusterPortal.Agent.Host.Resources.Kinds;
using ClusterPortal.Agent.Host.Tests.Programs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Tests.Resources;

/// <summary>Scripts from haresources, outside heartbeat's own folder.</summary>
public sealed class StatusWordsTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    [Theory]
    [InlineData("echo httpd is running; exit 3", ResourceCondition.Running)]
    [InlineData("echo Running", ResourceCondition.Running)]
    [InlineData("echo OK", ResourceCondition.Running)]
    [InlineData("echo running, last stopped on Monday", ResourceCondition.Running)]
    [InlineData("echo NOT running", ResourceCondition.Stopped)]
    [InlineData("echo is not yet running: OK", ResourceCondition.Stopped)]
    [InlineData("echo stopped", ResourceCondition.Stopped)]
    [InlineData("echo is down; exit 3", ResourceCondition.Stopped)]
    [InlineData("echo running >&2", ResourceCondition.Stopped)]
    [InlineData("true", ResourceCondition.Stopped)]
    [InlineData("no-such-tool", ResourceCondition.Unknown)]
    [InlineData("kill -9 $$", ResourceCondition.Unknown)]
    [InlineData("echo '  Active: inactive (dead)'; echo Syntax OK; exit 3", ResourceCondition.Stopped)]
    [InlineData("echo '  Active: active (exited)'; echo could not see it running", ResourceCondition.Running)]
    public void The_output_decides(string status, ResourceCondition expected) =>
        Assert.Equal(expected, Control(status).Ask(default)!.Condition);

    [Fact]
    public void An_unmonitored_script_may_ignore_status()
    {
        var script = Control("case $1 in start) touch $0.on;; stop) rm $0.on;; esac; exit 0", intervalMs: 0);
        Assert.Null(script.Start());
        Assert.True(File.Exists(_folder["script.on"]));
        Assert.Null(script.Stop(default));
        Assert.False(File.Exists(_folder["script.on"]));
        Assert.Equal(ResourceCondition.Stopped, Control("echo stopped", intervalMs: 0).Ask(default)!.Condition);
    }

    [Fact]
    public void A_script_that_always_exits_with_0_starts_once_and_stops()
    {
        var script = Control("""
            case $1 in start) mkdir $0.on;; stop) rmdir $0.on;; status) test -e $0.on && echo running || echo stopped;; esac
            """);
        Assert.Null(script.Start());
        Assert.Null(script.Start());
        Assert.Null(script.Stop(default));
        Assert.False(Directory.Exists(_folder["script.on"]));
    }

    [Fact]
    public void A_script_without_a_status_action_is_judged_by_its_start_and_stop()
    {
        var script = Control("""case $1 in start) touch $0.on;; stop) rm $0.on;; *) echo "Usage: $0 {start|stop}"; exit 1;; esac""");
        Assert.Null(script.Start());
        Assert.Null(script.Ask(default));
        Assert.Null(script.Stop(default));
    }

    [Fact]
    public void Without_the_setting_the_exit_code_decides_there() =>
        Assert.Equal(ResourceCondition.Running, Control("echo stopped", words: null).Ask(default)!.Condition);

    [Theory]
    [InlineData(0, "Warning: could not resolve host name\nfoo is running", "", ResourceCondition.Running)]
    [InlineData(0, "", "RUNNING", ResourceCondition.Running)]
    [InlineData(0, "foo is NOT running", "", ResourceCondition.Stopped)]
    [InlineData(3, "Stopped", "", ResourceCondition.Stopped)]
    [InlineData(1, "", "Permission denied", ResourceCondition.Unknown)]
    [InlineData(0, "", "", ResourceCondition.Unknown)]
    public void Without_the_setting_heartbeats_own_scripts_are_read_as_in_the_first_release(
        int code, string output, string errors, ResourceCondition expected) =>
        Assert.Equal(expected, InitScript.ReadWords(new ProgramEnd(code, output, errors, null), exactly: false)!.Condition);

    public void Dispose() => _folder.Dispose();

    private ResourceControl Control(string text, bool? words = true, int intervalMs = 10_000)
    {
        var resource = new LsbResource { Name = "s", Script = _folder.Script("script", text), StatusWords = words };
        resource.MonitorIntervalMs = intervalMs;
        return new ResourceControl(resource, InitScript.Of(resource));
    }
}
