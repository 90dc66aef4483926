using ClusterPortal.Agent.Core.Groups;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using static ClusterPortal.Agent.Core.Groups.GroupPhase;

namespace ClusterPortal.Agent.Core.Tests.Groups;

/// <summary>Every transition of a group, from every phase.</summary>
public sealed class TransitionTests
{
    private static readonly Instant Now = new(1);
    private static readonly Resource[] Resources = [new IpResource { Name = "vip", Address = "192.0.2.1" }];

    private static readonly Dictionary<string, Action<LocalGroup>> Transitions = new(StringComparer.Ordinal)
    {
        [nameof(LocalGroup.BeginStart)] = group => group.BeginStart(Resources, Instant.Never, Now),
        [nameof(LocalGroup.BeginRestart)] = group => group.BeginRestart("vip", passesOn: false, Now),
        [nameof(LocalGroup.BeginResize)] = group => group.BeginResize(0, Now),
        [nameof(LocalGroup.AwaitMigration)] = group => group.AwaitMigration([], Now),
        [nameof(LocalGroup.CancelMigration)] = group => group.CancelMigration(),
        [nameof(LocalGroup.CompleteStart)] = group => group.CompleteStart(),
        [nameof(LocalGroup.FailStart)] = group => group.FailStart(),
        [nameof(LocalGroup.BeginStop)] = group => group.BeginStop(StopReason.Ordered, Now),
        [nameof(LocalGroup.CompleteStop)] = group => group.CompleteStop(),
        [nameof(LocalGroup.FailStop)] = group => group.FailStop(Sentence.Verbatim("busy")),
        [nameof(LocalGroup.Block)] = group => group.Block(),
        [nameof(LocalGroup.Reset)] = group => group.Reset(),
    };

    private static readonly Dictionary<Type, Action<LocalGroup>> Phases = new()
    {
        [typeof(Stopped)] = _ => { },
        [typeof(Failed)] = Transitions[nameof(LocalGroup.BeginStart)] + Transitions[nameof(LocalGroup.FailStart)],
        [typeof(LeftRunning)] = group => group.InitRunning(Resources, Now),
        [typeof(AwaitingMigration)] = Transitions[nameof(LocalGroup.AwaitMigration)],
        [typeof(Changing)] = Transitions[nameof(LocalGroup.BeginStart)],
        [typeof(Running)] = Transitions[nameof(LocalGroup.BeginStart)] + Transitions[nameof(LocalGroup.CompleteStart)],
        [typeof(Stopping)] = group => group.InitUnknown(Resources, foreign: false, Now),
        [typeof(Blocked)] = Transitions[nameof(LocalGroup.BeginStart)] + Transitions[nameof(LocalGroup.FailStop)],
    };

    [Theory]
    [InlineData(nameof(LocalGroup.BeginStart), typeof(Changing),
        typeof(Stopped), typeof(Failed), typeof(LeftRunning), typeof(AwaitingMigration), typeof(Running))]
    [InlineData(nameof(LocalGroup.BeginRestart), typeof(Changing), typeof(Running))]
    [InlineData(nameof(LocalGroup.BeginResize), typeof(Changing), typeof(Changing), typeof(Running), typeof(Blocked))]
    [InlineData(nameof(LocalGroup.AwaitMigration), typeof(AwaitingMigration), typeof(Stopped), typeof(Failed))]
    [InlineData(nameof(LocalGroup.CancelMigration), typeof(Stopped), typeof(AwaitingMigration))]
    [InlineData(nameof(LocalGroup.CompleteStart), typeof(Running), typeof(Changing))]
    [InlineData(nameof(LocalGroup.FailStart), typeof(Failed), typeof(Changing))]
    [InlineData(nameof(LocalGroup.BeginStop), typeof(Stopping), typeof(LeftRunning), typeof(Changing), typeof(Running), typeof(Blocked))]
    [InlineData(nameof(LocalGroup.CompleteStop), typeof(Stopped), typeof(Changing), typeof(Stopping))]
    [InlineData(nameof(LocalGroup.FailStop), typeof(Blocked), typeof(Changing), typeof(Stopping))]
    [InlineData(nameof(LocalGroup.Block), typeof(Blocked), typeof(Running))]
    [InlineData(nameof(LocalGroup.Reset), typeof(Stopped), typeof(Failed))]
    public void A_transition_refuses_a_wrong_source_phase(string transition, Type result, params Type[] sources)
    {
        foreach (var source in typeof(GroupPhase).GetNestedTypes().Where(phase => !phase.IsAbstract))
        {
            var group = new LocalGroup("web");
            Phases[source](group);
            var refusal = Record.Exception(() => Transitions[transition](group));
            var allowed = sources.Contains(source);
            Assert.Equal((source, allowed ? null : typeof(InvalidOperationException)), (source, refusal?.GetType()));
            Assert.IsType(allowed ? result : source, group.Phase);
        }
    }

    [Theory]
    [InlineData(typeof(Stopped), typeof(GroupChange.Start))]
    [InlineData(typeof(AwaitingMigration), typeof(GroupChange.Start))]
    [InlineData(typeof(LeftRunning), typeof(GroupChange.Resume))]
    [InlineData(typeof(Running), typeof(GroupChange.Append))]
    public void The_driver_gets_the_change_that_the_group_is_in(Type source, Type change)
    {
        var group = new LocalGroup("web");
        Phases[source](group);
        var effect = group.BeginStart(Resources, Instant.Never, Now);
        Assert.IsType(change, effect.Change);
        Assert.Same(effect.Change, Assert.IsType<Changing>(group.Phase).Change);
    }

    [Fact]
    public void Only_the_target_of_a_migration_resumes_a_copy()
    {
        var migration = new LocalMigration();
        Assert.Throws<InvalidOperationException>(migration.Resume);
        migration.Refuse(target: 1, ticket: 7);
        Assert.Throws<InvalidOperationException>(migration.Resume);
        Assert.Throws<InvalidOperationException>(() => migration.EndSend(sent: true));
        Assert.Equal(new MigrationEntry(MigrationState.Failed, 7), migration.Report);
    }
}
