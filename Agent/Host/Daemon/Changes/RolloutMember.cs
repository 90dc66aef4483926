using System.Globalization;
using ClusterPortal.Agent.Host.Peers.Relay;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Agent.Host.State.Control;
using ClusterPortal.Agent.Host.State.Events;
using ClusterPortal.Agent.Operations.Rollouts;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Daemon.Changes;

/// <summary>Carries out a rollout's steps through the control socket, where they take turns with the operators' commands.</summary>
internal sealed class RolloutMember(RolloutStart start, StateDirectory state, Func<RevisionEnvelope> held, Action<RolloutProgress> store)
    : MemberHost(start)
{
    private readonly Members _members = Members.ThroughAgent(state.Path);
    private readonly string _revision = start.Revision.ToString(CultureInfo.InvariantCulture);

    /// <inheritdoc cref="RolloutDriver.Events"/>
    public EventLog? Events { get; init; }

    protected override RevisionEnvelope Held => held();

    protected override IReadOnlyList<NodeReport> Reports(IReadOnlyList<string> nodes)
    {
        try
        {
            return _members.Reports(nodes);
        }
        catch (AgentException)
        {
            return []; // the agent starts or restarts
        }
    }

    protected override CommandResult Commit(RevisionEnvelope replaced, ClusterTopology topology) =>
        Try(() => new MemberCommit(JoinSecret.Of(state).With(replaced), _members).CommitUndo(topology));

    public override Task AnnounceUndoAsync(RolloutProgress progress)
    {
        var cause = progress.Reasons is [var first, ..] ? first : "a service has ended";
        Events?.Emit(EventKind.RevisionRolledBack, EventSeverity.Warning, ("revision", _revision), ("reason", cause));
        return Task.CompletedTask;
    }

    public override Task<CommandResult> SendAsync(AgentCommand command) =>
        Task.FromResult(Try(() => ControlClient.Ask(state.Path, new ControlRequest(command.Verb, command.Group, command.Target))));

    public override Task StoreAsync(RolloutProgress progress)
    {
        store(progress);
        return Task.CompletedTask;
    }

    private static CommandResult Try(Action step)
    {
        try
        {
            step();
            return new CommandResult(Ok: true);
        }
        catch (AgentException e)
        {
            return new CommandResult(Ok: false, e.Message);
        }
    }
}
