using System.Net.Http.Json;
using System.Net.ServerSentEvents;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Tests.Contract;

[Collection(PortalCollection.Name)]
public sealed class WatchTests(PortalFixture portal)
{
    private readonly string _cluster = Samples.Name();

    [Fact]
    public async Task Every_revision_comes_once_in_order_and_none_is_left_out()
    {
        await portal.CreateAsync(Samples.Topology(_cluster));
        await ChangeAsync(10);
        using var admin = portal.Admin();
        using var answer = await admin.GetAsync($"/api/v1/clusters/{_cluster}/watch?since=0", HttpCompletionOption.ResponseHeadersRead);
        using var deadline = new CancellationTokenSource(TimeSpan.FromSeconds(90));
        var changing = Task.Run(async () =>
        {
            for (var i = 11; i <= 20; i++)
                await ChangeAsync(i);
        });
        var ids = new List<string>();
        await foreach (var item in SseParser.Create(await answer.Content.ReadAsStreamAsync()).EnumerateAsync(deadline.Token))
        {
            ids.Add($"{item.EventType} {item.EventId}");
            if (item.EventType == "revision")
                DescribedResponses.CheckEvent(answer, item.Data);
            if (ids.Count == 13)
                break;
        }

        await changing;
        Assert.Equal(["bookmark 0", .. Enumerable.Range(1, 12).Select(i => $"revision {i}")], ids);
    }

    [Fact]
    public async Task Who_comes_second_is_told_what_the_first_has_changed()
    {
        var etag = await portal.CreateAsync(Samples.Topology(_cluster));
        await ChangeAsync(10);
        using var admin = portal.Admin();
        using var request = new HttpRequestMessage(HttpMethod.Patch, $"/api/v1/clusters/{_cluster}/nodes/web1") { Content = JsonContent.Create(new { priority = 9 }) };
        request.Headers.TryAddWithoutValidation("If-Match", etag);
        using var late = await admin.SendAsync(request);
        Assert.Equal(System.Net.HttpStatusCode.PreconditionFailed, late.StatusCode);
        var problem = await late.Content.ReadFromJsonAsync<Stale>();
        Assert.Equal(("/nodes/web1/priority", "10"), (problem!.Changes[0].Pointer, problem.Changes[0].After));
    }

    private async Task ChangeAsync(int priority)
    {
        using var admin = portal.Admin();
        using var request = new HttpRequestMessage(HttpMethod.Patch, $"/api/v1/clusters/{_cluster}/nodes/web1") { Content = JsonContent.Create(new { priority }) };
        request.Headers.TryAddWithoutValidation("If-Match", portal.Live.Find(_cluster)!.Head.ETag);
        using var answer = await admin.SendAsync(request);
        Assert.True(answer.IsSuccessStatusCode, await answer.Content.ReadAsStringAsync());
    }

    private sealed record Stale(IReadOnlyList<TopologyChange> Changes);
}
