using System.Collections.ObjectModel;
using System.Text.Json.Serialization;

namespace ClusterPortal.Shared.Contracts;

/// <summary>One difference between what the topology wants and what the nodes report.</summary>
public sealed record ClusterProblem
{
    /// <value>Code and subject. It is unique within a cluster, and stays the same for as long as the problem lasts.</value>
    public string Key => KeyOf(Code, Subject, KeyHasItem == true ? Item : null);

    /// <value>True: it arose beside another problem of this code and subject, so its key ends with its item. Otherwise null.</value>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? KeyHasItem { get; init; }

    /// <value>The kind of problem, as a stable word such as <c>node-lost</c>. docs/problems.md lists them.</value>
    public required string Code { get; init; }

    /// <value>How urgent it is.</value>
    public required ProblemSeverity Severity { get; init; }

    /// <value>What <see cref="Subject"/> names.</value>
    public required SubjectKind SubjectKind { get; init; }

    /// <value>The name of what has the problem. Empty for the whole cluster.</value>
    public required string Subject { get; init; }

    /// <value>Which of the subject's things is meant, such as a disk of a node; null: the subject itself.</value>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Item { get; init; }

    /// <value>By the portal's clock: when it began if a report shows that, otherwise when the portal first saw it.</value>
    public DateTimeOffset Since { get; init; }

    /// <value>What is wrong, in English.</value>
    public required string Message { get; init; }

    public KeyedMessage? KeyedMessage { get => KeyedText.Of(Message); init => Message = KeyedText.Link(Message, value); }

    /// <value>What to do about it.</value>
    public required ProblemRemedy Remedy { get; init; }

    /// <value>The keys of the problems that this one follows from. They come earlier in the list.</value>
    public IReadOnlyList<string> Causes { get; set; } = [];

    /// <value>The nodes that are concerned.</value>
    public IReadOnlyList<string> Nodes { get; set; } = [];

    /// <value>Details by name, which depend on the code.</value>
    public IReadOnlyDictionary<string, string> Data { get; set; } = ReadOnlyDictionary<string, string>.Empty;

    public IReadOnlyDictionary<string, KeyedMessage>? KeyedData { get => KeyedText.Of(Data); set => Data = KeyedText.Link(Data, value); }

    public static string KeyOf(string code, string subject) => string.IsNullOrEmpty(subject) ? code : code + ":" + subject;

    public static string KeyOf(string code, string subject, string? item) =>
        KeyOf(code, item is null ? subject : subject is "" ? item : subject + "/" + item);
}

/// <summary>What to do about a problem.</summary>
/// <param name="Message">The advice, in English.</param>
/// <param name="Action">The operation that does it; null if it has to be done on a host or in the topology.</param>
public sealed record ProblemRemedy(string Message, OperationRequest? Action = null)
{
    public KeyedMessage? KeyedMessage { get => KeyedText.Of(Message); init => Message = KeyedText.Link(Message, value); }
}

[JsonConverter(typeof(JsonStringEnumConverter<ProblemSeverity>))]
public enum ProblemSeverity
{
    /// <summary>Worth knowing. The cluster is healthy all the same.</summary>
    [JsonStringEnumMemberName("info")] Info,

    /// <summary>Redundancy or capacity is reduced, or the portal cannot see part of the cluster.</summary>
    [JsonStringEnumMemberName("warning")] Warning,

    /// <summary>Clients or data are affected now, or the nodes do not act as one cluster.</summary>
    [JsonStringEnumMemberName("critical")] Critical,
}

[JsonConverter(typeof(JsonStringEnumConverter<SubjectKind>))]
public enum SubjectKind
{
    [JsonStringEnumMemberName("cluster")] Cluster,
    [JsonStringEnumMemberName("node")] Node,
    [JsonStringEnumMemberName("path")] Path,
    [JsonStringEnumMemberName("fence-device")] FenceDevice,
    [JsonStringEnumMemberName("group")] Group,

    /// <summary>group/condition.</summary>
    [JsonStringEnumMemberName("condition")] Condition,
    [JsonStringEnumMemberName("service")] Service,

    /// <summary>address:port.</summary>
    [JsonStringEnumMemberName("real-server")] RealServer,
}
