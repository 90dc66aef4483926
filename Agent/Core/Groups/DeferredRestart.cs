using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Core.Groups;

/// <summary>A restart in place, from this resource on, that has not begun yet.</summary>
/// <param name="Round">The probe round that the other candidates have to answer first; null: it waits for dependents to stop.</param>
/// <param name="PassesOn">Other groups restart with this one.</param>
internal sealed record DeferredRestart(string Resource, uint? Round, Instant Until, bool PassesOn);
