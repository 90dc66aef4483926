using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Text;

namespace ClusterPortal.Benchmarks.Fleet;

/// <summary>One portal process with its default settings. Its warnings go to standard error.</summary>
/// <param name="folder">Holds the sealing key and the admin's token, for all portals.</param>
/// <param name="isFirst">It writes the token.</param>
internal sealed class BenchPortal(string program, BenchDatabase database, string folder, bool isFirst) : IDisposable
{
    private readonly HttpClient _http = new() { Timeout = TimeSpan.FromMinutes(10) };
    private Process? _process;

    public Uri Url { get; } = FreeUrl();

    /// <value>More words for its command line.</value>
    public IReadOnlyList<string> Options { get; init; } = [];

    public string Token { get; private set; } = "";

    public string TokenFile => Path.Combine(folder, "token");

    public double CpuMs => _process!.TotalProcessorTime.TotalMilliseconds;

    public long ResidentMebibytes
    {
        get
        {
            _process!.Refresh();
            return _process.WorkingSet64 >> 20;
        }
    }

    /// <summary>Returns when it answers.</summary>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        string[] bootstrap = isFirst ? ["--Bootstrap:TokenFile", TokenFile] : [];
        string[] launcher = program.EndsWith(".dll", StringComparison.Ordinal) ? ["dotnet"] : [];
        string[] command =
        [
            .. launcher, program, "--urls", Url.ToString(), "--ConnectionStrings:Portal", database.ConnectionString,
            "--SealingKey", Path.Combine(folder, "sealing.key"), .. bootstrap, .. Options,
        ];
        var start = new ProcessStartInfo(command[0], command[1..]) { UseShellExecute = false, RedirectStandardOutput = true };
        _process = Process.Start(start)!;
        _process.OutputDataReceived += (_, e) =>
        {
            if (e.Data?.Split(':')[0] is "warn" or "fail" or "crit")
                Console.Error.WriteLine(e.Data);
        };
        _process.BeginOutputReadLine();
        while (!await AnswersAsync("healthz", cancellationToken))
            await Task.Delay(100, cancellationToken);
        Token = (await File.ReadAllTextAsync(TokenFile, cancellationToken)).Trim();
    }

    public async Task ReadyAsync(CancellationToken cancellationToken)
    {
        while (!await AnswersAsync("readyz", cancellationToken))
            await Task.Delay(200, cancellationToken);
    }

    public void Kill()
    {
        _process?.Kill();
        _process?.WaitForExit();
        _process?.Dispose();
        _process = null;
    }

    /// <summary>As an admin, below /api/v1. It waits while the rate limit refuses.</summary>
    public async Task<(string Body, string? ETag)> AskAsync(
        HttpMethod method, string path, string? json, string? etag, CancellationToken cancellationToken)
    {
        while (true)
        {
            using var request = new HttpRequestMessage(method, new Uri(Url, "api/v1/" + path));
            request.Headers.Authorization = new("Bearer", Token);
            request.Content = json is null ? null : new StringContent(json, Encoding.UTF8, "application/json");
            if (etag is not null)
                request.Headers.IfMatch.ParseAdd(etag);
            using var answer = await _http.SendAsync(request, cancellationToken);
            var body = await answer.Content.ReadAsStringAsync(cancellationToken);
            if (answer.IsSuccessStatusCode)
                return (body, answer.Headers.ETag?.Tag);
            if (answer.StatusCode != HttpStatusCode.TooManyRequests)
                throw new InvalidOperationException($"{method} {path}: {body}");
            await Task.Delay(500, cancellationToken);
        }
    }

    public void Dispose()
    {
        Kill();
        _http.Dispose();
    }

    /// <summary>Below the ephemeral ports, which the agents' own connections take while the portal is down.</summary>
    private static Uri FreeUrl()
    {
        while (true)
        {
            try
            {
                using var listener = new TcpListener(IPAddress.Loopback, Random.Shared.Next(20_000, 32_000));
                listener.Start();
                return new($"http://{listener.LocalEndpoint}");
            }
            catch (SocketException e) when (e.SocketErrorCode == SocketError.AddressAlreadyInUse)
            {
                // Another one.
            }
        }
    }

    private async Task<bool> AnswersAsync(string path, CancellationToken cancellationToken)
    {
        if (_process!.HasExited)
            throw new InvalidOperationException($"The portal ended with status {_process.ExitCode}.");
        try
        {
            using var answer = await _http.GetAsync(new Uri(Url, path), cancellationToken);
            return answer.IsSuccessStatusCode;
        }
        catch (HttpRequestException)
        {
            return false;
        }
    }
}
