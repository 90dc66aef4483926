using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net.Http.Headers;
using System.Security.Cryptography;
using System.Text.Json.Nodes;
using ClusterPortal.Agent.Host.Peers.Portal;
using ClusterPortal.Server.Data;
using ClusterPortal.Server.Tests.Contract;
using Microsoft.AspNetCore.SignalR.Client;
using Microsoft.Extensions.Logging.Abstractions;
using Npgsql;

namespace ClusterPortal.Server.Tests.Upgrade;

/// <summary>Today's portal as a process, started with the release's flags on the release's data.</summary>
public abstract class UpgradedPortal(Release release) : IAsyncLifetime
{
    public const string ScrapeToken = "a-scrape-token-of-some-length";

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private readonly ConcurrentQueue<string> _log = new();
    private Process? _portal;
    private Uri? _url;

    /// <value>The recorded requests, asked again before any test could add to the data.</value>
    public JsonObject Answers { get; } = [];

    public Release Release => release;

    public string Folder { get; } = Directory.CreateTempSubdirectory("cpu").FullName;

    protected abstract string[] Flags { get; }

    private PortalAddress Address => PortalAddress.Parse($"unix:{Folder}/socket");

    public async Task InitializeAsync()
    {
        // PostgreSQL may run as another user, who has to reach its directory.
        File.SetUnixFileMode(Folder, File.GetUnixFileMode(Folder) | UnixFileMode.OtherExecute);
        foreach (var name in (string[])["sealing.key", "audit.head"])
            File.Copy(Release.PathOf(name), Path.Combine(Folder, name));
        await LoadAsync();
        var started = DateTimeOffset.UtcNow;
        _portal = Start("--urls", "http://127.0.0.1:0", "--UnixSocket", $"{Folder}/socket", "--Metrics:Token", ScrapeToken);
        await UntilAsync(() => Task.FromResult(_log.Any(line => line.Contains("Application started", StringComparison.Ordinal))));
        var listening = _log.First(line => line.Contains("Now listening on: http://127.0.0.1:", StringComparison.Ordinal));
        _url = new Uri(listening.Split(' ')[^1]);
        using var admin = With(Release.Token("admin"));
        await UntilAsync(async () => (await admin.GetAsync("/readyz")).IsSuccessStatusCode);
        foreach (var (path, _) in Release.Json("answers.json"))
        {
            Answers[path] = JsonNode.Parse(await admin.GetStringAsync(path));
            // On a slow machine, the running portal has logged events of its own by now.
            if (Answers[path] is JsonObject page && page["events"] is JsonArray events)
                events.RemoveAll(logged => (DateTimeOffset)logged!["at"]! >= started);
        }
    }

    public virtual async Task DisposeAsync()
    {
        if (_portal is not null)
        {
            // Not killed: it has to stop its own PostgreSQL.
            Tool.Signal(_portal, "TERM");
            await _portal.WaitForExitAsync().WaitAsync(Patience);
            _portal.Dispose();
        }

        Directory.Delete(Folder, recursive: true);
    }

    public HttpClient With(string? token) => new(new DescribedResponses(
        new SocketsHttpHandler { UseProxy = false, AllowAutoRedirect = false }))
    {
        BaseAddress = _url,
        DefaultRequestHeaders = { Authorization = token is null ? null : new AuthenticationHeaderValue("Bearer", token) },
    };

    /// <summary>As the agent of node a, with the key that it enrolled at the release.</summary>
    public async Task AsAgentAsync(Func<HubConnection, Task> act)
    {
        using var key = ECDsa.Create();
        key.ImportPkcs8PrivateKey(await File.ReadAllBytesAsync(Release.PathOf("agent.key")), out _);
        var signIn = new PortalSignIn(Address, (Guid)Release.Json("agent.json")["identity"]!["agentId"]!, key);
        await using var hub = PortalConnection.Create(Address, signIn.TokenAsync, NullLoggerFactory.Instance);
        await hub.StartAsync();
        await act(hub);
    }

    /// <summary>Runs a command of the portal that has to succeed, and returns all output so far.</summary>
    public async Task<string> RunAsync(params string[] command)
    {
        using var process = Start(command);
        await process.WaitForExitAsync().WaitAsync(Patience);
        Assert.True(process.ExitCode == 0, string.Join('\n', _log));
        return string.Join('\n', _log);
    }

    public async Task UntilAsync(Func<Task<bool>> condition)
    {
        for (var waiting = Stopwatch.StartNew(); !await condition(); await Task.Delay(50))
            Assert.True(waiting.Elapsed < Patience && !_portal!.HasExited, string.Join('\n', _log));
    }

    protected abstract Task LoadAsync();

    private Process Start(params string[] arguments)
    {
        string[] line = [.. PortalProgram.Command, .. arguments, .. Flags];
        var process = Process.Start(new ProcessStartInfo(line[0], line[1..])
        {
            UseShellExecute = false,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })!;
        process.OutputDataReceived += (_, line) => _log.Enqueue(line.Data ?? "");
        process.ErrorDataReceived += (_, line) => _log.Enqueue(line.Data ?? "");
        process.BeginOutputReadLine();
        process.BeginErrorReadLine();
        return process;
    }

    /// <summary>The release's backup, restored into a new data directory.</summary>
    public abstract class FromBackup(Release release) : UpgradedPortal(release)
    {
        protected override string[] Flags => ["--DataDirectory", Folder, "--DataDirectory:Volatile", "true"];

        protected override Task LoadAsync() => RunAsync("restore", Release.PathOf("portal.backup"));
    }

    /// <summary>The release's database, on a server that the portal does not run itself.</summary>
    public abstract class FromDatabase(Release release) : UpgradedPortal(release)
    {
        private readonly string _database = Directory.CreateTempSubdirectory("cpu").FullName;
        private PrivatePostgres? _postgres;

        protected override string[] Flags =>
            ["--ConnectionStrings:Portal", _postgres!.ConnectionString, "--SealingKey", $"{Folder}/sealing.key"];

        public override async Task DisposeAsync()
        {
            await base.DisposeAsync();
            if (_postgres is not null)
                await _postgres.DisposeAsync();
            Directory.Delete(_database, recursive: true);
        }

        protected override async Task LoadAsync()
        {
            _postgres = await PrivatePostgres.StartAsync(_database, durable: false);
            await using var source = NpgsqlDataSource.Create(_postgres.ConnectionString);
            await using var command = source.CreateCommand(Release.Text("portal.sql"));
            await command.ExecuteNonQueryAsync();
        }
    }
}
