using System.Text.RegularExpressions;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Formats.Pacemaker;

/// <summary>The POSIX patterns by which constraints and fencing levels select resources and nodes.</summary>
internal static class CibPatterns
{
    public static List<string> Select(Cib cib, CibElement user, string pattern, IReadOnlyCollection<string> names)
    {
        if (!cib.Spend(user, 1_000 + names.Count))
            return [];
        try
        {
            // Without backtracking, the time is linear in the length of the names.
            var regex = new Regex(PosixClasses.Expand(pattern), RegexOptions.NonBacktracking, TimeSpan.FromSeconds(10));
            return [.. names.Where(name => regex.IsMatch(name))];
        }
        catch (Exception e) when (e is ArgumentException or NotSupportedException or RegexMatchTimeoutException)
        {
            user.Place.Error($"This pattern is not valid, or is too complex. List the names instead.");
            return [];
        }
    }
}
