using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Model.Editing;

/// <summary>A plan in front of the user. One that may stop service must be accepted, and the next plan again.</summary>
public sealed class PlanReview(TopologyPlan plan)
{
    public TopologyPlan Plan => plan;

    public bool Stops => Allowance.NeededFor(plan.Impacts) == Allowance.Stop;

    public bool IsRefused => plan.Refusal is not null;

    public bool NeedsConsent => Stops || plan.Caveats.Count > 0;

    /// <value>For the call that carries the plan out.</value>
    public string? Consent => plan.Consent;

    public bool IsAccepted { get; set; }

    public bool MayProceed => !TopologyRules.Forbid(plan.Problems) && (IsAccepted || !NeedsConsent);

    public static PlanReview? Of(Answer<TopologyPlan> answer) => answer is { Value: { } plan } ? new(plan) : null;
}
