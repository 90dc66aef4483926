using System.Collections.Concurrent;
using ClusterPortal.Agent.Host.Resources;
using ClusterPortal.Agent.Host.Tests.Programs;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterPortal.Agent.Host.Tests.Resources;

public sealed class ProgramRunnerTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly MemoryKernel _kernel = new(TimeProvider.System);
    private readonly ProgramRunner _runner;

    public ProgramRunnerTests()
    {
        _runner = new ProgramRunner(_kernel, "a", () => 2, () => { }, TimeProvider.System);
    }

    [Fact]
    public void A_failure_is_told_once_and_again_after_it_was_well()
    {
        var service = Service("case $1 in monitor) test -e $0.well;; esac");
        var well = service.Start[0] + ".well";
        File.WriteAllText(well, "");
        var failures = new ConcurrentQueue<Core.Model.GroupFailure>();
        _runner.Monitor("g", service, failures.Enqueue);
        Wait.Until(() => State("s") is GroupState.Started);
        File.Delete(well);
        Wait.Until(() => State("s") is GroupState.Failed);
        File.WriteAllText(well, "");
        Wait.Until(() => State("s") is GroupState.Started);
        File.Delete(well);
        Wait.Until(() => failures.Count == 2);
    }

    [Theory]
    [InlineData(3_600_000, 0)]
    [InlineData(1, 1)]
    public void A_restart_by_hand_is_a_failure_only_when_it_outlasts_the_stop_and_start_timeouts(int timeoutMs, int expected)
    {
        var script = _folder.Script("unit", """
            echo >> $0.calls
            test $(wc -l < $0.calls) -gt 2 && exit 0
            echo '     Active: deactivating (stop) since Sat 2026-12-26 13:50:00 UTC; 1s ago'; exit 3
            """);
        var unit = new LsbResource
        {
            Name = "s",
            Script = script,
            MonitorIntervalMs = 20,
            StartTimeoutMs = timeoutMs,
            StopTimeoutMs = timeoutMs,
        };
        var failures = new ConcurrentQueue<Core.Model.GroupFailure>();
        _runner.Monitor("g", unit, failures.Enqueue);
        Wait.Until(() => State("s") is GroupState.Started);
        Assert.Equal(expected, failures.Count);
    }

    [Fact]
    public async Task A_stop_does_not_wait_for_a_monitor_that_hangs()
    {
        var service = Service("case $1 in monitor) touch $0.asked; test -e $0.off || sleep 300; exit 3;; stop) touch $0.off;; esac") with { MonitorTimeoutMs = 3_600_000 };
        _runner.Monitor("g", service, _ => { });
        Wait.Until(() => File.Exists(service.Start[0] + ".asked"));
        var stopped = new TaskCompletionSource<Sentence?>();
        _runner.Stop("g", service, stopped.SetResult);
        Assert.Null(await stopped.Task.WaitAsync(TimeSpan.FromMinutes(2)));
        Assert.Empty(_runner.Reports);
    }

    [Fact]
    public void With_a_watchdog_a_node_takes_no_part_until_what_it_left_is_stopped()
    {
        using var leftOvers = new LeftOverPrograms(_runner, "a", keep: false, NullLogger<LeftOverPrograms>.Instance);
        var service = Service("case $1 in monitor) test ! -e $0.off || exit 3;; stop) test -e $0.may && touch $0.off;; esac") with { StopTimeoutMs = 100 };
        var topology = Samples.Pair() with { Groups = [new Group { Name = "g", Resources = [service] }] };
        using var again = new ManualResetEventSlim();
        Assert.False(leftOvers.Settled(topology, again.Set));
        Wait.Until(() => leftOvers.Left.ContainsKey("s"));
        Assert.False(leftOvers.Settled(topology, again.Set));
        File.WriteAllText(service.Start[0] + ".may", "");
        Wait.Until(() => leftOvers.Settled(topology, () => { }));
        Assert.Empty(leftOvers.Unstopped);
        Assert.Empty(leftOvers.Running);
    }

    [Theory]
    [InlineData(true, true)]
    [InlineData(true, false)]
    [InlineData(false, false)]
    public void A_resource_in_an_unknown_state_does_not_keep_the_node_out(bool withoutWatchdog, bool wasStarted)
    {
        var records = new StartedResources(Path.Combine(_folder.Path, "started"));
        using var runner = new ProgramRunner(_kernel, "a", () => 2, () => { }, TimeProvider.System) { Started = records };
        using var leftOvers = new LeftOverPrograms(runner, "a", withoutWatchdog, NullLogger<LeftOverPrograms>.Instance);
        var unknown = Service("exit 1") with { StopTimeoutMs = 100 };
        var topology = new ClusterTopology
        {
            Name = "c",
            Nodes = [new Node { Name = "a" }],
            Groups = [new Group { Name = "g", Resources = [unknown] }],
        };
        if (wasStarted)
            records.Add("g", unknown);

        Wait.Until(() => leftOvers.Settled(topology, () => { }));

        Assert.Equal([new Core.Model.UnstoppedGroup("g", Foreign: !wasStarted)], leftOvers.Unstopped);
        Wait.Until(() => leftOvers.Left.Count == 0);
    }

    [Fact]
    public void A_node_stays_out_if_a_new_revision_takes_the_unknown_resource_out_of_its_group()
    {
        using var leftOvers = new LeftOverPrograms(_runner, "a", keep: true, NullLogger<LeftOverPrograms>.Instance);
        var group = new Group { Name = "g", Resources = [Service("exit 1") with { StopTimeoutMs = 100 }] };
        var topology = new ClusterTopology { Name = "c", Nodes = [new Node { Name = "a" }], Groups = [group] };
        using var again = new ManualResetEventSlim();
        Assert.False(leftOvers.Settled(topology, again.Set));
        Assert.True(again.Wait(TimeSpan.FromMinutes(2)));

        Assert.False(leftOvers.Settled(topology with { Groups = [group with { Name = "renamed" }] }, () => { }));
        Assert.True(leftOvers.Settled(topology, () => { }));
    }

    [Fact]
    public void A_blocked_resource_is_probed_until_it_has_ended()
    {
        var service = Service("case $1 in monitor) test -e $0.asked && exit 3; touch $0.asked;; esac");
        using var ended = new ManualResetEventSlim();

        _runner.AwaitEnd("g", service, ended.Set);

        Wait.Until(() => File.Exists(service.Start[0] + ".asked"));
        Assert.True(ended.Wait(TimeSpan.FromMinutes(2)));
    }

    [Fact]
    public void Half_an_unmanaged_group_goes_on_and_so_does_the_clone_below_it()
    {
        using var leftOvers = new LeftOverPrograms(_runner, "a", keep: true, NullLogger<LeftOverPrograms>.Instance);
        var runs = Service("test $1 != stop || touch $0.off");
        var topology = new ClusterTopology
        {
            Name = "c",
            Nodes = [new Node { Name = "a" }],
            Groups =
            [
                new Group { Name = "below", Resources = [Service("true", "below") with { OnEveryMember = true }] },
                new Group { Name = "beside", Resources = [Service("true", "beside") with { OnEveryMember = true }] },
                new Group
                {
                    Name = "half",
                    Resources = [Service("exit 3", "stopped"), runs],
                    Constraints = [new GroupConstraint(ConstraintKind.With, "below")],
                    Unmanaged = true,
                },
            ],
        };

        Wait.Until(() => leftOvers.Settled(topology, () => { }));

        Assert.Equal(["below", "half"], leftOvers.Running);
        Assert.False(File.Exists(runs.Start[0] + ".off"));
    }

    [Fact]
    public void Services_that_all_run_go_on_and_half_a_group_is_stopped()
    {
        using var leftOvers = new LeftOverPrograms(_runner, "a", keep: true, NullLogger<LeftOverPrograms>.Instance);
        var runs = Service("case $1 in monitor) test ! -e $0.off || exit 3;; stop) touch $0.off;; esac");
        var half = Service("case $1 in monitor) test ! -e $0.off || exit 3;; stop) touch $0.off;; esac", "half");
        var stopped = Service("test $1 != monitor || exit 3", "stopped");
        var topology = new ClusterTopology
        {
            Name = "c",
            Nodes = [new Node { Name = "a" }],
            Groups = [new Group { Name = "whole", Resources = [runs] }, new Group { Name = "torn", Resources = [half, stopped] }],
        };
        using var again = new ManualResetEventSlim();
        Assert.False(leftOvers.Settled(topology, again.Set));
        Assert.True(again.Wait(TimeSpan.FromMinutes(2)));
        Assert.True(leftOvers.Settled(topology, () => { }));
        Assert.Equal(["whole"], leftOvers.Running);
        Assert.False(File.Exists(runs.Start[0] + ".off"));
        Assert.True(File.Exists(half.Start[0] + ".off"));
        Assert.Equal("s", Assert.Single(_runner.Reports).Resource);
    }

    public void Dispose()
    {
        _runner.Dispose();
        _kernel.Dispose();
        _folder.Dispose();
    }

    private GroupState? State(string resource) => _runner.Reports.FirstOrDefault(r => r.Resource == resource)?.State;

    private CommandResource Service(string text, string name = "s")
    {
        var script = _folder.Script("service-" + name, text);
        return new CommandResource { Name = name, Start = [script, "start"], Stop = [script, "stop"], Monitor = [script, "monitor"], MonitorIntervalMs = 100, MonitorTimeoutMs = 60_000 };
    }
}
