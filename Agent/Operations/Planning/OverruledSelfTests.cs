using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.Planning;

/// <summary>
/// Only the administrator knows whether a failed self-test is wrong, so overruling it is a warning and not an impact. If the test is
/// right, the change sends clients to a server that does not answer them.
/// </summary>
internal static class OverruledSelfTests
{
    public static IEnumerable<ValidationProblem> Warnings(ClusterView view, ClusterTopology after)
    {
        var failures = view.Reports.SelectMany(report => report.Checks).Where(check => check.FailsSelfTest == true)
            .ToLookup(check => (check.Service, check.RealServer));
        return from service in after.VirtualServices.Index()
               from server in service.Item.RealServers.Index()
               where server.Item.SelfTest == false
               from failure in failures[(service.Item.Name, IpvsCompiler.ServerName(service.Item, server.Item))].Take(1)
               select Warning($"/virtualServices/{service.Index}/realServers/{server.Index}/selfTest", failure);
    }

    private static ValidationProblem Warning(string pointer, CheckReport failure) => ValidationProblem.Of(pointer, ProblemCode.ServerDown,
        $"Real server {failure.RealServer} of {failure.Service} fails the self-test now, and this change gives it clients. If the test is "
        + $"right, they get no answer, and the server stays in the table. The test says: {failure.Detail}", "warning");
}
