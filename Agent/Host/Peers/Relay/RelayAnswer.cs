using System.Text.Json;
using System.Text.Json.Serialization;
using ClusterPortal.Agent.Host.Peers.Revisions;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Peers.Relay;

/// <summary>What a member answers to a relayed command.</summary>
/// <param name="Report">For the verb <c>report</c>.</param>
internal sealed record RelayAnswer(CommandResult Result, NodeReport? Report = null)
{
    /// <summary>Of a command or an answer, before its compression.</summary>
    public const int LongestJson = 16 * 1024 * 1024;

    /// <summary>Commands and answers are encrypted, because a report quotes the output of resource programs.</summary>
    public static ParcelSeal Seal { get; } = new("clusterportal relay", LongestJson);

    /// <value>For the verb <c>held-revision</c>.</value>
    public RevisionEnvelope? Revision { get; init; }

    /// <value>For the verbs <c>events</c>, <c>event-history</c> and <c>facts</c>.</value>
    public IReadOnlyList<NodeEvent>? Events { get; init; }

    /// <value>For the verb <c>observations</c>: the groups that this member has yielded so recently that no other may.</value>
    public IReadOnlyList<string>? BacksOff { get; init; }

    /// <value>For the verb <c>observations</c>: the groups of which this member reaches a real server.</value>
    public IReadOnlyList<string>? ReachesServers { get; init; }

    /// <value>For the verbs <c>alert-record</c> and <c>test-alert</c>.</value>
    public AlertRecord? AlertRecord { get; init; }

    /// <value>For the verb <c>send-alert</c>.</value>
    public AlertAttempt? AlertAttempt { get; init; }

    /// <value>For the verb <c>clock</c>.</value>
    public string? Clock { get; init; }
}

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(AgentCommand))]
[JsonSerializable(typeof(MemberReports))]
[JsonSerializable(typeof(RelayAnswer))]
[JsonSerializable(typeof(Dictionary<string, RelayAnswer>))]
internal sealed partial class RelayJson : JsonSerializerContext;
