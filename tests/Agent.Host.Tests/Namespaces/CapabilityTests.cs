
namespace ClusterPortal.Agent.Host.Tests.Namespaces;

public sealed class CapabilityTests
{
    [RootFact]
    public void A_heartbeat_port_that_may_not_be_bound_names_the_capability()
    {
        using var cluster = new LabCluster(new LabPlan(Hosts: 1, KeepaliveMs: 500, DeadtimeMs: 5_000)
        {
            Wrapper = _ => ["setpriv", "--bounding-set=-net_bind_service", "--inh-caps=-net_bind_service", "--"],
        });
        Wait.Until(() => cluster.Ask(1, "status").Contains("694 needs CAP_NET_BIND_SERVICE", StringComparison.Ordinal), cluster.Logs);
    }
}
