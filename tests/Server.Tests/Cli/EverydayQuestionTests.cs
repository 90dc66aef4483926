using System.Net;
using System.Text;
using ClusterPortal.Client.Shell.Verbs;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Tests.Cli;

/// <summary>What an administrator types without having read the reference.</summary>
[Collection(PortalCollection.Name)]
[Trait("Suite", "extended")]
public sealed class EverydayQuestionTests(PortalFixture portal) : IAsyncLifetime
{
    private readonly CliUser _user = new();
    private readonly string _name = Samples.Name();

    public async Task InitializeAsync()
    {
        _user.Variables["CLUSTERPORTAL_URL"] = portal.Address.ToString();
        _user.Variables["CLUSTERPORTAL_TOKEN"] = await portal.TokenAsync(Roles.Admin);
        await portal.CreateAsync(Samples.Topology(_name));
    }

    public Task DisposeAsync()
    {
        _user.Dispose();
        return Task.CompletedTask;
    }

    [Fact]
    public async Task The_VIPs_of_all_clusters_are_one_list()
    {
        var other = Samples.Name();
        await portal.CreateAsync(Samples.Topology(other));

        var all = (await _user.JsonAsync("get", "vips")).AsArray().Select(row => $"{row!["address"]} {row["cluster"]}").ToList();
        Assert.Contains($"192.0.2.100 {_name}", all, StringComparer.Ordinal);
        Assert.Contains($"192.0.2.100 {other}", all, StringComparer.Ordinal);
        Assert.Single((await _user.JsonAsync("get", "vips", "-c", other)).AsArray());
        await _user.FailsAsync(6, "nowhere", "get", "vips", "-c", "nowhere");
    }

    [Fact]
    public async Task A_token_is_deleted_by_a_name_that_only_it_has()
    {
        await _user.OkAsync("create", "token", _name, "--secret-file", _user.PathOf("token1"));
        await _user.OkAsync("delete", "token", _name);
        await _user.FailsAsync(6, "There is no token", "delete", "token", _name);

        await _user.OkAsync("create", "token", _name, "--secret-file", _user.PathOf("token2"));
        await _user.OkAsync("create", "token", _name, "--secret-file", _user.PathOf("token3"));
        await _user.FailsAsync(2, "Several tokens", "delete", "token", _name);
    }

    [Fact]
    public async Task Lists_begin_at_the_time_that_is_given()
    {
        Assert.NotEmpty((await _user.JsonAsync("get", "audit", "--since", "1h")).AsArray());
        Assert.Empty((await _user.JsonAsync("get", "audit", "--since", "2999-01-01")).AsArray());
        Assert.Empty((await _user.JsonAsync("events", _name, "--since", "2999-01-01")).AsArray());
        await _user.FailsAsync(2, "--since takes a time", "events", _name, "--since", "last night");
    }

    [Fact]
    public Task An_argument_that_was_not_UTF8_is_refused() =>
        _user.FailsAsync(2, "not UTF-8", "add", "hook", "/bin/echo f\uFFFDr", "-c", _name);

    [Theory]
    [InlineData("30m", 30)]
    [InlineData("12h", 12 * 60)]
    [InlineData("2d", 48 * 60)]
    [InlineData("7:45", 15)]
    [InlineData("22:00", 10 * 60)]
    [InlineData("2027-01-04 22:00", 10 * 60)]
    [InlineData("2027-01-05", 8 * 60)]
    [InlineData("99999999d", null)]
    [InlineData("-1h", null)]
    public void A_time_is_an_age_or_a_local_time(string text, int? minutesAgo)
    {
        var now = new DateTimeOffset(new DateTime(2027, 1, 5, 8, 0, 0, DateTimeKind.Local));

        Assert.Equal(minutesAgo, (int?)(now - SinceFlag.Read(text, now))?.TotalMinutes);
    }

    [Fact]
    public async Task Adding_a_check_again_changes_its_interval()
    {
        const string add = "add check http://127.0.0.1/health";
        var cluster = await EditedCluster.PairAfterAsync(add, add + " --interval 5s");

        Assert.Equal(5_000, Assert.Single(cluster.Topology.Groups[0].Conditions!).IntervalMs);
    }

    [Fact]
    public async Task Real_servers_add_themselves_at_once_and_replace_none()
    {
        var added = await Task.WhenAll(AddAsync("192.0.2.31"), AddAsync("192.0.2.32"), AddAsync("192.0.2.33"));

        Assert.All(added, status => Assert.Equal(HttpStatusCode.OK, status));
        Assert.Equal(HttpStatusCode.PreconditionFailed, await AddAsync("192.0.2.31"));
        Assert.Equal(5, portal.Live.Find(_name)!.Head.Topology.VirtualServices[0].RealServers.Count);
    }

    private async Task<HttpStatusCode> AddAsync(string address)
    {
        using var admin = portal.Admin();
        var path = $"/api/v1/clusters/{_name}/virtual-services/http/real-servers/{address}:80";
        using var request = new HttpRequestMessage(HttpMethod.Put, path);
        request.Content = new StringContent($$"""{"address":"{{address}}"}""", Encoding.UTF8, "application/json");
        request.Headers.Add("If-None-Match", "*");
        using var answer = await admin.SendAsync(request);
        return answer.StatusCode;
    }
}
