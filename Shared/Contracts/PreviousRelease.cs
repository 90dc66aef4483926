using System.Diagnostics.CodeAnalysis;

namespace ClusterPortal.Shared.Contracts;

/// <summary>
/// The oldest release that forms a cluster with this one during an upgrade. Never refuse a heartbeat for its release: a pair that does not
/// hear itself has two owners.
/// </summary>
public static class PreviousRelease
{
    public const string Number = "0.7.0";

    private static readonly Version Oldest = Version.Parse(Number);

    /// <summary>In the order of Semantic Versioning. A version that is missing or unreadable proves nothing, and is not older.</summary>
    public static bool IsNewerThan([NotNullWhen(true)] string? agentVersion)
    {
        var withoutBuild = (agentVersion ?? "").Split('+')[0];
        var parts = withoutBuild.Split('-');
        if (!Version.TryParse(parts[0], out var version) || version.Build < 0)
            return false;
        var isPreRelease = parts.Length > 1;
        return version < Oldest || (version == Oldest && isPreRelease);
    }

    public static Sentence Refusal(string node, string agentVersion) =>
        $"The agent of {node} has version {agentVersion}. Upgrade every node to {Number} first.";
}
