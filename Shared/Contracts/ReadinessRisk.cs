using System.Text.Json.Serialization;

namespace ClusterPortal.Shared.Contracts;

/// <summary>A single failure that a cluster would not survive.</summary>
/// <param name="Failure">What fails: node, path, condition or router.</param>
/// <param name="Name">The node, heartbeat path or condition that fails.</param>
/// <param name="Effect">
/// What would follow: outage (groups run nowhere), split-brain (groups run twice) or no-real-server (services have none left).
/// </param>
/// <param name="Affected">The groups; for no-real-server the virtual services.</param>
/// <param name="Reason">One of <see cref="RiskReason"/>. docs/problems.md explains them.</param>
/// <param name="Message">What would happen, in English.</param>
/// <param name="Remedy">Why, and what to do about it, in English.</param>
public sealed record ReadinessRisk(
    string Failure, string Name, string Effect, IReadOnlyList<string> Affected, string Reason, string Message, string Remedy)
{
    public const string Node = "node";
    public const string Path = "path";
    public const string Condition = "condition";
    public const string Router = "router";

    public const string Outage = "outage";
    public const string SplitBrain = "split-brain";
    public const string NoRealServer = "no-real-server";

    /// <value>In a plan: true if the cluster has this risk now too; otherwise null.</value>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? Standing { get; init; }

    public KeyedMessage? KeyedMessage { get => KeyedText.Of(Message); init => Message = KeyedText.Link(Message, value); }

    public KeyedMessage? KeyedRemedy { get => KeyedText.Of(Remedy); init => Remedy = KeyedText.Link(Remedy, value); }
}
