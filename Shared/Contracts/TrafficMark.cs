namespace ClusterPortal.Shared.Contracts;

/// <summary>Something that may explain a change in traffic.</summary>
/// <param name="At">When it happened.</param>
/// <param name="Kind">What happened: failover, start or revision.</param>
/// <param name="Label">The node on which the service's group started, or the revision's number.</param>
public sealed record TrafficMark(DateTimeOffset At, string Kind, string Label)
{
    public const string Failover = "failover";
    public const string Start = "start";
    public const string Revision = "revision";
}
