using System.Net;
using System.Net.Http.Json;
using System.Text;
using ClusterPortal.Server.Data;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Microsoft.Extensions.DependencyInjection;

namespace ClusterPortal.Server.Tests.Topologies;

/// <summary>Revision 1 holds a value in clear that is marked as secret afterwards.</summary>
[Collection(PortalCollection.Name)]
public sealed class SecretMarkTests(PortalFixture portal) : IDisposable
{
    private const string Word = "hunter";

    private static readonly Dictionary<string, string> Pin = new(StringComparer.Ordinal) { ["pin"] = Word };

    private readonly string _name = Samples.Name();
    private readonly HttpClient _admin = portal.Admin();

    private string Url => "/api/v1/clusters/" + _name;

    private ClusterHead Head => portal.Live.Find(_name)!.Head;

    public void Dispose() => _admin.Dispose();

    [Fact]
    public async Task A_rollback_keeps_the_marks()
    {
        await portal.CreateAsync(Topology(marks: null));
        (await portal.ChangeAsync(_name, _ => Topology(["pin"]) with { Description = "marked" })).EnsureSuccessStatusCode();

        (await SendAsync(HttpMethod.Post, "revisions/1/rollback")).EnsureSuccessStatusCode();
        await AssertHiddenAsync();
        Assert.Equal(CanonicalJson.Write(Topology(["pin"])), Head.Revision.Document);
    }

    [Fact]
    public async Task The_past_stays_hidden_after_the_marked_parameters_are_gone()
    {
        var first = await portal.CreateAsync(Topology(marks: null));
        var (past, picture) = (DateTimeOffset.UtcNow.AddHours(-1), portal.Live.Find(_name)!.Snapshots.Now);
        await portal.Services.GetRequiredService<PictureStore>().AddAsync([(Head.Id, picture with { At = past })], CancellationToken.None);
        (await portal.ChangeAsync(_name, _ => Topology(["pin"]))).EnsureSuccessStatusCode();
        (await portal.ChangeAsync(_name, _ => Samples.Topology(_name))).EnsureSuccessStatusCode();

        await AssertHiddenAsync($"status?at={past.AddSeconds(5).UtcDateTime:O}");
        using var stale = await SendAsync(HttpMethod.Put, "topology", CanonicalJson.Write(Samples.Topology(_name)), first);
        Assert.Equal(HttpStatusCode.PreconditionFailed, stale.StatusCode);
        Assert.DoesNotContain(Word, await stale.Content.ReadAsStringAsync(), StringComparison.Ordinal);

        (await SendAsync(HttpMethod.Post, "revisions/1/rollback")).EnsureSuccessStatusCode();
        await AssertHiddenAsync();
        Assert.Equal(CanonicalJson.Write(Topology(["pin"])), Head.Revision.Document);
    }

    [Theory]
    [InlineData("""{"secretParameters":null}""")]
    [InlineData("""{"secretParameters":[],"parameters":{"ip":"192.0.2.9"}}""")]
    [InlineData("""{"secretParameters":null,"name":"other"}""")]
    public async Task A_patch_drops_a_mark_only_with_the_value(string patch)
    {
        await portal.CreateAsync(Topology(["pin"]));
        using var refused = await SendAsync(HttpMethod.Patch, "fence-devices/bmc", patch);
        Assert.Equal(HttpStatusCode.BadRequest, refused.StatusCode);
        Assert.Contains("/fenceDevices/0/parameters/pin", await refused.Content.ReadAsStringAsync(), StringComparison.Ordinal);

        (await SendAsync(HttpMethod.Patch, "fence-devices/bmc", """{"name":"ilo"}""")).EnsureSuccessStatusCode();
        Assert.Equal(Word, Head.Topology.FenceDevices[0].Parameters["pin"]);
        const string Entered = """{"secretParameters":null,"parameters":{"pin":"public"}}""";
        (await SendAsync(HttpMethod.Patch, "fence-devices/ilo", Entered)).EnsureSuccessStatusCode();
        await AssertHiddenAsync();
        Assert.Contains("\"public\"", await _admin.GetStringAsync(Url + "/revisions/3"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_rollout_that_only_adds_marks_ends_when_it_is_taken_back_and_keeps_them()
    {
        await portal.CreateAsync(Topology(marks: null));
        await using var agent = await TestAgent.ConnectAsync(portal, _name, "lb2"); // it never takes the revision, so the rollout waits
        await agent.ReportAsync(Pictures.Report(Head.Topology, "lb2", "lb1") with { MaxGroups = TopologyRules.MaxGroups });
        await portal.UntilAsync(_name, s => s.Nodes[1].Report is not null);
        using var started = await SendAsync(HttpMethod.Put, "topology?trial=true", CanonicalJson.Write(Topology(["pin"])));
        var operation = (await started.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<ClusterOperation>())!;
        (await _admin.PostAsync($"{Url}/operations/{operation.Id}/cancel", content: null)).EnsureSuccessStatusCode();

        Assert.Equal(OperationState.Cancelled, (await portal.EndedAsync(_name, operation)).State);
        Assert.Equal((3, null), (Head.Revision.Number, Head.Trial));
        await AssertHiddenAsync();
    }

    private async Task AssertHiddenAsync(params string[] more)
    {
        var numbers = Enumerable.Range(1, (int)Head.Revision.Number).ToList();
        string[] paths =
        [
            "topology", "fence-devices", "groups", .. more,
            .. numbers.SelectMany(n => new[] { $"revisions/{n}", $"export/json?revision={n}" }),
            .. numbers.SelectMany(n => numbers.Select(from => $"revisions/{n}/diff?from={from}")),
        ];
        foreach (var path in paths)
            Assert.False((await _admin.GetStringAsync($"{Url}/{path}")).Contains(Word, StringComparison.Ordinal), path);
        using var watch = new StreamReader(await _admin.GetStreamAsync(Url + "/watch?since=0"));
        for (var seen = 0; seen < numbers.Count && await watch.ReadLineAsync() is { } line;)
        {
            Assert.DoesNotContain(Word, line, StringComparison.Ordinal);
            seen += line.Contains("\"changes\":[", StringComparison.Ordinal) ? 1 : 0;
        }
    }

    private async Task<HttpResponseMessage> SendAsync(HttpMethod method, string path, string? body = null, string? etag = null)
    {
        using var request = new HttpRequestMessage(method, $"{Url}/{path}");
        request.Content = body is null ? null : new StringContent(body, Encoding.UTF8, "application/json");
        request.Headers.TryAddWithoutValidation("If-Match", etag ?? Head.ETag);
        return await _admin.SendAsync(request);
    }

    private ClusterTopology Topology(string[]? marks)
    {
        var sample = Samples.Topology(_name);
        var application = new OcfResource { Name = "app", Type = "Dummy", Parameters = Pin, SecretParameters = marks };
        return sample with
        {
            Groups = [.. sample.Groups, new Group { Name = "app", Resources = [application] }],
            FenceDevices = [new() { Name = "bmc", Agent = "fence_ipmilan", Nodes = ["lb1"], Parameters = Pin, SecretParameters = marks }],
        };
    }
}
