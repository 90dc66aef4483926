using System.Net.Http.Headers;
using System.Net.Http.Json;
using ClusterPortal.Server.Agents;
using ClusterPortal.Server.Data;
using ClusterPortal.Server.Live;
using ClusterPortal.Server.Tests.Contract;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Mvc.Testing;
using Microsoft.Extensions.DependencyInjection;
using Npgsql;

namespace ClusterPortal.Server.Tests;

/// <summary>The whole portal on a real port of loopback, with a PostgreSQL of its own.</summary>
public sealed class PortalFixture : WebApplicationFactory<AgentHub>, IAsyncLifetime
{
    private readonly string _directory = Directory.CreateTempSubdirectory("cp").FullName;
    /// <summary>Apart: it belongs to the user that PostgreSQL runs as.</summary>
    private readonly string _database = Directory.CreateTempSubdirectory("cp").FullName;

    private readonly PortalFixture? _first;
    private readonly string? _over;
    private PrivatePostgres? _postgres;
    private string _token = "";

    public PortalFixture()
    {
    }

    private PortalFixture(PortalFixture first, string connectionString) => (_first, _over) = (first, connectionString);

    /// <value>More settings; a portal over another's database inherits them.</value>
    public Dictionary<string, string> Settings { get; } = new(StringComparer.Ordinal);

    public Uri Address => ClientOptions.BaseAddress;

    public LiveClusters Live => Services.GetRequiredService<LiveClusters>();

    /// <value>Of the first portal, for all over its database.</value>
    public string SealingKey => Path.Combine((_first is not null && _over == _first.ConnectionString ? _first : this)._directory, "sealing.key");

    public string FifoPath => Path.Combine(_directory, "control");

    public string ConnectionString => _over ?? _postgres!.ConnectionString;

    /// <summary>A second portal over the same database, with the same keys.</summary>
    public static Task<PortalFixture> BesideAsync(PortalFixture first)
    {
        return OverAsync(first, first.ConnectionString);
    }

    /// <summary>A second portal with the same keys over another database.</summary>
    public static async Task<PortalFixture> OverAsync(PortalFixture first, string connectionString)
    {
        var second = new PortalFixture(first, connectionString);
        if (second.SealingKey != first.SealingKey)
            File.Copy(first.SealingKey, second.SealingKey);
        await second.InitializeAsync();
        return second;
    }

    public async Task InitializeAsync()
    {
        if (_first is null)
            await StartDatabaseAsync();
        UseKestrel(0);
        StartServer();
        await Wait.UntilAsync(() => !Services.GetRequiredService<Database>().Away, "the portal has read its database and listens to it");
        if (_first is not null)
        {
            _token = _first._token;
            return;
        }

        _token = (await File.ReadAllTextAsync(Path.Combine(_directory, "token"))).Trim();
    }

    public async Task StartDatabaseAsync() => _postgres = await PrivatePostgres.StartAsync(_database, durable: false);

    public async Task StopDatabaseAsync() => await _postgres!.DisposeAsync();

    /// <summary>As an admin, by the token of the bootstrap file.</summary>
    public HttpClient Admin() => With(_token);

    public HttpClient Anonymous() => new(new DescribedResponses(
        new SocketsHttpHandler { AllowAutoRedirect = false, Expect100ContinueTimeout = Wait.Patience }))
    {
        BaseAddress = Address,
        Timeout = TimeSpan.FromSeconds(100),
    };

    public HttpClient With(string token)
    {
        var client = Anonymous();
        client.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", token);
        return client;
    }

    public async Task<string> TokenAsync(string role)
    {
        using var admin = Admin();
        var answer = await admin.PostAsJsonAsync("/api/v1/tokens", new { name = "test-" + Guid.NewGuid().ToString("N")[..8], role });
        return (await answer.Content.ReadFromJsonAsync<CreatedToken>())!.Secret;
    }

    /// <summary>Adds a person over REST, or changes one as it is now.</summary>
    public async Task SaveUserAsync(string name, string role, string? password = null)
    {
        using var admin = Admin();
        using var read = await admin.GetAsync($"/api/v1/users/{name}");
        using var request = new HttpRequestMessage(HttpMethod.Put, $"/api/v1/users/{name}") { Content = JsonContent.Create(new { role, password }) };
        if (read.Headers.ETag is { } etag)
            request.Headers.IfMatch.Add(etag);
        else
            request.Headers.IfNoneMatch.Add(EntityTagHeaderValue.Any);
        using var answer = await admin.SendAsync(request);
        Assert.True(answer.IsSuccessStatusCode, await answer.Content.ReadAsStringAsync());
    }

    /// <summary>Deletes over REST what it has read before.</summary>
    public static async Task<HttpResponseMessage> DeleteAsync(HttpClient client, string path)
    {
        using var read = await client.GetAsync(path);
        using var request = new HttpRequestMessage(HttpMethod.Delete, path);
        request.Headers.IfMatch.Add(read.Headers.ETag!);
        return await client.SendAsync(request);
    }

    /// <summary>Creates the cluster over REST and answers its first ETag.</summary>
    public async Task<string> CreateAsync(ClusterTopology topology)
    {
        using var admin = Admin();
        using var answer = await admin.PostAsync("/api/v1/clusters", Json(topology));
        Assert.True(answer.IsSuccessStatusCode, await answer.Content.ReadAsStringAsync());
        return answer.Headers.ETag!.Tag;
    }

    public static StringContent Json(ClusterTopology topology) => new(CanonicalJson.Write(topology), System.Text.Encoding.UTF8, "application/json");

    /// <summary>To the database itself, beside the portal.</summary>
    public async Task<NpgsqlConnection> ConnectAsync()
    {
        var connection = new NpgsqlConnection(ConnectionString);
        await connection.OpenAsync();
        return connection;
    }

    public async Task<int> SqlAsync(string text)
    {
        await using var connection = await ConnectAsync();
        await using var command = new NpgsqlCommand(text, connection);
        return await command.ExecuteNonQueryAsync();
    }

    /// <summary>Changes the newest topology over REST, as it is read there.</summary>
    public async Task<HttpResponseMessage> ChangeAsync(string cluster, Func<ClusterTopology, ClusterTopology> change)
    {
        using var admin = Admin();
        using var read = await admin.GetAsync($"/api/v1/clusters/{cluster}/topology");
        using var request = new HttpRequestMessage(HttpMethod.Put, $"/api/v1/clusters/{cluster}/topology?allow=stop");
        request.Content = Json(change(CanonicalJson.Read(await read.Content.ReadAsStringAsync())));
        request.Headers.IfMatch.Add(read.Headers.ETag!);
        return await admin.SendAsync(request);
    }

    /// <summary>Saves a revision with this description.</summary>
    public async Task<RevisionEnvelope> DescribeAsync(string cluster, string description)
    {
        using var answer = await ChangeAsync(cluster, t => t with { Description = description });
        Assert.True(answer.IsSuccessStatusCode, await answer.Content.ReadAsStringAsync());
        return Live.Find(cluster)!.Head.Revision;
    }

    /// <summary>Starts an action over REST.</summary>
    public async Task<ClusterOperation> ActAsync(string cluster, string kind, object body)
    {
        using var admin = Admin();
        using var answer = await admin.PostAsJsonAsync($"/api/v1/clusters/{cluster}/actions/{kind}?allow=stop", body);
        Assert.True(answer.StatusCode == System.Net.HttpStatusCode.Accepted, await answer.Content.ReadAsStringAsync());
        return (await answer.Content.ReadFromJsonAsync<ClusterOperation>())!;
    }

    public async Task<ClusterOperation> EndedAsync(string cluster, ClusterOperation operation) =>
        (await UntilAsync(cluster, s => s.Operations.Any(o => o.Id == operation.Id && o.EndedAt is not null))).Operations.Single(o => o.Id == operation.Id);

    /// <summary>The first snapshot, from now on, of which this is true.</summary>
    public async Task<ClusterStatus> UntilAsync(string cluster, Func<ClusterStatus, bool> isSo)
    {
        await Wait.UntilAsync(() => Live.Find(cluster) is not null, $"the portal knows {cluster}"); // another replica may have created it
        using var deadline = new CancellationTokenSource(TimeSpan.FromSeconds(90));
        var feed = Live.Find(cluster)!.Snapshots.Watch();
        if (isSo(feed.Now))
            return feed.Now;
        await foreach (var status in feed.Next.WithCancellation(deadline.Token))
        {
            if (isSo(status))
                return status;
        }

        throw new InvalidOperationException("The feed ended.");
    }

    protected override void ConfigureWebHost(IWebHostBuilder builder)
    {
        builder.UseSetting("ConnectionStrings:Portal", ConnectionString);
        builder.UseSetting("SealingKey", SealingKey);
        if (_first is null)
            builder.UseSetting("Bootstrap:TokenFile", Path.Combine(_directory, "token"));
        foreach (var (name, value) in (_first ?? this).Settings)
            builder.UseSetting(name, value);
        builder.UseSetting("Demonstration:Control", FifoPath);
        builder.UseSetting("Metrics:Token", "a-scrape-token-of-some-length");
        builder.UseSetting("Api:RequestsPerSecond", "10000"); // all tests are one admin
    }

    async Task IAsyncLifetime.DisposeAsync()
    {
        await base.DisposeAsync();
        if (_postgres is not null)
            await _postgres.DisposeAsync();
        Directory.Delete(_directory, recursive: true);
        Directory.Delete(_database, recursive: true);
    }
}

[CollectionDefinition(Name)]
public sealed class PortalCollection : ICollectionFixture<PortalFixture>
{
    public const string Name = "portal";
}

/// <summary>A second portal, for tests that mostly wait for its timers, so that they do not hold up the others.</summary>
[CollectionDefinition(Name)]
public sealed class WaitingPortalCollection : ICollectionFixture<PortalFixture>
{
    public const string Name = "waiting portal";
}
