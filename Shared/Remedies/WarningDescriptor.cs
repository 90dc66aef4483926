using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Shared.Remedies;

/// <summary>What a <see cref="NodeWarning"/> means for the cluster. No part has a default.</summary>
/// <param name="Severity">Above info, it changes the verdict and opens an alert.</param>
/// <param name="ItemIn">
/// Finds in the text after the code which thing on the node is meant; null if it is the node itself. The result identifies the problem,
/// so it must not change while the warning lasts, nor with the agent's version.
/// </param>
public sealed record WarningDescriptor(string Code, ProblemSeverity Severity, Func<string, string?> ItemIn, Sentence Remedy)
{
    /// <summary>An item becomes part of an alert's key in the database.</summary>
    private const int LongestItem = 200;

    /// <summary>See <see cref="ClusterProblem.Item"/>.</summary>
    public string? ItemOf(string warning) => ItemIn(NodeWarning.DetailOf(warning)) is { Length: > 0 } item
        ? string.Concat(item.Replace('\0', ' ').EnumerateRunes().Take(LongestItem))
        : null;
}
