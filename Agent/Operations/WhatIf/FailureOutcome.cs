using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Operations.WhatIf;

/// <summary>How a virtual cluster ends up after a failure.</summary>
/// <param name="Before">The nodes that ran each group before it.</param>
/// <param name="After">The nodes that run each group in the end.</param>
/// <param name="Reports">Of the nodes that are still on.</param>
/// <param name="IsWhole">False: the simulation ran out of steps, and the rest means nothing.</param>
internal sealed record FailureOutcome(
    ILookup<string, string> Before, ILookup<string, string> After, IReadOnlyList<NodeReport> Reports, bool IsWhole, long Steps);
