using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Health.Conditions;
using ClusterPortal.Agent.Host.State.Events;
using ClusterPortal.Shared.Topology;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterPortal.Agent.Host.Tests.Conditions;

public sealed class HookOrderTests : IDisposable
{
    private static readonly TimeSpan Long = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan Short = TimeSpan.FromMilliseconds(200);

    private readonly TemporaryFolder _folder = new();
    private readonly EventLog _events;

    public HookOrderTests() => _events = new EventLog(
        () => EventSpool.Open(_folder["events"]), new HybridClock(TimeProvider.System), TimeProvider.System, NullLogger.Instance);

    private string[] Log => File.Exists(_folder["log"]) ? File.ReadAllLines(_folder["log"]) : [];

    [Fact]
    public void A_slow_hook_is_not_overtaken_even_at_shutdown()
    {
        using var hooks = Runner(Long,
            (NotifyEvent.Start, "sleep 1.5; echo master"), (NotifyEvent.Start, "echo second"), (NotifyEvent.Stop, "echo backup"),
            (NotifyEvent.Shutdown, "echo gone"));
        Run(hooks, NotifyEvent.Start, NotifyEvent.Stop);
        hooks.Shutdown(TimeSpan.Zero);
        Wait.Until(() => Log.Length == 4);
        Assert.Equal(["master", "second", "backup", "gone"], Log);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_hung_hook_is_killed_before_the_next_event_runs_its_own(bool agentRestarts)
    {
        (NotifyEvent, string)[] scripts =
        [
            (NotifyEvent.Start, "trap '' TERM; echo $$ >pid; echo master; exec sleep 120"),
            (NotifyEvent.Stop, "grep -qs '^State:.[^Z]' /proc/$(cat pid)/status && echo both || echo backup"),
        ];
        using var first = Runner(Short, scripts);
        using var second = Runner(Short, scripts);
        Run(first, NotifyEvent.Start);
        Wait.Until(() => Log.Length == 1);
        if (agentRestarts)
            first.Dispose();
        Run(agentRestarts ? second : first, NotifyEvent.Stop);
        Wait.Until(() => Log.Length == 2);
        Assert.Equal(["master", "backup"], Log);
    }

    [Fact]
    public void A_group_that_flaps_leaves_no_backlog_and_ends_with_its_last_hook()
    {
        using var hooks = Runner(Short,
            (NotifyEvent.Start, "exec sleep 120"), (NotifyEvent.Stop, "sleep 0.1"), (NotifyEvent.Fault, "echo fault"));
        for (var i = 0; i < 100; i++)
            Run(hooks, NotifyEvent.Start, NotifyEvent.Stop);
        Run(hooks, NotifyEvent.Fault);
        Wait.Until(() => Log.Length == 1);
        Assert.Equal(["fault"], Log);
    }

    public void Dispose()
    {
        _events.Dispose();
        _folder.Dispose();
    }

    private static void Run(NotifyRunner hooks, params NotifyEvent[] transitions) =>
        Array.ForEach(transitions, transition => hooks.Run(new NotifyGroup("web", transition)));

    private NotifyRunner Runner(TimeSpan grace, params (NotifyEvent On, string Script)[] scripts)
    {
        var hooks = scripts.Select(hook => new NotifyHook
        {
            On = hook.On,
            Command = ["sh", "-c", $"cd {_folder[""]}; exec >>log; {hook.Script}"],
            TimeoutMs = 600_000,
        });
        var topology = Samples.Pair() with { Groups = [new Group { Name = "web", Notify = [.. hooks] }] };
        return new NotifyRunner(topology.Nodes[0].Name, () => topology, () => [], _events, _folder["records"]) { Grace = grace };
    }
}
