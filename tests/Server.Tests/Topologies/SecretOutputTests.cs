using System.Net;
using System.Net.Http.Json;
using ClusterPortal.Server.Data;
using ClusterPortal.Server.Tests.Trials;
using ClusterPortal.Server.Topologies;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Microsoft.Extensions.DependencyInjection;
using Npgsql;

namespace ClusterPortal.Server.Tests.Topologies;

/// <summary>A cluster with a secret in every place that can hold one. Each contains the same word, which may appear nowhere.</summary>
[Collection(PortalCollection.Name)]
public sealed class SecretOutputTests(PortalFixture portal) : IDisposable
{
    private const string Word = "hunter";

    private readonly string _name = Samples.Name();
    private readonly HttpClient _admin = portal.Admin();

    private string Url => "/api/v1/clusters/" + _name;

    public void Dispose() => _admin.Dispose();

    [Fact]
    public async Task No_answer_and_no_table_holds_a_secret_but_the_agent_gets_them_all()
    {
        var first = await portal.CreateAsync(Topology(1));
        (await portal.ChangeAsync(_name, _ => Topology(2))).EnsureSuccessStatusCode();
        await using var agent = await TestAgent.ConnectAsync(portal, _name, "lb1");
        var revision = (await agent.HelloAsync()).Revision!;
        Assert.Equal(CanonicalJson.Write(Topology(2)), revision.Document);
        Assert.Equal(RevisionVerdict.Valid, RevisionSigning.Verify(revision, agent.Identity.PortalKey));
        await FailAsync(agent, $"login with {Word}2-bind failed");

        using var viewer = portal.With(await portal.TokenAsync(Roles.Viewer));
        string[] paths =
        [
            "topology", "status", "events", "groups", "groups/app", "fence-devices", "virtual-services",
            "virtual-services/http/real-servers", "revisions/1", "revisions/2", "revisions/2/diff", "revisions/1/diff?from=2",
            .. ExportService.Formats.Select(f => "export/" + f),
        ];
        foreach (var path in paths)
            AssertClean(await viewer.GetStringAsync($"{Url}/{path}"));
        using var watch = new StreamReader(await viewer.GetStreamAsync(Url + "/watch?since=0"));
        for (var seen = 0; seen < 2 && await watch.ReadLineAsync() is { } line; AssertClean(line))
            seen += line.Contains("\"changes\":[", StringComparison.Ordinal) ? 1 : 0;
        Assert.Contains("login with *** failed", await viewer.GetStringAsync(Url + "/events"), StringComparison.Ordinal);

        using var stale = await PutAsync(Topology(3), first, "");
        Assert.Equal(HttpStatusCode.PreconditionFailed, stale.StatusCode);
        AssertClean(await stale.Content.ReadAsStringAsync());
        AssertClean(await DumpAsync());
    }

    [Fact]
    public async Task What_was_read_can_be_saved_and_planned_without_touching_a_secret()
    {
        var etag = await portal.CreateAsync(Topology(1));
        await using var lb1 = await PlayedAgent.StartAsync(portal, Topology(1), "lb1", "lb1");
        await portal.UntilAsync(_name, s => s.Nodes[0].Report is not null);
        var read = CanonicalJson.Read(await _admin.GetStringAsync(Url + "/topology")) with { Description = "edited" };

        Assert.Empty((await PlanAsync(read, etag)).Nodes.SelectMany(n => n.Steps));
        var steps = (await PlanAsync(Topology(2), etag)).Nodes.SelectMany(n => n.Steps).Select(s => s.Command).ToList();
        Assert.Contains("mount -t cifs -o 'user=u,password=***,ro' //nas/a /srv", steps);
        steps.ForEach(AssertClean);

        (await PutAsync(read, etag, "")).EnsureSuccessStatusCode();
        Assert.Equal(CanonicalJson.Write(Topology(1) with { Description = "edited" }), portal.Live.Find(_name)!.Head.Revision.Document);
    }

    [Fact]
    public async Task Marking_a_parameter_hides_its_past_and_unmarking_does_not_reveal_it()
    {
        var plain = Samples.Topology(_name) with { FenceDevices = [Device(("licence", Word), ("dsn", $"user=u password={Word}"))] };
        await portal.CreateAsync(plain);
        var past = DateTimeOffset.UtcNow.AddHours(-1);
        var cluster = portal.Live.Find(_name)!;
        await portal.Services.GetRequiredService<PictureStore>()
            .AddAsync([(cluster.Head.Id, cluster.Snapshots.Now with { At = past, Topology = plain })], CancellationToken.None);

        (await MarkAsync(["licence", "dsn"])).EnsureSuccessStatusCode();
        Assert.Equal(plain.FenceDevices[0].Parameters.Values.Order(), cluster.Head.Topology.FenceDevices[0].Parameters.Values.Order());
        foreach (var path in (string[])["revisions/1", "export/json?revision=1", $"status?at={past.AddSeconds(5).UtcDateTime:O}"])
            AssertClean(await _admin.GetStringAsync($"{Url}/{path}"));

        using var unmarked = await MarkAsync(["dsn"]);
        Assert.Equal(HttpStatusCode.BadRequest, unmarked.StatusCode);
        Assert.Contains("/fenceDevices/0/parameters/licence", await unmarked.Content.ReadAsStringAsync(), StringComparison.Ordinal);

        Task<HttpResponseMessage> MarkAsync(string[] names) =>
            portal.ChangeAsync(_name, t => t with { FenceDevices = [t.FenceDevices[0] with { SecretParameters = names }] });
    }

    private static void AssertClean(string text) => Assert.DoesNotContain(Word, text, StringComparison.Ordinal);

    private async Task FailAsync(TestAgent agent, string reason)
    {
        await agent.EventsAsync(TestAgent.Event(1, EventKind.GroupFailed, 0, ("group", "app"), ("resource", "ldap"), ("reason", reason)));
        var report = Pictures.Report(Topology(2), "lb1", "lb1", 2, 1);
        await agent.ReportAsync(report with { Groups = [.. report.Groups.Select(g => g with { Error = reason })] });
        await portal.UntilAsync(_name, s => s.Nodes[0].Report is not null);
    }

    /// <summary>Every row of every table as text.</summary>
    private async Task<string> DumpAsync()
    {
        await using var connection = await portal.ConnectAsync();
        await using var command = new NpgsqlCommand(
            """
            SELECT string_agg(query_to_xml(format('SELECT t::text FROM %I t', tablename), true, false, '')::text, '')
            FROM pg_tables WHERE schemaname = 'public' AND tablename <> 'pictures'
            """,
            connection);
        var dump = (string)(await command.ExecuteScalarAsync())!;
        Assert.Contains("login with *** failed", dump, StringComparison.Ordinal);
        return dump;
    }

    private async Task<TopologyPlan> PlanAsync(ClusterTopology topology, string etag)
    {
        using var answer = await PutAsync(topology, etag, "?dryRun=true");
        AssertClean(await answer.EnsureSuccessStatusCode().Content.ReadAsStringAsync());
        return (await answer.Content.ReadFromJsonAsync<TopologyPlan>())!;
    }

    private async Task<HttpResponseMessage> PutAsync(ClusterTopology topology, string etag, string query)
    {
        using var request = new HttpRequestMessage(HttpMethod.Put, $"{Url}/topology{query}") { Content = PortalFixture.Json(topology) };
        request.Headers.TryAddWithoutValidation("If-Match", etag);
        return await _admin.SendAsync(request);
    }

    private ClusterTopology Topology(int version)
    {
        var (sample, s) = (Samples.Topology(_name), $"{Word}{version}-");
        var check = new HealthCheck
        {
            Type = CheckType.Negotiate,
            Service = "http",
            Request = $"/up?token={s}query&full=1",
            Login = "probe",
            Password = s + "check",
        };
        var program = new HealthCheck { Type = CheckType.Command, Command = ["/bin/probe", "--password", s + "probe"] };
        return sample with
        {
            Groups = [sample.Groups[0], Application(s)],
            VirtualServices =
            [
                sample.VirtualServices[0] with
                {
                    Check = check,
                    FallbackCommand = ["/bin/page", $"--token={s}a", $"--token={s}b"],
                    RealServers = [new RealServer { Address = "192.0.2.21", Check = program }],
                },
            ],
            FenceDevices =
                [Device(("hexadecimal_kg", s + "kg"), ("api_key", s + "api"), ("pin", s + "pin")) with { SecretParameters = ["pin"] }],
            Alerts = new() { Webhooks = [$"http://127.0.0.1:{portal.Address.Port}/hook/{s}hook"] },
        };
    }

    private static Group Application(string s) => new()
    {
        Name = "app",
        Resources =
        [
            new FilesystemResource
            {
                Name = "share",
                Device = "//nas/a",
                Directory = "/srv",
                FsType = "cifs",
                Options = $"user=u,password={s}cifs,ro",
            },
            new OcfResource { Name = "ldap", Type = "slapd", Parameters = Parameters(("bindpw", s + "bind"), ("u", $"ldap://u:{s}@db")) },
            new LsbResource { Name = "old", Script = "old", Arguments = [$"secret={s}lsb"] },
            new CommandResource { Name = "job", Start = ["/bin/sh", "-c", $"PGPASSWORD={s}sh psql"], Stop = ["/bin/true"] },
        ],
        Notify = [new NotifyHook { On = NotifyEvent.Start, Command = ["curl", "-H", $"Authorization: Bearer {s}notify"] }],
    };

    private static FenceDevice Device(params (string Name, string Value)[] parameters) =>
        new() { Name = "bmc", Agent = "fence_ipmilan", Nodes = ["lb1"], Parameters = Parameters(parameters) };

    private static Dictionary<string, string> Parameters(params (string Name, string Value)[] parameters) =>
        parameters.ToDictionary(p => p.Name, p => p.Value, StringComparer.Ordinal);
}
