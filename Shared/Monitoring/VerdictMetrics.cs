using ClusterPortal.Shared.Status;

namespace ClusterPortal.Shared.Monitoring;

/// <summary>The series that judge a whole cluster. The portal exports them, and so does an agent that has no portal.</summary>
public static class VerdictMetrics
{
    public static IReadOnlyList<Metric<ClusterView>> All { get; } =
    [
        new("clusterportal_healthy", "1 when the verdict is good", c => [Sample.Of(c.Verdict.Grade == "good")]),
        new("clusterportal_verdict", "1 for the current verdict",
            c => [new(1, ("grade", c.Verdict.Grade), ("verdict", c.Verdict.Word))]),
        new("clusterportal_problems", "Problems by code and severity. No series for a code without any",
            c => c.Problems.CountBy(p => (p.Code, p.Severity))
            .Select(k => new Sample(k.Value, ("code", k.Key.Code), ("severity", k.Key.Severity.ToString().ToLowerInvariant())))),
        new("clusterportal_vip_served", "1 for what the VIP's observers see: served, not-served or unverified",
            c => c.ServedAsShown.Where(s => s.Service is null)
                .Select(s => new Sample(1, ("vip", s.Address!), ("state", ServedView.Word(s.State))))),
        new("clusterportal_service_served", "1 for what the virtual service's observers see: served, not-served or unverified",
            c => c.ServedAsShown.Where(s => s.Service is not null).DistinctBy(s => s.Service, StringComparer.Ordinal)
                .Select(s => new Sample(1, ("service", s.Service!), ("state", ServedView.Word(s.State))))),
    ];
}
