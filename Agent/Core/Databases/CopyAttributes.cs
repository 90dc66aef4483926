using System.Globalization;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Core.Databases;

/// <summary>The attributes with which an OCF agent rates or bans a copy.</summary>
public static class CopyAttributes
{
    /// <summary>Pacemaker's INFINITY.</summary>
    private const int MostScore = 1_000_000;

    public static AttributeKey ScoreKey(string clone, string node) => new(AttributeScope.Permanent, node, "master-" + clone);

    /// <summary>Like Pacemaker's ban, it lasts until an operator deletes it.</summary>
    public static AttributeKey BanKey(string clone, string node) => new(AttributeScope.Permanent, node, "banned-" + clone);

    /// <summary>It is set once an omitted commitAlone counts as true.</summary>
    internal static AttributeKey CommitAloneKey(string clone) =>
        new(AttributeScope.Cluster, "", $"{AttributeKey.ReservedPrefix}commit-alone-{clone}");

    /// <summary>As in Pacemaker, a transient score hides a permanent one.</summary>
    public static int? ScoreIn(AttributeTable table, string clone, string node) =>
        ParseScore(
            (table.Find(ScoreKey(clone, node) with { Scope = AttributeScope.Transient }) ?? table.Find(ScoreKey(clone, node)))?.Value);

    public static int? ParseScore(string? score) => score?.TrimStart('+').ToUpperInvariant() switch
    {
        "INFINITY" => MostScore,
        "-INFINITY" => -MostScore,
        var text when long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number) =>
            (int)Math.Clamp(number, -MostScore, MostScore),
        _ => null,
    };

    internal static Sentence? BanIn(AttributeTable table, string clone, string node)
    {
        if (table.Find(BanKey(clone, node)) is not { Key.Name: var name })
            return null;
        var command = $"clusterportal-agent attribute {name} --node {node} --delete";
        return $"its OCF agent has banned it. Rebuild its data from the primary, then run {command}";
    }
}
