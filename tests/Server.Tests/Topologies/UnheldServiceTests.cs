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
        var problem = Assert.Single(DeadServices(Groupless with { Address = "198.51.100.1" }, "0.6.0"));
        Assert.Equal((ProblemSeverity.Warning, Groupless.Name), (problem.Severity, problem.Subject));
    }

    [Theory]
    [InlineData("0.5.0", "Set the service's \"group\"")]
    [InlineData("0.6.0", "Check the warnings")]
    public void An_older_owner_needs_the_group_named(string version, string remedy) =>
        Assert.StartsWith(remedy, Assert.Single(DeadServices(Groupless, version)).Remedy?.Message, StringComparison.Ordinal);

    /// <summary>With an empty table on the owner.</summary>
    private static IEnumerable<ClusterProblem> DeadServices(VirtualService service, string version)
    {
        var status = Pictures.Healthy(Farm with { VirtualServices = [service] }, "lb1").With("lb1", report => report with
        {
            AgentVersion = version,
            Addresses = [new() { Address = Groupless.Address!, Set = true, GateOpen = true }],
            Table = new() { Kind = TableKind.Kernel },
        });
        return ClusterView.Of(status).Problems.Where(problem => problem.Code == ProblemCode.ServiceDead);
    }
}
