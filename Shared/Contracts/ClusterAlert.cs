using System.Text.Json.Serialization;

namespace ClusterPortal.Shared.Contracts;

/// <summary>A fault that lasts, as the portal announced it.</summary>
/// <param name="Kind">The problem's code. A partitioned or observing node counts as node-lost.</param>
/// <param name="Subject">The problem's subject; empty for the whole cluster.</param>
/// <param name="OpenedAt">When the portal raised the alert.</param>
/// <param name="Data">The fields of its event <c>alert-opened</c>.</param>
public sealed record ClusterAlert(string Kind, string Subject, DateTimeOffset OpenedAt, IReadOnlyDictionary<string, string> Data)
{
    /// <value>It has not been sent, because of maintenance or a silence.</value>
    public bool Silenced { get; init; }

    /// <value>Who has taken it on; absent if nobody has.</value>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public AlertAcknowledgement? Acknowledgement { get; init; }

    /// <value>The problem's item, if it has one.</value>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Item => Data.GetValueOrDefault("item");

    /// <value>As that of its problem, such as <c>node-lost:lb1</c>.</value>
    [JsonIgnore]
    public string Key => ClusterProblem.KeyOf(Kind, Subject, Item);
}
