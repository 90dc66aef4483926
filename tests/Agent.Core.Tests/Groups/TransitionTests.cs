using ClusterPortal.Agent.Core.Groups;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;
using static ClusterPortal.Shared.Contracts.GroupState;

namespace ClusterPortal.Agent.Core.Tests.Groups;

/// <summary>Every transition of a group, from every state.</summary>
public sealed class TransitionTests
{
    private static readonly Instant Now = new(1);

    private static readonly Dictionary<string, Action<LocalGroup>> Transitions = new(StringComparer.Ordinal)
    {
        [nameof(LocalGroup.BeginStart)] = group => group.BeginStart([], Now),
        [nameof(LocalGroup.BeginRestart)] = group => group.BeginRestart("app", Now),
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

    [Theory]
    [InlineData(nameof(LocalGroup.BeginStart), Starting, Stopped, Failed, Starting, Started)]
    [InlineData(nameof(LocalGroup.BeginRestart), Starting, Started)]
    [InlineData(nameof(LocalGroup.BeginResize), Starting, Starting, Started, Blocked)]
    [InlineData(nameof(LocalGroup.AwaitMigration), Starting, Stopped, Failed)]
    [InlineData(nameof(LocalGroup.CancelMigration), Stopped, Starting)]
    [InlineData(nameof(LocalGroup.CompleteStart), Started, Starting)]
    [InlineData(nameof(LocalGroup.FailStart), Failed, Starting)]
    [InlineData(nameof(LocalGroup.BeginStop), Stopping, Starting, Started, Blocked)]
    [InlineData(nameof(LocalGroup.CompleteStop), Stopped, Starting, Stopping)]
    [InlineData(nameof(LocalGroup.FailStop), Blocked, Starting, Stopping)]
    [InlineData(nameof(LocalGroup.Block), Blocked, Started)]
    [InlineData(nameof(LocalGroup.Reset), Stopped, Failed)]
    public void A_transition_refuses_a_wrong_source_state(string transition, GroupState result, params GroupState[] sources)
    {
        foreach (var source in Enum.GetValues<GroupState>())
        {
            var group = new LocalGroup("web");
            group.InitFrom(new GroupHandover("web", source, Attempt: 1, 0, 0, 0, Instant.Past, Error: null), []);
            var refusal = Record.Exception(() => Transitions[transition](group));
            var allowed = sources.Contains(source);
            Assert.Equal((source, allowed ? null : typeof(InvalidOperationException)), (source, refusal?.GetType()));
            Assert.Equal(allowed ? result : source, group.State);
        }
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
