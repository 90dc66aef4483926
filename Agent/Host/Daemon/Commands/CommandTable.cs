using ClusterPortal.Agent.Host.Daemon.Alerting;
using ClusterPortal.Agent.Host.Daemon.Changes;
using ClusterPortal.Agent.Host.Directing;
using ClusterPortal.Agent.Host.Health.Verification;
using ClusterPortal.Agent.Host.Inspection.Readiness;
using ClusterPortal.Agent.Host.Peers.Portal;
using ClusterPortal.Agent.Host.Peers.Relay;
using ClusterPortal.Agent.Host.Resources.Coordinated;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Agent.Host.State.Control;
using ClusterPortal.Agent.Linux.Processes;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Daemon.Commands;

/// <summary>Every verb of the agent, with its handler for each sender: the portal, the control socket and other members.</summary>
internal sealed class CommandTable(
    string node, NodeCommands here, ClusterCommands cluster, CutOverCommands cutOver, ControlRequests control, ReplicaCommands replicas,
    Replacement replacement, DraftChecker drafts, CoordinatedCopies copies, Func<IReadOnlyList<SupportFile>> supportFiles,
    Func<Redactor> secrets, AlertDuty alerts, RecoverySteps recovery,
    UnservedGroups unserved, MemberCommands members, ConnectionLister connections, RolloutDriver rollouts, ActionDriver actions,
    PeerClocks clocks)
    : ICommandExecutor
{
    private readonly Row[] _rows =
    [
        new("status", Socket: call => control.Status(call.Request.AskPeers, call.PortalState)),
        new(Members.ReportVerb, Socket: call => control.Report(call.Request.AskPeers), Member: _ => cluster.Report()),
        new(Members.EventsVerb, Member: _ => members.Events(100)),
        new(Members.HistoryVerb, Member: _ => members.Events(1_000)),
        new(Members.FactsVerb, Member: _ => members.Facts()),
        new(PeerClocks.Verb, Member: _ => clocks.Answer()),
        new("snapshot", Socket: call =>
            call.Request.AskPeers ? control.StatusSnapshot(call.PortalState) : cluster.Snapshot(skipped: call.Request.Peers)),
        new(UnservedGroups.Verb, Member: unserved.Answer),
        new(AlertDuty.RecordVerb, Member: alerts.Record),
        new(AlertDuty.TestVerb, Member: alerts.QueueTest),
        new(AlertCourier.Verb, Member: alerts.Courier.Answer),
        new(EventKind.OperatorAction, Socket: call => control.RecordReason(call.Request)),
        new("ipvs-list", Socket: _ => control.ListTable()),
        new("standby", Portal: AtOnce(_ => here.SetStandby(standby: true, "portal")), Socket: _ => control.SetStandby(standby: true),
            Member: _ => new(here.SetStandby(standby: true, ControlRequests.Sender))),
        new("online", Portal: _ => cutOver.OnlineFromPortalAsync(), Socket: call => control.Online(call.Request.Force),
            Member: _ => control.Online(force: false) is { Ok: false } refusal ? new(new(Ok: false, refusal.Error)) : new(new(Ok: true))),
        new("move", Portal: AtOnce(here.Move), Socket: call => cluster.Move(call.Command)),
        new("cleanup", Portal: AtOnce(here.Cleanup), Socket: call => cluster.Cleanup(call.Command), Member: c => new(here.Cleanup(c))),
        new("fence", Portal: AtOnce(here.Fence), Member: c => new(here.Fence(c))),
        new("confirm-fenced", Portal: AtOnce(here.ConfirmFenced), Socket: call => cluster.ConfirmFenced(call.Command),
            Member: c => new(here.ConfirmFenced(c))),
        new(QuorumLoss.Verb, Socket: call => recovery.Run(call.Request.Arguments, call.Request.Peers)),
        new("drill", Portal: AtOnce(here.Practise), Socket: call => control.Drill(call.Command)),
        new("run-check", Portal: here.RunCheckAsync, Member: c => new(secrets().Clean(here.RunCheckForMember(c)))),
        new("self-test", Portal: here.SelfTestAsync),
        new(ConnectionList.Verb, Portal: connections.ListForPortalAsync, Member: c => new(connections.ListForMember(c))),
        new(AgentDescription.Verb, Portal: NodeCommands.DescribeAsync,
            Member: c => new(NodeCommands.DescribeAsync(c).GetAwaiter().GetResult())),

        // A portal's command is not signed as its revisions are, so it runs no program.
        new(DraftCheck.Verb, Portal: c =>
            drafts.CheckAsync(c.Draft is null ? null : c.Draft with { RunsPrograms = null }, cutOver.Observing),
            Member: c => members.Check(c, drafts, cutOver.Observing)),
        new(Members.HeldVerb, Member: members.Held),
        new(Members.StoreVerb, Member: members.Store),
        new(FileRecord.Verb, Member: _ => members.FileRecord()),
        new(Members.AskVerb, Socket: call => members.Ask(call.Request, call.AsMember)),
        new(RolloutDriver.Verb, Socket: call => rollouts.Answer(call.Request), Member: c => new(rollouts.AnswerMember(c, node))),
        new(ActionDriver.Verb, Socket: call => actions.Answer(call.Request)),
        new(SupportArchive.Verb, Portal: _ => Threads.Call("support", () => new CommandResult(Ok: true) { Files = supportFiles() })),
        new(CutOverStep.Verb, Portal: cutOver.StepFromPortalAsync, Socket: call => control.CutOver(call.Command),
            Member: c => members.CutOver(c, cutOver)),
        new(SoleCopy.Verb, Socket: call => replicas.WriteAlone(call.Request)),
        new(SoleCopy.UnverifiedVerb, Socket: call => replicas.WriteAlone(call.Request)),
        new(SoleCopy.AcceptVerb, Socket: call => replicas.AcceptCopy(call.Request.Group)),
        new(CoordinatedCopies.AcceptVerb, Socket: call => copies.Accept(call.Request.Group)),
        new(CoordinatedCopies.RebuildVerb, Socket: call => copies.Rebuild(call.Request.Group, call.Request.Arguments)),
        new("attribute", Socket: call => copies.CrmAttribute(call.Request.Arguments ?? []) is var answer && answer.ExitCode == 0
            ? new(Ok: true, secrets().Clean(answer.Output))
            : new(Ok: false, Error: answer.Error)),

        // The portal and members restart a group, and the control socket restarts the agent.
        new("restart", Portal: AtOnce(here.RestartGroup), Socket: _ => replacement.Restart(), Member: c => new(here.RestartGroup(c))),

        // Between the two processes of a restart in place. This take-over is not the one of a cut-over.
        new("incarnation", Socket: _ => control.Incarnation()),
        new("take-over", Socket: call => replacement.AskedForPlace(call.Request)),
    ];

    /// <summary>From the portal.</summary>
    public async Task<CommandResult> ExecuteAsync(AgentCommand command) => Find(command.Verb)?.Portal is { } handler
        ? secrets().Clean(await handler(command))
        : CommandResult.Refused($"The agent of {node} does not support {command.Verb}.");

    /// <summary>From the control socket.</summary>
    /// <param name="portal">The state of the portal connection, for <c>status</c>; null: there is no portal.</param>
    public ControlResponse Answer(ControlRequest request, string? portal) =>
        Find(request.Verb)?.Socket?.Invoke(new Call(request, portal, AnswerMember))
        is { } answer ? answer with { Error = secrets().Clean(answer.Error), Note = secrets().Clean(answer.Note) }
        : new ControlResponse(false, Error: $"The agent does not support {request.Verb}.");

    /// <summary>From another member.</summary>
    public RelayAnswer AnswerMember(AgentCommand command) => Find(command.Verb)?.Member?.Invoke(command)
        ?? new RelayAnswer(new CommandResult(false, $"{command.Verb} cannot be relayed."));

    private static Func<AgentCommand, Task<CommandResult>> AtOnce(Func<AgentCommand, CommandResult> handler) =>
        command => Task.FromResult(handler(command));

    private Row? Find(string verb) => Array.Find(_rows, row => row.Verb == verb);

    /// <summary>A sender without a handler may not send the verb.</summary>
    private sealed record Row(
        string Verb, Func<AgentCommand, Task<CommandResult>>? Portal = null, Func<Call, ControlResponse>? Socket = null,
        Func<AgentCommand, RelayAnswer>? Member = null);

    private sealed record Call(ControlRequest Request, string? PortalState, Func<AgentCommand, RelayAnswer> AsMember)
    {
        public AgentCommand Command => new(Guid.Empty, Request.Verb, Request.Group, Request.Target)
        {
            Peers = Request.Peers,
            Seconds = Request.Seconds,
            Step = Request.Step,
        };
    }
}
