using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Resources;
using ClusterPortal.Agent.Host.Resources.Kinds;
using ClusterPortal.Agent.Host.Tests.Conditions;
using ClusterPortal.Agent.Host.Tests.Programs;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Tests.Resources;

public sealed class ActionTimeoutsTests : IDisposable
{
    private static readonly OcfResource Clone = new() { Name = "db", Provider = "test", Type = "Slow", Promotable = true };

    private readonly TemporaryFolder _folder = new();
    private readonly ActionTimeouts _timeouts;
    private ClusterTopology? _topology;

    public ActionTimeoutsTests()
    {
        _timeouts = new(() => _topology) { OcfRoot = _folder.Path };
        Directory.CreateDirectory(_folder["resource.d/test"]);
        _folder.Script("resource.d/test/Slow", """
            echo '<resource-agent><actions><action name="start" timeout="2m"/><action name="stop" timeout="5s"/>
              <action name="promote" timeout="2h"/><action name="demote" timeout="90"/></actions></resource-agent>'
            """);
    }

    [Theory]
    [InlineData("TimeoutStartUSec=1min 30s\nTimeoutStopUSec=45s\nExecStart={ path=/bin/a }", 100_000, 55_000)]
    [InlineData("TimeoutStartUSec=30s\nTimeoutStopUSec=30s\nExecStartPre={ a }\nExecStart={ b }\nExecStop={ c=d }", 70_000, 70_000)]
    [InlineData("TimeoutStartUSec=infinity\nTimeoutStopUSec=1h", 900_000, 900_000)]
    [InlineData("TimeoutStartUSec=0\nTimeoutStopUSec=2y 3month", 900_000, 900_000)]
    [InlineData("TimeoutStartUSec=500ms\nTimeoutStopUSec=20.500000s\nExecStop=", 20_000, 30_500)]
    [InlineData("TimeoutUSec=2min", 130_000, 130_000)]
    [InlineData("LoadState=loaded", 100_000, 100_000)]
    [InlineData("LoadState=not-found\nTimeoutStopUSec=1min 30s", 20_000, 20_000)]
    public void A_unit_gets_its_own_time_and_a_margin_between_20_s_and_the_cap(string shown, int startMs, int stopMs)
    {
        var unit = new SystemdResource { Name = "app", Unit = "app" };
        var own = UnitTimeouts.Read(shown);
        Assert.Equal((startMs, stopMs), (ResourceTimeouts.StartMs(unit, own?.Start), ResourceTimeouts.StopMs(unit, own?.Stop)));
    }

    [Theory]
    [InlineData("control-group", "/system.slice/app.service", "1", ResourceCondition.Unknown)]
    [InlineData("mixed", "/system.slice/app.service", "[not set]", ResourceCondition.Unknown)]
    [InlineData("control-group", "", "[not set]", ResourceCondition.Stopped)]
    [InlineData("control-group", "/system.slice/app.service", "0", ResourceCondition.Stopped)]
    [InlineData("process", "/system.slice/app.service", "3", ResourceCondition.Stopped)]
    public void A_unit_that_systemd_has_given_up_is_not_stopped(string mode, string group, string tasks, ResourceCondition expected)
    {
        var shown = $"ActiveState=failed\nResult=timeout\nKillMode={mode}\nControlGroup={group}\nTasksCurrent={tasks}";
        Assert.Equal(expected, SystemdUnit.Read(shown).Condition);
    }

    [Fact]
    public void An_OCF_agent_and_its_role_get_the_advice_unless_a_timeout_is_set()
    {
        var role = new PrimaryResource { Name = "db-primary", Of = "db" };
        Declare(Clone, role);
        Assert.Equal((120_000, 20_000), InForce(Clone));
        Assert.Equal((900_000, 90_000), InForce(role));

        Declare(Clone, role with { StartTimeoutMs = 5_000 });
        Assert.Equal((5_000, 90_000), InForce(role));
    }

    [Fact]
    public void A_guest_gets_five_minutes_of_its_stop()
    {
        Assert.Equal(300_000, InForce(new VmResource { Name = "guest", Config = "guest" }).Stop * 4 / 5);
        Assert.Equal(300_000, InForce(Clone with { Type = "VirtualDomain" }).Stop * 4 / 5);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_edit_holds_for_the_stop_of_what_runs_already(bool isRemovedThen)
    {
        using var kernel = new MemoryKernel(TimeProvider.System);
        using var runner = new ProgramRunner(kernel, "a", () => 2, () => { }, TimeProvider.System) { Timeouts = _timeouts };
        var running = new CommandResource { Name = "job", Start = ["true"], Stop = ["sleep", "0.8"], StopTimeoutMs = 100 };
        Declare(running);
        Assert.Null(await EndOf(done => runner.Start("g", running, done)));

        Declare(running with { StopTimeoutMs = 600_000 });
        if (isRemovedThen)
            Declare();

        Assert.Null(await EndOf(done => runner.Stop("g", running, done)));
    }

    [Fact]
    public void A_daemon_that_dies_after_its_start_does_not_get_the_time_of_a_slow_start()
    {
        var script = _folder.Script("dies", "test $1 = start || exit 3");
        var daemon = new LsbResource { Name = "dies", Script = script, StartTimeoutMs = 86_400_000 };
        var control = new ResourceControl(daemon, InitScript.Of(daemon)) { ConfirmWithin = TimeSpan.FromMilliseconds(100) };
        using var patience = new CancellationTokenSource(TimeSpan.FromMinutes(1));

        Assert.NotNull(control.Start(patience.Token));
        Assert.False(patience.IsCancellationRequested);
    }

    [Fact]
    public async Task The_core_learns_the_stop_limit_of_the_slowest_group()
    {
        Declare(Clone, new PrimaryResource { Name = "db-primary", Of = "db" });
        var told = new TaskCompletionSource<NodeInput>();
        using var survey = new StopSurvey("a", _timeouts, new(_folder["started"]), input => told.TrySetResult(input));

        survey.Follow(_topology!);

        Assert.Equal(new LongestStopChanged(TimeSpan.FromSeconds(110)), await told.Task.WaitAsync(TimeSpan.FromMinutes(1)));
    }

    public void Dispose() => _folder.Dispose();

    private static Task<Sentence?> EndOf(Action<Action<Sentence?>> action)
    {
        var end = new TaskCompletionSource<Sentence?>(TaskCreationOptions.RunContinuationsAsynchronously);
        action(end.SetResult);
        return end.Task.WaitAsync(TimeSpan.FromMinutes(1));
    }

    private (int Start, int Stop) InForce(Resource resource)
    {
        var timed = _timeouts.InForce(resource);
        return (timed.StartTimeoutMs, timed.StopTimeoutMs);
    }

    private void Declare(params Resource[] resources)
    {
        _topology = SeparateHosts.Trio([new Group { Name = "g", Resources = resources }]);
        _timeouts.Follow();
    }
}
