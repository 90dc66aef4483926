using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Operations.WhatIf;

/// <summary>The part of a plan that decides whether a call may go on. See <see cref="TopologyPlan"/>.</summary>
public sealed record Outlook(IReadOnlyList<Impact> Impacts, IReadOnlyList<string> Caveats)
{
    public static Outlook Harmless { get; } = new([], []);

    public IReadOnlyList<Impact> Latent { get; init; } = [];
}
