using ClusterPortal.Server.Data;
using ClusterPortal.Server.Tests.Accounts;
using ClusterPortal.Server.Tests.Cli;
using ClusterPortal.Shared.Contracts;
using Microsoft.Extensions.DependencyInjection;

namespace ClusterPortal.Server.Tests.Availability;

[Collection(PortalCollection.Name)]
public sealed class SharedIncidentTests(PortalFixture portal)
{
    private readonly string _name = Samples.Name();
    private readonly DateTimeOffset _start = new(DateTime.UtcNow.Date.AddDays(-5));

    [Fact]
    public async Task Each_service_keeps_its_downtime_and_a_past_moment_has_the_same_incidents()
    {
        await portal.CreateAsync(Samples.Topology(_name));
        // Cut off at 9 s, the outage of api would have another cause, and not be joined with that of http.
        await SaveAsync(
        [
            Gap("http", ProblemCode.ServerDown, 0, 3), Gap("api", ProblemCode.NotServed, 4, 8), Gap("api", ProblemCode.ServiceDead, 8, 30),
        ]);
        await using var viewer = new DashboardUser(portal, Roles.Viewer, [_name]);

        var whole = Assert.Single((await viewer.Pages.Incidents(_name, new(20))).Value!.Incidents);
        var then = Assert.Single((await viewer.Pages.Incidents(_name, new(20, At: _start.AddSeconds(9)))).Value!.Incidents);

        Assert.True(whole is { DowntimeMs: 26_000, Shorter: [{ Subject: "http", DowntimeMs: 3_000 }] });
        Assert.True(then is { DowntimeMs: 5_000, EndedAt: null });
        Assert.Empty((await viewer.Pages.Incidents(_name, new(20, At: _start.AddSeconds(-1)))).Value!.Incidents);
        Assert.Matches(@"26(\.0)? s, estimated.*\(http: 3(\.0)? s, estimated\)", await PrintAsync("20"));
    }

    [Theory]
    [InlineData("1002", 1_002)]
    [InlineData("2000", 1_005)]
    public async Task The_command_line_reads_pages_up_to_its_limit_or_their_end(string limit, int rows)
    {
        await portal.CreateAsync(Samples.Topology(_name));
        await SaveAsync(Enumerable.Range(0, 1_005).Select(minute => Gap("http", ProblemCode.ServiceDead, minute * 60, (minute * 60) + 2)));

        var printed = (await PrintAsync(limit)).Split('\n').Where(line => line.Contains("no answer", StringComparison.Ordinal)).ToList();

        Assert.Equal(rows, printed.Count);
        Assert.Distinct(printed, StringComparer.Ordinal);
    }

    private AvailabilitySpan Gap(string service, string code, int from, int to) => new(
        portal.Live.Find(_name)!.Head.Id, "service:" + service, to, ServedState.NotServed, _start.AddSeconds(from), _start.AddSeconds(to))
    {
        Cause = new(code, "no answer"),
    };

    private async Task SaveAsync(IEnumerable<AvailabilitySpan> gaps) =>
        await portal.Services.GetRequiredService<AvailabilityStore>().SaveAsync([.. gaps], default);

    private async Task<string> PrintAsync(string limit)
    {
        using var user = new CliUser();
        user.Variables["CLUSTERPORTAL_URL"] = portal.Address.ToString();
        user.Variables["CLUSTERPORTAL_TOKEN"] = await portal.TokenAsync(Roles.Viewer);
        return await user.OkAsync("availability", _name, "--limit", limit);
    }
}
