using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Operations.WhatIf;

/// <summary>What the nodes have found in a draft.</summary>
public sealed record DraftReview
{
    public static DraftReview None { get; } = new();

    public IReadOnlyList<ValidationProblem> Problems { get; init; } = [];

    /// <value>What could not be checked.</value>
    public IReadOnlyList<string> Notes { get; init; } = [];

    /// <value>The resources that a node could not start.</value>
    public IReadOnlyList<(string Node, string Resource)> Lacking { get; init; } = [];

    /// <value>The new or altered resources that certainly fail on every node which has checked them.</value>
    public IReadOnlyList<string> Unstartable { get; init; } = [];

    /// <value>The nodes that could open none of their heartbeat paths.</value>
    public IReadOnlyList<string> Isolated { get; init; } = [];

    /// <value>The new or altered ping groups that do not answer a node.</value>
    public IReadOnlyList<PingLoss> SilentPings { get; init; } = [];

    public bool AllHavePinged { get; init; }

    /// <value>The results of new and altered conditions.</value>
    public IReadOnlyList<(string Node, ConditionReport Result)> Tried { get; init; } = [];

    /// <value>The real servers that fail their new check.</value>
    public IReadOnlyList<(string Node, string Service, string Server)> FailingServers { get; init; } = [];
}
