using System.Diagnostics;
using System.Net;
using System.Net.Http.Headers;
using System.Net.Http.Json;
using System.Text.Json;
using ClusterPortal.Agent.Host.Peers.Portal;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Server.Data;
using ClusterPortal.Server.Tests.Contract;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Xunit.Abstractions;

namespace ClusterPortal.Server.Tests.Real;

/// <summary>
/// Real agents a, b and c on hosts of their own, and a portal process over a PostgreSQL that outlives it. The address is a's, b stands by; an observer asks
/// for it all the time. Spoken to over the portal's Unix socket, as the agents do.
/// </summary>
public sealed class RealCluster : IAsyncDisposable
{
    private const string Name = "real";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("cpr");
    private readonly DirectoryInfo _database = Directory.CreateTempSubdirectory("cpr");
    private readonly AgentCluster _agents = new(hosts: 3);
    private PrivatePostgres? _postgres;
    private Process? _portal;
    private HttpClient? _api;

    public RealCluster()
    {
        _ = _agents.Observer; // from the first start on
        _agents.Wrapper = host =>
        [
            "env", "CLUSTERPORTAL_SIMULATE_IPVS=1", $"PATH={_folder.FullName}:{Environment.GetEnvironmentVariable("PATH")}",
            "sh", "-c", "exec \"$@\" --config \"$0\"", SettingsOf(host),
        ];
        Job = new LabJob(Network, _folder.FullName);
        Topology = Declare();
    }

    public ClusterTopology Topology { get; set; }

    /// <value>A program that the group "job" runs.</value>
    public LabJob Job { get; }

    /// <summary>A story with a cluster of its own, which must leave the address where it was; told with all logs when it goes wrong.</summary>
    public static async Task TellAsync(ITestOutputHelper output, Func<RealCluster, Task> story)
    {
        var alone = new SharedRealCluster();
        await alone.TellAsync(output, story);
        await alone.DisposeAsync();
    }

    public TestNetwork Network => _agents.Network;

    /// <value>The text of every agent's agent.conf.</value>
    public string AgentSettings { get; init; } = "";

    /// <value>As an admin, below /api/v1/.</value>
    public HttpClient Api => _api!;

    /// <value>Of the database that the portal uses from its next start on.</value>
    public string ConnectionString { get; set; } = "";

    /// <value>An admin's token, until the portal's next start.</value>
    public string TokenFile => Path.Combine(_folder.FullName, "token");

    private string PortalLog => Path.Combine(_folder.FullName, "log");

    public PortalAddress Address => PortalAddress.Parse("unix:" + Path.Combine(_folder.FullName, "s"));

    public AgentCluster Agents => _agents;

    public async Task StartEmptyPortalAsync()
    {
        _postgres = await PrivatePostgres.StartAsync(_database.FullName, durable: false);
        ConnectionString = _postgres.ConnectionString;
        await StartPortalAsync();
    }

    public async Task EnrolAllAsync()
    {
        await StartEmptyPortalAsync();
        using (var created = await _api!.PostAsync("clusters", PortalFixture.Json(Topology)))
            Assert.True(created.IsSuccessStatusCode, await created.Content.ReadAsStringAsync());
        foreach (var host in Network.Hosts)
            await EnrolAsync(host);
    }

    public async Task StartAsync()
    {
        await EnrolAllAsync();
        await WholeAsync();
        foreach (var group in Topology.Groups.Select(g => g.Name))
        {
            // On a busy machine b and c may have formed the cluster before a came, and failback is off.
            if (Runs(await UntilAsync(s => Runs(s, "a", group) || Runs(s, "b", group), $"{group} runs"), "a", group))
                continue;
            await DoAsync(OperationKind.Move, new { group, target = "a" });
            await DoAsync(OperationKind.Release, new { group });
        }
    }

    public async Task StartPortalAsync()
    {
        var token = TokenFile;
        File.Delete(token); // each start writes a new one
        string[] line = [.. PortalProgram.Command, "--urls", "http://127.0.0.1:0"];
        var start = new ProcessStartInfo(line[0], line[1..])
        {
            UseShellExecute = false,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        start.Environment["ConnectionStrings__Portal"] = ConnectionString;
        start.Environment["SealingKey"] = Path.Combine(_folder.FullName, "sealing.key");
        start.Environment["UnixSocket"] = Address.Text["unix:".Length..];
        start.Environment["Bootstrap__TokenFile"] = token;
        start.Environment["Agents__FullReportsUpTo"] = "0"; // as in a large fleet
        _portal = Process.Start(start)!;
        _portal.OutputDataReceived += Write;
        _portal.ErrorDataReceived += Write;
        _portal.BeginOutputReadLine();
        _portal.BeginErrorReadLine();
        _api?.Dispose();
        _api = new HttpClient(new DescribedResponses(Address.CreateHandler())) { BaseAddress = new Uri(Address.Root, "api/v1/") };
        await Wait.UntilAsync(async () => File.Exists(token) && await AnswersAsync(), () => "the portal does not answer");
        _api.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", (await File.ReadAllTextAsync(token)).Trim());
    }

    /// <param name="signal">KILL or TERM.</param>
    public async Task EndPortalAsync(string signal)
    {
        using (var kill = Process.Start("kill", ["-" + signal, $"{_portal!.Id}"]))
            await kill.WaitForExitAsync();
        await _portal.WaitForExitAsync().WaitAsync(Wait.Patience);
        _portal.Dispose();
        _portal = null;
    }

    /// <summary>Begins to apply a change of the newest revision on trial.</summary>
    public async Task<Guid> ApplyAsync(ClusterTopology topology)
    {
        using var answer = await PutAsync(topology, "?trial=true&allow=stop");
        return (await answer.Content.ReadFromJsonAsync<ClusterOperation>())!.Id;
    }

    /// <summary>While this is told every node can be cut off. At all other times a busy machine that starves an agent would cost it its host.</summary>
    public async Task WithPowerAsync(Func<Task> story)
    {
        (await PutAsync(Topology with { FenceDevices = [LabPower.Device(Network, _folder.FullName, ["a", "b", "c"])] })).Dispose();
        await WholeAsync();
        await story();
        (await PutAsync(Topology)).Dispose();
        await WholeAsync();
    }

    /// <summary>Asks for an action and waits until it is through.</summary>
    public async Task<ClusterOperation> DoAsync(string kind, object body)
    {
        var ended = await EndedAsync((await BeginAsync(kind, body)).Id);
        Assert.True(ended is { State: OperationState.Done, Error: null }, $"{kind}: {JsonSerializer.Serialize(ended)}");
        Assert.All(ended.Steps, s => Assert.Equal(OperationState.Done, s.State));
        return ended;
    }

    public async Task<ClusterOperation> BeginAsync(string kind, object body)
    {
        using var answer = await _api!.PostAsJsonAsync($"clusters/{Name}/actions/{kind}?allow=stop", body);
        Assert.True(answer.StatusCode == HttpStatusCode.Accepted, $"{kind}: {await answer.Content.ReadAsStringAsync()}");
        Assert.Equal(HttpStatusCode.OK, (await _api!.GetAsync(answer.Headers.Location)).StatusCode);
        return (await answer.Content.ReadFromJsonAsync<ClusterOperation>())!;
    }

    public async Task<ClusterOperation> CancelAsync(ClusterOperation operation)
    {
        using var answer = await _api!.PostAsync($"clusters/{Name}/operations/{operation.Id}/cancel", content: null);
        Assert.Equal(HttpStatusCode.Accepted, answer.StatusCode);
        return await EndedAsync(operation.Id);
    }

    /// <summary>Ends an agent without a word.</summary>
    public void KillAgent(int host) => Tool.Signal(_agents[host], "KILL");

    /// <summary>The agent as it starts with its machine.</summary>
    public void StartAgent(int host)
    {
        File.WriteAllText(SettingsOf(host), AgentSettings);
        _agents.Start(host);
    }

    public async Task<ClusterOperation> EndedAsync(Guid operation) =>
        (await UntilAsync(s => s.Operations.Any(o => o.Id == operation && o.EndedAt is not null), "the operation ends")).Operations.Single(o => o.Id == operation);

    /// <summary>Everybody is there, up to date, and hears the others. One term: a restarted agent's old report does not count.</summary>
    public Task WholeAsync() => UntilAsync(s => InOneView(s) && s.Nodes.All(n =>
        n is { Connected: true, Report.Membership.ViewMembers.Count: 3 }
        && n.Report.RevisionNumber == s.Cluster.Revision && n.Report.Peers.Count(p => p.Up) == 2), "the cluster is whole");

    public async Task<ClusterStatus> UntilAsync(Func<ClusterStatus, bool> isSo, string what)
    {
        ClusterStatus? status = null;
        await Wait.UntilAsync(async () => (status = await _api!.GetFromJsonAsync<ClusterStatus>($"clusters/{Name}/status")) is { } now && isSo(now), () => $"it is not so that {what}: {JsonSerializer.Serialize(status)}");
        return status!;
    }

    /// <summary>A group's history begins up to a few seconds after its first start, and leaves out what has happened before.</summary>
    public Task UntilRecordedAsync() => Wait.UntilAsync(
        async () => (await HistoryAsync()).Total is { ServedMs: > 0 } or { UnverifiedMs: > 0 }, () => "the VIP has no history");

    public async Task<ServiceAvailability> HistoryAsync() =>
        (await Api.GetFromJsonAsync<ClusterAvailability>($"clusters/{Name}/availability?group=vip"))!.Items[0];

    /// <summary>The revisions that a node has ever acted on, as it told the portal.</summary>
    public async Task<IReadOnlyList<string>> AppliedAsync(string node) =>
        [.. (await _api!.GetFromJsonAsync<EventPage>($"clusters/{Name}/events?kind={EventKind.RevisionApplied}&node={node}"))!.Events.Reverse().Select(e => e.Data["revision"])];

    /// <summary>What lies on a node's disk.</summary>
    public RevisionEnvelope RevisionOf(int host) => StateDirectory.Open(StateOf(host)).ReadRevision()!;

    /// <summary>The address is answered by a, and never was by two.</summary>
    public void AssertUnharmed()
    {
        Assert.Empty(_agents.Observer.Doubles);
        _agents.WaitForOwner(1);
    }

    /// <summary>Adapts an adoption command to the nodes, which share one file system and have no route to the portal's URL.</summary>
    public string AdoptionOn(int host, string script)
    {
        const string Written = "clusterportal-agent adopt --portal ";
        var parts = script.Split(Written);
        var afterUrl = parts[1][parts[1].IndexOf(' ', StringComparison.Ordinal)..];
        return $"{parts[0]}{string.Join(' ', AgentProgram.Command)} adopt --state-dir {StateOf(host)} --portal {Address.Text}{afterUrl}";
    }

    public string LogOf(int host) => _agents.LogOf(host);

    public string Logs() => $"== portal\n{File.ReadAllText(PortalLog)}\n{_agents.Logs()}";

    public async ValueTask DisposeAsync()
    {
        using var agents = _agents;
        if (_portal is not null)
            await EndPortalAsync("KILL");
        _api?.Dispose();
        if (_postgres is not null)
            await _postgres.DisposeAsync();
        _folder.Delete(recursive: true);
        _database.Delete(recursive: true);
    }

    public static bool Runs(ClusterStatus status, string node, string group = "vip") => status.Nodes.Single(n => n.Name == node).Report!.Groups.Any(g => g.Group == group && g.State == GroupState.Started);

    private static bool InOneView(ClusterStatus status) => status.Nodes.All(n =>
        n.Report?.Membership is { Quorate: true } view && view.ViewTerm == status.Nodes[0].Report?.Membership.ViewTerm
        && (view.ViewInstalled || view.Coordinator != n.Name));

    private ClusterTopology Declare() => new()
    {
        Name = Name,
        Timing = new Timing { KeepaliveMs = 400, WarntimeMs = 1_500, DeadtimeMs = 4_000, InitdeadMs = 4_000, HoldMs = 5_000 },
        Nodes = [Node("a", 1, NodeRole.Director), Node("b", 2, NodeRole.Director), Node("c", 3, NodeRole.Member)],
        Paths = [new HeartbeatPath { Name = "direct", Kind = PathKind.Unicast, Interface = "eth1" }],
        Groups =
        [
            new Group { Name = "vip", Resources = [new IpResource { Name = "ip", Address = AgentCluster.Vip.ToString() }, new DirectorResource { Name = "table" }], Preferences = [new NodePreference("a", 100)] },
            new Group
            {
                Name = "job", Resources = [Job.Resource], Preferences = [new NodePreference("a", 100), new NodePreference("b", 50)],
                PreferredOnly = true, AcceptManualFailover = true,
            },
        ],
        VirtualServices =
        [
            new VirtualService
            {
                Name = "http", Group = "vip", Address = AgentCluster.Vip.ToString(), Port = 80, Check = new HealthCheck { Type = CheckType.Ping, IntervalMs = 1_000 },
                RealServers = [new RealServer { Address = "10.88.0.4" }], // the host without an agent
            },
        ],
    };

    private static Node Node(string name, int host, NodeRole role) => new() { Name = name, Priority = 100 - host, Roles = [role], Addresses = [new NodeAddress("direct", $"10.88.1.{host}")] };

    public string StateOf(int host) => _agents.StateOf(host);

    public string SettingsOf(int host) => Path.Combine(StateOf(host), "agent.conf");

    public async Task<HttpResponseMessage> PutAsync(ClusterTopology topology, string query = "?allow=stop")
    {
        using var read = await _api!.GetAsync("clusters/" + Name);
        using var request = new HttpRequestMessage(HttpMethod.Put, $"clusters/{Name}/topology{query}") { Content = PortalFixture.Json(topology) };
        request.Headers.IfMatch.Add(read.Headers.ETag!);
        var answer = await _api!.SendAsync(request);
        Assert.True(answer.IsSuccessStatusCode, await answer.Content.ReadAsStringAsync());
        return answer;
    }

    private async Task EnrolAsync(int host)
    {
        var node = $"{"abc"[host - 1]}";
        using var answer = await _api!.PostAsJsonAsync("enrollment-tokens", new { cluster = Name, node });
        var token = (await answer.Content.ReadFromJsonAsync<CreatedEnrollmentToken>())!.Secret;
        await Enrolment.EnrollAsync(StateDirectory.Open(StateOf(host)), Address, token, node, "agent", CancellationToken.None);
        StartAgent(host);
    }

    private async Task<bool> AnswersAsync()
    {
        try
        {
            using var answer = await _api!.GetAsync("/readyz");
            return answer.IsSuccessStatusCode;
        }
        catch (Exception e) when (e is HttpRequestException or IOException)
        {
            return false;
        }
    }

    private void Write(object sender, DataReceivedEventArgs line)
    {
        lock (_folder)
            File.AppendAllText(PortalLog, line.Data + "\n");
    }
}
