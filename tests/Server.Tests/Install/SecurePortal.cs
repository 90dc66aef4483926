using System.Net.Http.Headers;
using System.Net.Http.Json;
using ClusterPortal.Server.Data;
using ClusterPortal.Server.Tests.Contract;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Tests.Install;

/// <summary>A portal process with HTTPS on loopback.</summary>
public sealed class SecurePortal : IAsyncLifetime
{
    private readonly string _database = Directory.CreateTempSubdirectory("cpi").FullName;
    private PrivatePostgres? _postgres;
    private Child? _portal;

    public string Folder { get; } = Directory.CreateTempSubdirectory("cpi").FullName;

    public string Url { get; private set; } = "";

    public string In(string name) => Path.Combine(Folder, name);

    public async Task InitializeAsync()
    {
        _postgres = await PrivatePostgres.StartAsync(_database, durable: false);
        await StartAsync();
    }

    public string[] Line(params string[] arguments) =>
    [
        .. PortalProgram.Command, .. arguments, "--DataDirectory", Folder,
        "--ConnectionStrings:Portal", _postgres!.ConnectionString, "--Downloads:Directory", In("downloads"),
    ];

    /// <summary>Starts it anew, on another port.</summary>
    public async Task StartAsync(params string[] settings)
    {
        _portal?.Dispose();
        _portal = new Child(Line(["--urls", "https://127.0.0.1:0", "--Bootstrap:TokenFile", In("token"), .. settings]));
        Url = (await _portal.SaysAsync("Now listening on")).Split(' ')[^1];
    }

    public async Task<string> NewClusterAsync()
    {
        var name = Samples.Name();
        using var admin = await AdminAsync();
        using var answer = await admin.PostAsync("clusters", PortalFixture.Json(Samples.Topology(name)));
        answer.EnsureSuccessStatusCode();
        return name;
    }

    public async Task<CreatedEnrollmentToken> TokenAsync(string cluster, string node, string kind = "agent")
    {
        using var admin = await AdminAsync();
        using var answer = await admin.PostAsJsonAsync("enrollment-tokens", new { cluster, node, kind });
        return (await answer.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<CreatedEnrollmentToken>())!;
    }

    public async Task ExpireAsync(CreatedEnrollmentToken created)
    {
        await using var source = Npgsql.NpgsqlDataSource.Create(_postgres!.ConnectionString);
        await using var command = source.CreateCommand("update enrollment_tokens set expires_at = created_at where id = $1");
        command.Parameters.AddWithValue(created.Token.Id);
        Assert.Equal(1, await command.ExecuteNonQueryAsync());
    }

    public async Task DisposeAsync()
    {
        _portal?.Dispose();
        if (_postgres is not null)
            await _postgres.DisposeAsync();
        Directory.Delete(Folder, recursive: true);
        Directory.Delete(_database, recursive: true);
    }

    private async Task<HttpClient> AdminAsync()
    {
        var handler = new SocketsHttpHandler { UseProxy = false };
        handler.SslOptions.RemoteCertificateValidationCallback = (_, certificate, _, _) => certificate is not null;
        var admin = new HttpClient(new DescribedResponses(handler)) { BaseAddress = new Uri(Url + "/api/v1/") };
        admin.DefaultRequestHeaders.Authorization =
            new AuthenticationHeaderValue("Bearer", (await File.ReadAllTextAsync(In("token"))).Trim());
        return admin;
    }
}
