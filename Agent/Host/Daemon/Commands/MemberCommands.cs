using System.Text.Json;
using ClusterPortal.Agent.Host.Inspection.Readiness;
using ClusterPortal.Agent.Host.Peers.Relay;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Agent.Host.State.Control;
using ClusterPortal.Agent.Host.State.Events;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Outages;

namespace ClusterPortal.Agent.Host.Daemon.Commands;

/// <summary>The daemon's part in a commit without a portal. The command line plans and signs it, in a process of its own.</summary>
internal sealed class MemberCommands(
    StateDirectory state, AgentMemory memory, RevisionFollower revisions, StatusReporter status, RelayClient relay, bool followsFile)
{
    private const int MostFacts = 500;
    private const int MostSearched = 5_000;

    private static readonly TimeSpan LongestRead = TimeSpan.FromSeconds(1);

    private readonly Lock _storing = new();
    private volatile Task<List<NodeEvent>>? _reading;

    /// <summary>If the command has a target, the earlier revision whose hash starts with it.</summary>
    /// <seealso cref="Members.Survey"/>
    public RelayAnswer Held(AgentCommand command)
    {
        if (Refusal() is { } refusal)
            return refusal;
        if (command.Target is { } hash)
            return new(new(Ok: true)) { Revision = state.Standalone.Find(hash) };
        var report = command.Step == Members.BriefStep ? RelayedReport.Of(status.Report()) : status.Report();
        var held = memory.Revision;
        var isKnown = held is not null && held.Hash == command.Revision?.Hash;
        return new(new(Ok: true), report) { Revision = isKnown ? held! with { Document = "" } : held };
    }

    public RelayAnswer Events(int count) => Read(latest => latest.Where(e => !FactEvent.IsFact(e.Kind)).Take(count));

    /// <summary>The latest facts, the events that name the causes of moves, and the oldest event that was searched for them.</summary>
    public RelayAnswer Facts() => Read(FactsAmong);

    public RelayAnswer Check(AgentCommand command, DraftChecker drafts, bool observing) =>
        Refusal() ?? new(memory.Redactor.Clean(drafts.CheckAsync(command.Draft, observing).GetAwaiter().GetResult()));

    /// <summary>If the command has a target, only in the place of the revision with that hash.</summary>
    public RelayAnswer Store(AgentCommand command)
    {
        lock (_storing)
        {
            if (Refusal() is { } refusal)
                return refusal;
            if (command.Revision is not { } next || (command.Target is { } expected && memory.Revision?.Hash != expected))
                return new(new CommandResult(Ok: false, "another change came first. Look at export, then try again."));
            revisions.ApplyRevision(next);
            if (memory.Revision?.Hash != next.Hash)
                return new(new CommandResult(Ok: false, "it has refused the revision. Its log says why."));
            memory.LostEdits.Settle(next);
            return new(new CommandResult(Ok: true));
        }
    }

    /// <summary>A node that no longer runs from a file still has the record, but no say.</summary>
    public RelayAnswer FileRecord() => followsFile && state.Standalone.ReadFileRecord() is { } record
        ? new(new CommandResult(Ok: true, Findings: [JsonSerializer.Serialize(record, StateJson.Default.FileRecord)]))
        : new(new CommandResult(Ok: false));

    public RelayAnswer CutOver(AgentCommand command, CutOverCommands steps) =>
        Refusal() ?? new(steps.StepInTurnAsync(command.Id, command).GetAwaiter().GetResult());

    /// <summary>Passes a command from the control socket to the members that the request names, which may include this one.</summary>
    public ControlResponse Ask(ControlRequest request, Func<AgentCommand, RelayAnswer> here)
    {
        var command = JsonSerializer.Deserialize(request.Command ?? "", RelayJson.Default.AgentCommand)!;
        var answers = Members.Through(relay, memory.Identity.Node, here).Answers(request.Peers, command);
        return new ControlResponse(true, NestedJson.Text(answers, RelayJson.Default.DictionaryStringRelayAnswer));
    }

    /// <summary>The oldest event tells how far back the answer is complete.</summary>
    private static IEnumerable<NodeEvent> FactsAmong(IEnumerable<NodeEvent> latest)
    {
        var searched = latest.Take(MostSearched).ToList();
        var facts = searched.Where(e => FailoverList.Reads(e.Kind)).Take(MostFacts).ToList();
        return facts.Count == MostFacts ? facts : facts.Union(searched.TakeLast(1));
    }

    /// <summary>A disk that hangs or fails must not hold up the operator's command, so the answer may have no events.</summary>
    private RelayAnswer Read(Func<IEnumerable<NodeEvent>, IEnumerable<NodeEvent>> select)
    {
        if (_reading is { } earlier && Task.WaitAny([earlier], LongestRead) < 0)
            return new(new(Ok: false));
        var reading = _reading = Task.Run(() => select(EventSpool.Latest(state.EventsFolder)).Select(memory.Redactor.Clean).ToList());
        Task.WaitAny([reading], LongestRead);
        return new(new(reading.IsCompletedSuccessfully)) { Events = reading.IsCompletedSuccessfully ? reading.Result : null };
    }

    private RelayAnswer? Refusal() => memory.IsStandalone ? null
        : new(new CommandResult(Ok: false, "a portal manages it. Adopt or enrol the other nodes too, and make changes in that portal."));
}
