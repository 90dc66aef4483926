using ClusterPortal.Shared.Outages;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Live.Availability;

/// <summary>An outage with the subjects that share it: a group with its services, or one service that has facts of its own.</summary>
internal sealed record SharedOutage(RecordedOutage Outage, Group Group, IReadOnlyList<string> Subjects)
{
    public (string Subject, long Order) Key => (Subjects[0], Outage.FirstOrder);
}
