using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Conditions;

/// <summary>A VIP on lb1, with the standby lb2 and two more voters.</summary>
internal static class CheckedPair
{
    public const string Vip = "192.0.2.100";

    public static ClusterTopology With(params NodeCondition[] conditions) => Samples.Topology("c") with
    {
        Groups = [new() { Name = "vip", Resources = [new IpResource { Name = "address", Address = Vip }], Conditions = conditions }],
        VirtualServices = [],
    };

    public static ClusterTopology Checking(string url) => With(CheckUrl.Parse(url)!);

    public static ConditionReport Passing { get; } =
        new() { Group = "vip", Name = "check", Kind = "check", State = ConditionState.Passing };

    public static ClusterStatus Status(ClusterTopology topology) =>
        Pictures.Healthy(topology, "lb1").With("lb1", report => report.Serving() with { Conditions = [Passing] });
}
