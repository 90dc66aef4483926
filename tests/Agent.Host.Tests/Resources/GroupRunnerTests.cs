using System.Collections.Concurrent;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Host.Resources;
using ClusterPortal.Agent.Host.State.Events;
using ClusterPortal.Agent.Host.Tests.Programs;
using ClusterPortal.Agent.Host.Vips;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterPortal.Agent.Host.Tests.Resources;

/// <summary>Groups of three commands that write down what is asked of them.</summary>
public sealed class GroupRunnerTests : IDisposable
{
    private const int PatientMs = 60_000;

    /// <summary>Only for a stop that must fail: it is repeated until its timeout.</summary>
    private const int HastyMs = 100;

    private readonly TemporaryFolder _folder = new();
    private readonly MemoryKernel _kernel = new(TimeProvider.System);
    private readonly LeaseClock _lease = new() { End = Instant.Never };
    private readonly BlockingCollection<Action> _loop = new(1_000);
    private readonly List<NodeInput> _answers = [];
    private readonly EventLog _events;
    private readonly AddressKeeper _keeper;
    private readonly ProgramRunner _programs;
    private readonly GroupRunner _groups;
    private readonly Resource[] _resources;
    private uint _attempt;

    public GroupRunnerTests()
    {
        _events = new EventLog(() => EventSpool.Open(_folder["events"]), new HybridClock(TimeProvider.System), TimeProvider.System, NullLogger.Instance);
        _keeper = new AddressKeeper(_kernel, _lease, _events, NullLogger<AddressKeeper>.Instance);
        _programs = new ProgramRunner(_kernel, "a", () => 1, () => { }, TimeProvider.System);
        var gate = new VipFilterControl(new KernelFilter(_kernel.Gate, NullLogger<KernelFilter>.Instance), _lease, _events);
        _groups = new GroupRunner(_lease, gate, _keeper, _programs, new RunnerPorts(_loop.Add, _answers.Add, (_, _) => { }));
        var script = _folder.Script("service", "echo $1 $2 >> $0.log; test ! -e $0.$1-$2");
        _resources = [.. "abc".Select(n => new CommandResource
        {
            Name = n.ToString(),
            Start = [script, "start", n.ToString()],
            Stop = [script, "stop", n.ToString()],
            StopTimeoutMs = PatientMs,
            StartTimeoutMs = PatientMs,
        })];
    }

    [Fact]
    public void Resources_start_left_to_right_and_stop_right_to_left()
    {
        Assert.Equal(GroupState.Started, Start().State);
        Assert.Equal(GroupState.Stopped, Ask(n => _groups.Stop(new StopGroup("g", n, "ordered"))).State);
        Assert.Equal("start a, start b, start c, stop c, stop b, stop a", Log());
    }

    [Fact]
    public void A_restart_leaves_what_stands_left_of_the_failed_resource()
    {
        Start();
        Assert.Equal(GroupState.Started, Change(new GroupChange.Restart(From: 1)).State);
        Assert.Equal("start a, start b, start c, stop c, stop b, start b, start c", Log());
        Assert.Equal(GroupState.Stopped, Ask(n => _groups.Stop(new StopGroup("g", n, "ordered"))).State);
    }

    [Fact]
    public void A_start_that_fails_stops_what_was_started_and_names_the_resource()
    {
        File.WriteAllText(_folder["service.start-b"], "");
        var result = Start();
        Assert.Equal((GroupState.Failed, "b"), (result.State, result.Resource));
        Assert.Equal("start a, start b, stop b, stop a", Log());
    }

    [Fact]
    public void A_stop_that_fails_blocks_the_group_and_the_next_order_tries_again()
    {
        Start();
        File.WriteAllText(_folder["service.stop-b"], "");
        _resources[1].StopTimeoutMs = HastyMs;
        var blocked = Ask(n => _groups.Stop(new StopGroup("g", n, "ordered")));
        Assert.Equal((GroupState.Blocked, "b"), (blocked.State, blocked.Resource));
        Assert.Equal(GroupState.Blocked, Assert.Single(_programs.Reports, r => r.Resource == "b").State);
        File.Delete(_folder["service.stop-b"]);
        _resources[1].StopTimeoutMs = PatientMs;
        Assert.Equal(GroupState.Stopped, Ask(n => _groups.Stop(new StopGroup("g", n, "cleanup"))).State);
        Assert.Empty(_programs.Reports);
    }

    [Fact]
    public void Services_that_were_left_running_are_not_started_again()
    {
        var resources = (Resource[])[.. _resources, new DirectorResource { Name = "table" }];
        _groups.Find(new Group { Name = "g", Resources = resources });
        Assert.Equal(GroupState.Started, Change(new GroupChange.Resume(resources, Instant.Never)).State);
        Assert.Equal(GroupState.Started, Change(new GroupChange.Restart(From: 2)).State);
        Assert.Equal(GroupState.Stopped, Ask(n => _groups.Stop(new StopGroup("g", n, "ordered"))).State);
        Assert.Equal("stop c, start c, stop c, stop b, stop a", Log());
    }

    [Fact]
    public void A_VIP_that_fails_to_start_stops_the_services_left_running_behind_it()
    {
        var resources = (Resource[])[new IpResource { Name = "vip", Address = "192.0.2.1", Interface = "absent0" }, .. _resources];
        _groups.Find(new Group { Name = "g", Resources = resources });
        Assert.Equal(GroupState.Failed, Change(new GroupChange.Resume(resources, Instant.Never)).State);
        Assert.Equal("stop c, stop b, stop a", Log());
    }

    [Fact]
    public void What_was_left_running_can_be_stopped_at_once()
    {
        _groups.Find(new Group { Name = "g", Resources = _resources });
        Assert.Equal(GroupState.Stopped, Ask(n => _groups.Stop(new StopGroup("g", n, "ordered"))).State);
        Assert.Equal("stop c, stop b, stop a", Log());
    }

    [Fact]
    public void Only_appended_resources_are_started()
    {
        Change(new GroupChange.Start(_resources[..2], Instant.Never));
        Assert.Equal(GroupState.Started, Append(keeps: 2).State);
        Assert.Equal("start a, start b, start c", Log());
        Assert.Equal(GroupState.Stopped, Ask(n => _groups.Stop(new StopGroup("g", n, "ordered"))).State);
        Assert.Equal("start a, start b, start c, stop c, stop b, stop a", Log());
    }

    [Fact]
    public void An_appended_resource_that_fails_is_stopped_and_retried_alone()
    {
        Change(new GroupChange.Start(_resources[..1], Instant.Never));
        File.WriteAllText(_folder["service.start-c"], "");
        var result = Append(keeps: 1);
        Assert.Equal((GroupState.Started, "c", 2), (result.State, result.Resource, result.Running));
        File.Delete(_folder["service.start-c"]);
        Assert.Equal(new GroupResult("g", _attempt + 1, GroupState.Started) { Running = 3 }, Resize(3));
        Assert.Equal("start a, start b, start c, stop c, start c", Log());
    }

    [Fact]
    public void A_removed_resource_whose_stop_failed_is_taken_back_as_it_runs()
    {
        Start();
        File.WriteAllText(_folder["service.stop-c"], "");
        _resources[2].StopTimeoutMs = HastyMs;
        Assert.Equal(GroupState.Blocked, Resize(1).State);
        var log = Log();
        Assert.Equal(new GroupResult("g", _attempt + 1, GroupState.Started) { Running = 3 }, Resize(3));
        Assert.Equal(log, Log());
        Assert.Equal([GroupState.Started, GroupState.Started, GroupState.Started], _programs.Reports.Select(r => r.State));
    }

    [Fact]
    public void An_append_to_other_resources_than_those_running_leaves_nothing_running()
    {
        Change(new GroupChange.Start(_resources[..1], Instant.Never));
        Assert.Equal(GroupState.Failed, Append(keeps: 2).State);
        Assert.Equal("start a, stop a", Log());
    }

    public void Dispose()
    {
        _programs.Dispose();
        _keeper.Dispose();
        _events.Dispose();
        _kernel.Dispose();
        _loop.Dispose();
        _folder.Dispose();
    }

    private GroupResult Start() => Change(new GroupChange.Start(_resources, Instant.Never));

    private GroupResult Append(int keeps) => Change(new GroupChange.Append(keeps, [.. _resources.Select(r => r with { })], Instant.Never));

    private GroupResult Resize(int count) => Change(new GroupChange.Resize(count));

    private GroupResult Change(GroupChange change) => Ask(n => _groups.Change(new ChangeGroup("g", n, change)));

    private GroupResult Ask(Action<uint> order)
    {
        _answers.Clear();
        order(++_attempt);
        while (_answers.Count == 0)
        {
            Assert.True(_loop.TryTake(out var action, TimeSpan.FromMinutes(2)));
            action();
        }

        var result = Assert.IsType<GroupResult>(Assert.Single(_answers));
        Assert.Equal(_attempt, result.Attempt);
        return result;
    }

    private string Log() => string.Join(", ", File.ReadAllLines(_folder["service.log"]));
}
