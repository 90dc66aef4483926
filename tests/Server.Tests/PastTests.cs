using System.Net;
using System.Net.Http.Json;
using ClusterPortal.Server.Data;
using ClusterPortal.Server.Live;
using ClusterPortal.Shared.Contracts;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;

namespace ClusterPortal.Server.Tests;

[Collection(PortalCollection.Name)]
public sealed class PastTests(PortalFixture portal)
{
    private readonly string _cluster = Samples.Name();

    [Fact]
    public async Task The_past_stays_as_it_was()
    {
        await portal.CreateAsync(Samples.Topology(_cluster));
        await using var agent = await TestAgent.ConnectAsync(portal, _cluster, "lb1");
        await agent.EventsAsync(TestAgent.Event(1, EventKind.QuorumGained));
        await agent.ReportAsync(TestAgent.Report("lb1", 1));
        await portal.UntilAsync(_cluster, s => s.Nodes[0].Report is not null);
        var then = await KeptAsync(s => s.Nodes[0].Report is { Membership.Standby: false });
        await agent.ReportAsync(TestAgent.Report("lb1", 2, standby: true));
        await KeptAsync(s => s.Nodes[0].Report is { Membership.Standby: true });

        using var admin = portal.Admin();
        var before = await admin.GetFromJsonAsync<ClusterStatus>(Url(then));
        Assert.False(before!.Nodes[0].Report!.Membership.Standby);
        Assert.Contains(before.RecentEvents, e => e.Kind == EventKind.QuorumGained);
        Assert.Equal(HttpStatusCode.NotFound, (await admin.GetAsync(Url(then.AddDays(-1)))).StatusCode);
    }

    [Fact]
    public async Task The_past_shows_no_failover_of_a_group_that_stayed()
    {
        var topology = Samples.Topology(_cluster);
        await portal.CreateAsync(topology);
        var (cluster, now) = (portal.Live.Find(_cluster)!, DateTimeOffset.UtcNow.AddMinutes(-5));
        await using var agent = await TestAgent.ConnectAsync(portal, _cluster, "lb1");
        await agent.EventsAsync(Event(1, EventKind.GroupStarted, "group", "vip"), Event(2, EventKind.NodeDead, "peer", "lb1"));
        await portal.UntilAsync(_cluster, s => s.RecentEvents.Any(e => e.Kind == EventKind.NodeDead));
        var nodes = Pictures.Healthy(topology, "lb1").Nodes.Select(n => n with { ReportedAt = now, Report = n.Report! with { At = now } });
        var picture = cluster.Snapshots.Now with { At = now, Nodes = [.. nodes] };
        await portal.Services.GetRequiredService<PictureStore>().AddAsync([(cluster.Head.Id, picture)], CancellationToken.None);

        using var admin = portal.Admin();
        var past = await admin.GetFromJsonAsync<ClusterStatus>(Url(now.AddSeconds(50)));
        Assert.Equal(["start"], past!.Failovers.Select(story => story.Cause));
        Assert.Equal("address-nowhere:vip", past.Problems![0].Key); // the sample's reports have no addresses

        NodeEvent Event(long sequence, string kind, string name, string value) => new()
        {
            Sequence = sequence,
            Order = Microseconds.Since1970(now.AddSeconds(sequence)),
            At = now.AddSeconds(sequence),
            Kind = kind,
            Data = new Dictionary<string, string> { [name] = value },
        };
    }

    [Fact]
    public async Task A_portal_that_leads_a_cluster_again_takes_a_picture_even_if_it_sees_no_change()
    {
        var (time, second) = (new FakeTimeProvider(DateTimeOffset.UtcNow.AddDays(-1)), TimeSpan.FromSeconds(1));
        using var live = new LiveClusters(time, new(Control: null));
        var (cluster, witness) = (await AddAsync(_cluster), await AddAsync(Samples.Name()));
        using var past = ActivatorUtilities.CreateInstance<Past>(portal.Services, live, time);
        cluster.Connected("lb1", () => true);
        await past.StartAsync(CancellationToken.None);
        await ShownAsync(cluster, s => s.Nodes[0].Connected, meanwhile: second);

        cluster.ConnectedElsewhere("lb1", connected: true);
        cluster.Connected("lb1", () => false);
        foreach (var node in (string[])["lb1", "lb2"]) // two pictures of another cluster enclose a whole turn
        {
            time.Advance(second);
            witness.Connected(node, () => true);
            time.Advance(second);
            await ShownAsync(witness, s => s.Nodes.Single(n => n.Name == node).Connected);
        }

        var theirs = cluster.Snapshots.Now with { At = time.GetUtcNow(), Nodes = [] };
        await portal.Services.GetRequiredService<PictureStore>().AddAsync([(cluster.Head.Id, theirs)], CancellationToken.None);
        time.Advance(second);
        cluster.Connected("lb1", () => true);
        time.Advance(second);
        await ShownAsync(cluster, s => s.Nodes.Count > 0);
        await past.StopAsync(CancellationToken.None);

        async Task<LiveCluster> AddAsync(string name)
        {
            await portal.CreateAsync(Samples.Topology(name));
            live.Put(portal.Live.Find(name)!.Head, []);
            return live.Find(name)!;
        }

        Task ShownAsync(LiveCluster of, Func<ClusterStatus, bool> isSo, TimeSpan meanwhile = default)
        {
            return Wait.UntilAsync(
                async () =>
                {
                    time.Advance(meanwhile);
                    return await past.AtAsync(of, time.GetUtcNow(), CancellationToken.None) is { } picture && isSo(picture);
                },
                "the past shows it");
        }
    }

    [Fact]
    public async Task A_quiet_cluster_gets_no_further_picture_and_its_past_is_known_as_long_as_a_portal_watched()
    {
        var time = new FakeTimeProvider(DateTimeOffset.UtcNow.AddDays(-1));
        using var live = new LiveClusters(time, new(Control: null));
        await portal.CreateAsync(Samples.Topology(_cluster));
        live.Put(portal.Live.Find(_cluster)!.Head, []);
        var cluster = live.Find(_cluster)!;
        var pictures = portal.Services.GetRequiredService<PictureStore>();
        using var past = ActivatorUtilities.CreateInstance<Past>(portal.Services, live, time);
        cluster.Connected("lb1", () => true);
        await past.StartAsync(CancellationToken.None);
        await Wait.UntilAsync(IsConfirmedAsync, "one picture has stood for three minutes");
        await past.StopAsync(CancellationToken.None);

        var (_, until) = (await pictures.FindAsync(cluster.Head.Id, time.GetUtcNow(), default))!.Value;
        Assert.True((await past.AtAsync(cluster, until, default))!.Nodes[0].Connected);
        Assert.Null(await past.AtAsync(cluster, until.AddMinutes(10), default));

        async Task<bool> IsConfirmedAsync()
        {
            time.Advance(TimeSpan.FromSeconds(10));
            var newest = await pictures.FindAsync(cluster.Head.Id, time.GetUtcNow(), default);
            return newest?.Until - newest?.Status.At >= TimeSpan.FromMinutes(3);
        }
    }

    /// <summary>A picture is taken within about a second, on an idle machine; asked until it is there.</summary>
    private async Task<DateTimeOffset> KeptAsync(Func<ClusterStatus, bool> isSo)
    {
        using var admin = portal.Admin();
        var deadline = DateTimeOffset.UtcNow.AddMinutes(4);
        while (DateTimeOffset.UtcNow < deadline)
        {
            var now = DateTimeOffset.UtcNow;
            using var answer = await admin.GetAsync(Url(now));
            if (answer.IsSuccessStatusCode && isSo((await answer.Content.ReadFromJsonAsync<ClusterStatus>())!))
                return now;
            await Task.Delay(200);
        }

        throw new TimeoutException("No such picture was kept.");
    }

    private string Url(DateTimeOffset at) => $"/api/v1/clusters/{_cluster}/status?at={Uri.EscapeDataString(at.ToString("O"))}";
}
