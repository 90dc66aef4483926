using System.Text.RegularExpressions;
using ClusterPortal.Agent.Host.Resources.Kinds;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Inspection.Readiness;

/// <summary>Searches the scripts of promotable OCF agents for Pacemaker's tools, before a failover depends on them.</summary>
internal static partial class PacemakerCalls
{
    private const int LargestScript = 1024 * 1024;

    /// <summary>The tools that its agent names and does not get here.</summary>
    public static List<string> Of(OcfResource resource) =>
        [.. ResourceKinds.Support(resource).Programs.SelectMany(script => Of(resource, script))];

    /// <summary>
    /// The shell library through which the agent calls crm_mon, if it leaves a parenthesis open there. Distributions fix that without
    /// a new version number.
    /// </summary>
    public static string? BrokenLibrary(OcfResource resource, string root)
    {
        var library = root + "/lib/heartbeat/ocf-shellfuncs";
        return resource is { Coordinated: true, Type: "redis" or "galera" } && (PromotableCopies.Read(library) ?? "").Split('\n')
            .Any(line => line.Contains("CIB_file=<(", StringComparison.Ordinal) && !line.Contains(')', StringComparison.Ordinal))
            ? library
            : null;
    }

    private static List<string> Of(OcfResource resource, string script)
    {
        var coordinated = resource.Coordinated == true;
        if (resource.Promotable != true || AgentSupport.NeedsOnlyScore(resource.Type)
            || (coordinated && AgentSupport.NeedsCoordination(resource.Type)))
            return [];
        try
        {
            return new FileInfo(script).Length is 0 or > LargestScript ? [] :
            [
                .. File.ReadLines(script).Where(line => !line.TrimStart().StartsWith('#')).SelectMany(line => Tool().Matches(line))
                    .Select(match => match.Value).Distinct(StringComparer.Ordinal)
                    .Where(tool =>
                        !(coordinated && tool is "attrd_updater" or "crm_attribute" or "crm_mon" or "crm_node" or "crm_resource")),
            ];
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return []; // a missing agent has a finding of its own
        }
    }

    [GeneratedRegex(@"\b(attrd_updater|cibadmin|crmadmin|crm_(attribute|failcount|mon|node|resource|simulate|standby|ticket))\b",
        RegexOptions.ExplicitCapture, 10_000)]
    private static partial Regex Tool();
}
