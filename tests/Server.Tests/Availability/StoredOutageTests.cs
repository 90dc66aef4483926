using ClusterPortal.Server.Data;
using ClusterPortal.Shared.Contracts;
using Microsoft.Extensions.DependencyInjection;

namespace ClusterPortal.Server.Tests.Availability;

/// <summary>A move whose facts are no longer held has only its stored outage.</summary>
[Collection(WaitingPortalCollection.Name)]
public sealed class StoredOutageTests(PortalFixture portal)
{
    private readonly string _name = Samples.Name();

    [Fact]
    public async Task A_portal_that_starts_gives_a_move_its_stored_downtime()
    {
        var move = await MoveAsync();
        var cluster = portal.Live.Find(_name)!.Head.Id;
        var outage = new AvailabilitySpan(cluster, "group:vip", -1, ServedState.NotServed, move.StartedAt, move.StartedAt.AddSeconds(7))
        {
            Cause = new(OutageCause.Failover, "lb1 was lost"),
            FailoverId = move.Id,
        };
        await portal.Services.GetRequiredService<AvailabilityStore>().SaveAsync([outage], CancellationToken.None);

        var started = await PortalFixture.BesideAsync(portal);
        try
        {
            var status = await started.UntilAsync(_name, now => now.Failovers.Any(story => story.DowntimeMs is not null));
            Assert.Equal(7_000, status.Failovers.Single(story => story.Id == move.Id).DowntimeMs);
        }
        finally
        {
            await ((IAsyncLifetime)started).DisposeAsync();
        }
    }

    private async Task<FailoverStory> MoveAsync()
    {
        await portal.CreateAsync(Samples.Topology(_name));
        var now = Microseconds.Since1970(DateTimeOffset.UtcNow);
        await using var lb1 = await TestAgent.ConnectAsync(portal, _name, "lb1");
        await using var lb2 = await TestAgent.ConnectAsync(portal, _name, "lb2");
        await lb1.ReportAsync(TestAgent.Report("lb1", 1));
        await lb2.ReportAsync(TestAgent.Report("lb2", 1));
        await lb1.EventsAsync(
            TestAgent.Event(1, EventKind.GroupStarted, now, ("group", "vip")),
            TestAgent.Event(2, EventKind.GroupStopping, now + 1_000, ("group", "vip")),
            TestAgent.Event(3, EventKind.GroupStopped, now + 2_000, ("group", "vip")));
        await lb2.EventsAsync(TestAgent.Event(1, EventKind.GroupStarted, now + 3_000, ("group", "vip")));
        var status = await portal.UntilAsync(_name, shown => shown.Failovers.Any(story => story.To == "lb2"));
        return status.Failovers.Single(story => story.To == "lb2");
    }
}
