using ClusterPortal.Agent.Core.Coordination;
using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Core.Tests.Coordination;

public sealed class LastOrderTests
{
    [Fact]
    public void A_start_elsewhere_is_refused_until_the_last_order_is_withdrawn()
    {
        var order = new LastOrder(reportsFrom: 1);
        order.Start(target: 0, NodeSet.Of(0), sequence: 2);
        Assert.Throws<InvalidOperationException>(() => order.Start(target: 1, NodeSet.Of(1), sequence: 3));
        order.Stop(NodeSet.Of(0), sequence: 3);
        Assert.Equal((3UL, 1UL), (order.ReportDueAt(0), order.ReportDueAt(1)));
        order.Start(target: 1, NodeSet.Of(1), sequence: 4);
        Assert.Equal((OrderKind.Start, 1, 3u), (order.Kind, order.Target, order.Number));
    }
}
