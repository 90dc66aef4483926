using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Remedies;

namespace ClusterPortal.Shared.Status.Diagnosis;

/// <summary>
/// A director reports a revision at once, and the table that follows from it after the first checks. In between, a new service seems
/// to have no real server, although it has never had a client.
/// </summary>
internal static class NewServices
{
    /// <summary>The finding as a note while the table is on its way; otherwise unchanged.</summary>
    public static Finding Excuse(ClusterView view, ServiceView service, Finding dead)
    {
        // Only the checks or an earlier status can show that the wait has become too long.
        var isDated = service.Checks.Count > 0 || view.Status.Problems is not null;
        if (!isDated || !Handovers.IsYoung(view, dead) || !AwaitsTable(view, service))
            return dead;
        return dead with
        {
            Severity = ProblemSeverity.Info,
            Message = $"{service.Director!.Node} is adding {service.Declared.Name} to its IPVS table.",
            Remedy = ProblemRemedies.Wait,
        };
    }

    private static bool AwaitsTable(ClusterView view, ServiceView service)
    {
        var director = service.Director!;
        if (director.Table.Drift.Count > 0 || service.Row?.Refused.Count > 0)
            return false;
        var expected = view.HealthOf(service.Declared.Name).Taking(service.Declared);
        return expected.Any() && service.Checks.All(check => HasJustBegun(check, director));
    }

    private static bool HasJustBegun(CheckReport check, NodeReport director) => check.State switch
    {
        CheckState.Unknown => true,
        CheckState.Up or CheckState.Down => director.At - check.Since < Handovers.Longest,
        _ => false,
    };
}
