using System.Globalization;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Remedies;
using ClusterPortal.Shared.Topology;
using static ClusterPortal.Shared.Status.Diagnosis.Finding;

namespace ClusterPortal.Shared.Status.Diagnosis;

/// <summary>
/// The certificates that the checks of real servers, the conditions and the client checks are shown. One problem lasts from shortly
/// before a certificate's end until it is replaced, so that its alert does not read as resolved on the day when it expires.
/// </summary>
public static class CertificateRules
{
    /// <summary>The problem's reason while the certificate is still valid.</summary>
    public const string Ending = "certificate-ending";

    public static IEnumerable<Finding> Of(ClusterView view)
    {
        List<Certificate> onHosts = [.. OfRealServers(view), .. OfConditions(view)];

        // A VIP shows the certificate of one of those hosts, which says better where to renew it.
        var atVips = AtVips(view).Where(one => !onHosts.Exists(known => known.Ends == one.Ends));
        return onHosts.Concat(atVips).Concat(OfStandbys(view)).GroupBy(one => (one.Host, one.Ends))
            .Select(alike => FindingOf(view, [.. alike]));
    }

    private static bool IsEnding(ClusterView view, DateTimeOffset? begins, DateTimeOffset? ends) =>
        ends is { } end && new CertificateLife(begins, end).IsEnding(view.Status.At);

    /// <summary>A server that is down has a problem already.</summary>
    private static IEnumerable<Certificate> OfRealServers(ClusterView view) =>
        from report in view.Deciding
        from check in report.Checks
        where check.State == CheckState.Up && IsEnding(view, check.CertificateBegins, check.CertificateEnds)
        select new Certificate(check.RealServer, check.CertificateEnds!.Value, report.Node, SubjectKind.RealServer, check.RealServer,
            $"The health check of {check.Service} sees it.", ProblemRemedies.RenewCertificate)
        { Service = check.Service };

    private static IEnumerable<Certificate> OfConditions(ClusterView view) =>
        from report in view.Deciding
        from seen in report.Conditions
        where IsEnding(view, seen.CertificateBegins, seen.CertificateEnds)
        let host = HostOf(view, report.Node, seen)
        select new Certificate(host, seen.CertificateEnds!.Value, report.Node, SubjectKind.Condition, $"{seen.Group}/{seen.Name}",
            $"The condition {seen.Name} of {seen.Group} sees it.", ProblemRemedies.RenewCertificateOn(host))
        { Item = host };

    private static IEnumerable<Certificate> AtVips(ClusterView view) =>
        from report in view.Observers
        from seen in report.Observations ?? []
        where IsEnding(view, seen.CertificateBegins, seen.CertificateEnds)
        from vip in seen.Addresses.Take(1)
        let holders = Some(view.HoldersOf(vip).DefaultIfEmpty(vip))
        let subject = seen.Service ?? seen.Group
        select new Certificate(vip, seen.CertificateEnds!.Value, report.Node,
            seen.Service is null ? SubjectKind.Group : SubjectKind.Service, subject, $"The client check of {subject} sees it.",
            seen.Service is null ? ProblemRemedies.RenewCertificateOn(holders) : ProblemRemedies.RenewCertificate)
        { Service = seen.Service };

    private static IEnumerable<Certificate> OfStandbys(ClusterView view) =>
        from owner in view.Deciding
        from test in owner.PortTests ?? []
        where IsEnding(view, test.CertificateBegins, test.CertificateEnds) && owner.Runs(test.Group)
        select new Certificate(test.Node, test.CertificateEnds!.Value, test.Node, SubjectKind.Group, test.Group,
            $"The client check of {test.Group} sees it.", ProblemRemedies.RenewCertificateOn(test.Node))
        { Item = test.Node };

    /// <summary>The node, unless its condition asks another machine.</summary>
    private static string HostOf(ClusterView view, string node, ConditionReport seen)
    {
        var declared = view.Group(seen.Group)?.Declared.Conditions?.FirstOrDefault(one => one.Name == seen.Name);
        if (declared is null || ConditionCheck.Of(declared) is not { IsLoopback: false } check)
            return node;
        return view.Status.Topology.Nodes.FirstOrDefault(check.Asks)?.Name ?? check.Address;
    }

    private static Finding FindingOf(ClusterView view, List<Certificate> sightings)
    {
        var first = sightings[0];
        var date = first.Ends.UtcDateTime.ToString("yyyy-MM-dd", CultureInfo.InvariantCulture);
        var hasExpired = first.Ends < view.Status.At;
        var message = hasExpired
            ? (Sentence)$"The certificate of {first.Host} expired on {date}, so clients may refuse it. {first.SeenBy}"
            : $"The certificate of {first.Host} expires on {date}. {first.SeenBy}";
        return new(ProblemCode.CertificateExpired, ProblemSeverity.Warning, first.Kind, first.Subject, message, first.Remedy)
        {
            Item = first.Item,
            Nodes = [.. sightings.Select(one => one.Node).Distinct(StringComparer.Ordinal)],
            Data = [("service", first.Service), ("host", first.Host), ("ends", date), ("reason", hasExpired ? null : Ending)],
        };
    }

    /// <param name="Host">What shows it: a real server, a node or a VIP.</param>
    /// <param name="Node">The one that has seen it, or the standby that has shown it.</param>
    private sealed record Certificate(
        string Host, DateTimeOffset Ends, string Node, SubjectKind Kind, string Subject, Sentence SeenBy, Sentence Remedy)
    {
        public string? Item { get; init; }

        public string? Service { get; init; }
    }
}
