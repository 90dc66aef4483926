using System.Reflection;
using Bunit;
using ClusterPortal.Client.Model;
using ClusterPortal.Client.Model.Live;
using ClusterPortal.Client.Pages;
using ClusterPortal.Client.Tests.Fakes;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Tests;

public sealed class UptimesTests : Circuit
{
    [Fact]
    public async Task A_reading_from_before_a_short_outage_is_not_used_after_it()
    {
        using var readings = new Uptimes();
        var start = DateTimeOffset.FromUnixTimeSeconds(Samples.Now.ToUnixTimeSeconds() / 30 * 30);
        var after = Portal.Status with { Recent = RecentService.None with { Gaps = [new(1, "web", start, start.AddSeconds(1))] } };

        var before = await ReadAsync(Portal.Status, 0);
        var unsettled = await ReadAsync(after, 2);
        var settled = await ReadAsync(after, 12);

        Assert.NotSame(before, unsettled);
        Assert.NotSame(before, settled);
        Assert.NotSame(unsettled, settled);
        Assert.Same(settled, await ReadAsync(after, 20));

        Task<Uptime> ReadAsync(ClusterStatus status, int second) =>
            readings.OfAsync(Portal, status, UptimeRange.Month, past: null, start.AddSeconds(second));
    }

    [Fact]
    public async Task One_pages_error_is_not_shared()
    {
        using var readings = new Uptimes();

        await Assert.ThrowsAsync<InvalidOperationException>(() => ReadAsync(DispatchProxy.Create<IPortal, BrokenPortal>()));

        Assert.True((await ReadAsync(Portal)).IsMeasured);

        Task<Uptime> ReadAsync(IPortal portal) => readings.OfAsync(portal, Portal.Status, UptimeRange.Month, past: null, Samples.Now);
    }

    [Fact]
    public void The_list_of_clusters_reads_no_incidents_and_Status_still_counts_them()
    {
        var list = Render<Overview>();
        list.WaitForAssertion(() => Assert.EndsWith("%", list.Find("#clusters td.num").TextContent, StringComparison.Ordinal));
        Assert.Equal(0, Portal.IncidentReads);

        var status = Visit();
        status.WaitForAssertion(() => Assert.Matches(@"[1-9]\d* incidents", status.Find(".figures").TextContent));
    }

    public class BrokenPortal : DispatchProxy
    {
        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) => throw new InvalidOperationException("signed out");
    }
}
