using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Topologies;

/// <summary>A virtual service is in a table, or the status says why not.</summary>
public sealed class UnheldServiceTests
{
    private static readonly ClusterTopology Farm = Examples.Read("lvs-dr");
    private static readonly VirtualService Groupless = Farm.VirtualServices[0] with { Group = null };

    [Fact]
    public void A_service_that_no_director_holds_is_a_warning()
    {
        var problem = Assert.Single(DeadServices(Groupless with { Address = "198.51.100.1" }));
        Assert.Equal((ProblemSeverity.Warning, Groupless.Name), (problem.Severity, problem.Subject));
    }

    [Fact]
    public void A_service_on_a_VIP_needs_no_group() =>
        Assert.StartsWith("Check the warnings", Assert.Single(DeadServices(Groupless)).Remedy?.Message, StringComparison.Ordinal);

    /// <summary>With an empty table on the owner.</summary>
    private static IEnumerable<ClusterProblem> DeadServices(VirtualService service)
    {
        var status = Pictures.Healthy(Farm with { VirtualServices = [service] }, "lb1").With("lb1", report => report with
        {
            Addresses = [new() { Address = Groupless.Address!, Set = true, GateOpen = true }],
            Table = new() { Kind = TableKind.Kernel },
        });
        return ClusterView.Of(status).Problems.Where(problem => problem.Code == ProblemCode.ServiceDead);
    }
}
