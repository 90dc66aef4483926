using System.Text.Json.Serialization;

namespace ClusterPortal.Shared.Contracts;

/// <summary>What an agent may call at <c>/hubs/agent</c>. Identity comes from the connection's credentials, never from a message.</summary>
public interface IAgentHub
{
    /// <summary>First call on every connection.</summary>
    Task<AgentWelcome> Hello(AgentHello hello);

    /// <summary>The node's own picture, once a second and at each change. Only the newest counts.</summary>
    Task Report(NodeReport report);

    /// <summary>The state is still that of the last report. Only after <see cref="IAgentClient.SetPace"/>; it is not answered.</summary>
    Task Alive() => Task.CompletedTask;

    /// <summary>Services and checks for the next <see cref="Report"/>, which then comes without any.</summary>
    Task Rows(ReportRows rows);

    /// <summary>History, in order, at most 200 at a time and under 60 kB. Answers the highest sequence stored durably: what is above is sent again.</summary>
    Task<long> Events(IReadOnlyList<NodeEvent> events);

    /// <summary>A reading of the portal's clock, by which the agent's facts are dated.</summary>
    Task<string> Clock() => Task.FromResult("");
}

/// <summary>What the portal may call on an agent. All of it can come twice, late or out of order without harm.</summary>
public interface IAgentClient
{
    Task ApplyRevision(RevisionEnvelope revision);

    Task ApplyKeys(KeyRing keys);

    /// <summary>For the rest of this connection.</summary>
    Task SetPace(ReportPace pace) => Task.CompletedTask;

    /// <summary>Only for a probe whose reports have <see cref="NodeReport.Observations"/>.</summary>
    Task SetTargets(ProbeTargets targets) => Task.CompletedTask;

    /// <summary>An operator's command; the answer says what came of it.</summary>
    Task<CommandResult> Execute(AgentCommand command);
}

/// <param name="AgentVersion">As in <c>clusterportal-agent --version</c>.</param>
/// <param name="Incarnation">Random at every start of the agent, hex.</param>
/// <param name="RevisionNumber">0: none on disk, or one that is only for watching.</param>
/// <param name="OnTrial">As <see cref="RevisionEnvelope.OnTrial"/>.</param>
public sealed record AgentHello(string AgentVersion, string Incarnation, long RevisionNumber, string RevisionHash, bool OnTrial = false)
{
    /// <value>As <see cref="KeyRing.Generation"/>. Null counts as 0.</value>
    public int? KeyGeneration { get; init; }

    /// <value>A packed <see cref="HeldState"/>, when <see cref="AgentWelcome.WantsState"/> asked for it.</value>
    public string? State { get; init; }

    /// <value>Always true. Only a portal of 0.7.0 reads it, and sets no pace without it.</value>
    public bool TakesPace { get; init; }

    /// <value>Always true. Only a portal of 0.7.0 reads it, and refuses an agent of a watched cluster without it.</value>
    public bool CanWatch { get; init; }

    /// <value>The URL that a probe requests to measure downtime.</value>
    public Uri? ProbeUrl { get; init; }
}

/// <param name="LastEventSequence">The highest sequence of this agent that the portal has stored.</param>
/// <param name="Revision">The newest revision; null when the agent has it.</param>
public sealed record AgentWelcome(string Cluster, string Node, KeyRing Keys, RevisionEnvelope? Revision, long LastEventSequence)
{
    /// <value>The agent is ahead of the portal. It ignores the rest of this answer and says hello again, with its state.</value>
    public bool WantsState { get; init; }

    /// <value>Always true. Only an agent of 0.7.0 reads it, and leaves out <see cref="CutOverReport.Watch"/> without it.</value>
    public bool TakesWatch { get; init; }
}

/// <summary>What an operator asks of one agent.</summary>
/// <param name="Verb">
/// standby, online; cleanup, restart (group); move (group, target); confirm-fenced, fence (target); drill (peers, seconds: heartbeats from
/// and to them are dropped, and come back by themselves); run-check (service, real server or all of them); self-test (service).
/// </param>
/// <param name="Group">For move, restart and cleanup.</param>
/// <param name="Target">For move, fence and confirm-fenced: the node. For cut-over: the operation that takes the agent's turn.</param>
public sealed record AgentCommand(Guid Id, string Verb, string? Group = null, string? Target = null)
{
    /// <value>For drill: the nodes that are no longer heard.</value>
    public IReadOnlyList<string> Peers { get; set; } = [];

    /// <value>For drill: how long.</value>
    public int Seconds { get; init; }

    /// <value>For run-check, self-test and connections: the virtual service's name. For observations: one whose clients stall.</value>
    public string? Service { get; init; }

    /// <value>For run-check: address:port; null: every real server.</value>
    public string? RealServer { get; init; }

    /// <value>For connections. Its client is a network, and its real server an address or address:port.</value>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ConnectionFilter? Filter { get; init; }

    /// <value>For cut-over: one of <see cref="CutOverStep"/>.</value>
    public string? Step { get; init; }

    /// <value>For the step resume: it ends a hand-back that somebody has asked for, and not the undoing of a failed take-over.</value>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool EndsHandBack { get; init; }

    /// <value>For describe-agent: for example <c>ocf:heartbeat:apache</c> or <c>fence_ipmilan</c>.</value>
    public string? Agent { get; init; }

    /// <value>For check-draft.</value>
    public DraftCheck? Draft { get; init; }

    /// <value>For store-revision, between the members of a cluster without a portal.</value>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public RevisionEnvelope? Revision { get; init; }

    /// <value>For rollout, between such members: what the second one needs to continue it, as JSON.</value>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Rollout { get; init; }

    /// <value>Between members, as JSON: for send-alert the message, and for alert-record the record.</value>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Alert { get; init; }
}

/// <param name="Findings">What the command found out, one finding a line of words; for run-check and self-test.</param>
public sealed record CommandResult(bool Ok, string? Error = null, IReadOnlyList<string>? Findings = null)
{
    /// <value>For describe-agent.</value>
    public AgentDescription? Description { get; init; }

    /// <value>For run-check and self-test: the real servers that fail, as address:port. They make the action fail.</value>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? FailedServers { get; init; }

    /// <value>For check-draft.</value>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DraftAnswer? Draft { get; init; }

    /// <value>For connections.</value>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ConnectionList? Connections { get; init; }

    /// <value>For support-files.</value>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<SupportFile>? Files { get; init; }

    public KeyedMessage? KeyedError { get => KeyedText.Of(Error); init => Error = KeyedText.Link(Error, value); }

    public IReadOnlyList<KeyedMessage?>? KeyedFindings
    {
        get => KeyedText.Of(Findings);
        init => Findings = KeyedText.Link(Findings, value);
    }

    /// <value>The answer to a step of a cut-over.</value>
    public CutOverAnswer? CutOver { get; init; }

    public static CommandResult Refused(Sentence why) => new(Ok: false, Sentence.Text(why));

    public static CommandResult Found(bool ok, IEnumerable<Sentence> findings) => new(ok, Findings: [.. findings.Select(Sentence.Text)]);
}
