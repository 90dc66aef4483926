using System.Text.Json;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Host.State.Control;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Peers.Relay;

/// <summary>The agents of a cluster without a portal, as the command line reaches them.</summary>
/// <param name="ask">A node that does not answer is missing in the result.</param>
internal sealed class Members(Func<IReadOnlyList<string>, AgentCommand, Dictionary<string, RelayAnswer>> ask)
{
    public const string AskVerb = "ask-members";
    public const string HeldVerb = "held-revision";
    public const string StoreVerb = "store-revision";
    public const string ReportVerb = "report";

    /// <summary>Asks for a <see cref="RelayedReport"/> with the held revision.</summary>
    public const string BriefStep = "brief";

    /// <summary>The few latest events, and as many as a user may ask for.</summary>
    public const string EventsVerb = "events", HistoryVerb = "event-history";

    /// <summary>The events from which the failovers are told.</summary>
    public const string FactsVerb = "facts";

    /// <summary>An agent that has only just started may miss the first question.</summary>
    public const int FirstTries = 3;

    public static Members ThroughAgent(string stateDirectory) => new((nodes, command) =>
    {
        var json = NestedJson.Text(command, RelayJson.Default.AgentCommand);
        var answer = ControlClient.Ask(stateDirectory, new ControlRequest(AskVerb) { Peers = nodes, Command = json });
        return JsonSerializer.Deserialize(answer.Text!, RelayJson.Default.DictionaryStringRelayAnswer)!;
    });

    /// <summary>For the daemon itself.</summary>
    /// <param name="here">Answers what this node is asked.</param>
    public static Members Through(RelayClient relay, string self, Func<AgentCommand, RelayAnswer> here) => new((nodes, command) =>
    {
        var own = nodes.Contains(self, StringComparer.Ordinal) ? Task.Run(() => here(command)) : null;
        var answers = relay.Ask(nodes.Where(node => node != self), command);
        if (own is not null)
            answers[self] = own.GetAwaiter().GetResult();
        return answers;
    });

    /// <summary>Those that answer, by name.</summary>
    /// <param name="known">A member that holds this revision does not send its document.</param>
    /// <param name="withTables">The reports are whole, also the very large ones.</param>
    /// <exception cref="AgentException">One refuses, as after its adoption by a portal.</exception>
    public List<Member> Survey(IEnumerable<string> nodes, RevisionEnvelope? known = null, bool withTables = false)
    {
        var question = new AgentCommand(Guid.Empty, HeldVerb)
        {
            Step = withTables ? null : BriefStep,
            Revision = known is null ? null : known with { Document = "" },
        };
        return [.. ask([.. nodes], question).OrderBy(answer => answer.Key, StringComparer.Ordinal).Select(answer =>
            answer.Value is { Revision: { } revision, Report: { } report } ? new Member(answer.Key, Whole(revision), report)
            : throw new AgentException($"Nothing was changed. {answer.Key} says: {answer.Value.Result.Error}"))];

        RevisionEnvelope Whole(RevisionEnvelope held) => held.Hash == known?.Hash ? held with { Document = known.Document } : held;
    }

    public List<NodeReport> Reports(IReadOnlyList<string> nodes) =>
        [.. ask(nodes, new(Guid.Empty, ReportVerb)).Values.Select(answer => answer.Report).OfType<NodeReport>()];

    /// <summary>Adds the events of the nodes that report, newest first.</summary>
    public ClusterStatus WithEvents(ClusterStatus status, string verb = EventsVerb) => status with
    {
        RecentEvents =
        [
            .. from answer in ask([.. status.Nodes.Where(node => node.Connected).Select(node => node.Name)], new(Guid.Empty, verb))
               from e in answer.Value.Events ?? []
               orderby e.Order descending
               select new ClusterEvent(e.Order, status.Cluster.Name, answer.Key, e.Order, e.At, e.Kind, e.Severity, e.Data),
        ],
    };

    /// <summary>By node. One that does not answer is missing.</summary>
    public Dictionary<string, IReadOnlyList<NodeEvent>> Facts(IReadOnlyList<string> nodes) => ask(nodes, new(Guid.Empty, FactsVerb))
        .Where(answer => answer.Value.Events is not null)
        .ToDictionary(answer => answer.Key, answer => answer.Value.Events!, StringComparer.Ordinal);

    /// <summary>An earlier revision, by the start of its hash; null: none of them has it.</summary>
    public RevisionEnvelope? Revision(IEnumerable<string> nodes, string hash) =>
        ask([.. nodes], new(Guid.Empty, HeldVerb, Target: hash)).Values.Select(answer => answer.Revision)
            .FirstOrDefault(revision => revision?.Hash.StartsWith(hash, StringComparison.Ordinal) == true);

    /// <summary>Null: no answer in time.</summary>
    public CommandResult? Ask(string node, AgentCommand command) => ask([node], command).GetValueOrDefault(node)?.Result;

    /// <summary>By node. One that does not answer in time is missing.</summary>
    public Dictionary<string, CommandResult> Ask(IReadOnlyList<string> nodes, AgentCommand command) =>
        ask(nodes, command).ToDictionary(answer => answer.Key, answer => answer.Value.Result, StringComparer.Ordinal);

    /// <summary>By node. One that does not answer in time is missing.</summary>
    public Dictionary<string, RelayAnswer> Answers(IReadOnlyList<string> nodes, AgentCommand command) => ask(nodes, command);

    public DraftAnswer? Check(string node, DraftCheck draft) => Ask(node, new(Guid.Empty, DraftCheck.Verb) { Draft = draft })?.Draft;

    /// <summary>The first member decides between simultaneous changes: it stores only one in the place of its revision.</summary>
    /// <param name="decided">Called as soon as the first member has it.</param>
    /// <returns>The others that have not confirmed it. They fetch it when they next hear a member that has it.</returns>
    public List<string> Store(RevisionEnvelope revision, IReadOnlyList<Member> members, Action decided)
    {
        var (first, command) = (members[0], new AgentCommand(Guid.Empty, StoreVerb) { Revision = revision });
        var decision = ask([first.Name], command with { Target = first.Revision.Hash }).GetValueOrDefault(first.Name)?.Result
            ?? throw new AgentException($"{first.Name} has not answered, so revision {revision.Number} may or may not take effect. "
                + "Look at status before you try again.");
        if (!decision.Ok)
            throw new AgentException($"Nothing was changed. {first.Name} says: {decision.Error}", ExitCodes.Conflict);
        decided();
        return Pass(revision, [.. members.Skip(1).Select(member => member.Name)]);
    }

    /// <returns>The nodes that have not confirmed it.</returns>
    public List<string> Pass(RevisionEnvelope revision, List<string> nodes)
    {
        var answers = ask(nodes, new(Guid.Empty, StoreVerb) { Revision = revision });
        return nodes.FindAll(node => answers.GetValueOrDefault(node)?.Result.Ok != true);
    }
}

internal sealed record Member(string Name, RevisionEnvelope Revision, NodeReport Report);
