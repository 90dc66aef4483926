using ClusterPortal.Server.Alerts;
using ClusterPortal.Server.Data;
using ClusterPortal.Shared.Alerting;
using ClusterPortal.Shared.Contracts;
using Microsoft.Extensions.DependencyInjection;

namespace ClusterPortal.Server.Tests.Alerting;

[Collection(WaitingPortalCollection.Name)]
public sealed class AlertItemTests(PortalFixture portal)
{
    [Fact]
    public async Task Two_alerts_of_one_node_and_kind_are_stored_sent_and_resolved_apart()
    {
        var topology = Samples.Topology(Samples.Name());
        await portal.CreateAsync(topology);
        var (store, head) = (portal.Services.GetRequiredService<AlertStore>(), portal.Live.Find(topology.Name)!.Head);
        var status = Pictures.Healthy(topology, "lb1").With("lb1", r => r.Serving() with
        {
            Warnings = ["replica-frozen r0 accepts no writes.", "replica-frozen r1 accepts no writes."],
        });
        var (alerts, sent) = (AlertConditions.Of(status, Pictures.Now, 45), new List<Notice>());

        foreach (var (alert, open) in new[] { (alerts[0], true), (alerts[1], true), (alerts[0], false) })
            Assert.Single(await store.SetAsync(head, [alert], open, [], Describe, waiting: null, CancellationToken.None));

        Assert.Equal([("lb1", "r0"), ("lb1", "r1"), ("lb1", "r0")], sent.Select(notice => (notice.Subject, notice.Item!)));
        Assert.NotEqual(sent[0].Id, sent[1].Id, StringComparer.Ordinal);
        Assert.Equal(2, AlertmanagerBody.Of(new Alert(head.Name, Pictures.Now, []) { Notices = sent }).Count);

        Notice Describe(ClusterAlert stored)
        {
            sent.Add(new ProblemNotices(new PlainWording()).Firing(head.Name, stored));
            return sent[^1];
        }
    }
}
