using System.Diagnostics;
using System.Net.Http.Headers;
using System.Text;
using System.Text.RegularExpressions;
using ClusterPortal.Benchmarks.Failover;
using ClusterPortal.Tests.Support;

namespace ClusterPortal.EndToEnd.Tests;

/// <summary>A whole <c>./portal up</c> of its own: data folder, port and namespaces are nobody else's. It ends by SIGTERM, as with Ctrl-C.</summary>
public sealed partial class Demonstration : IAsyncLifetime, IDisposable
{
    /// <summary>The first build of a clean checkout is in it.</summary>
    private static readonly TimeSpan StartLimit = TimeSpan.FromMinutes(8);

    private static readonly TimeSpan StopLimit = TimeSpan.FromSeconds(60);

    private readonly StringBuilder _output = new();
    private Process? _up;

    public string Repository { get; } = FindRepository();

    /// <value>Short: Unix socket paths hold 107 bytes. Readable by PostgreSQL's own user.</value>
    public string Folder { get; } = Directory.CreateTempSubdirectory("cpe").FullName;

    /// <value>The portal has no cluster, and the machines no running agents. See build/empty-demo.</value>
    public bool IsEmpty { get; init; }

    public Lab Lab { get; private set; } = null!;

    public Uri Address { get; private set; } = null!;

    public string SignInLink { get; private set; } = "";

    public HttpClient Api { get; } = new();

    public async Task InitializeAsync()
    {
        File.SetUnixFileMode(Folder, (UnixFileMode)0b111_101_101);
        Address = new Uri($"http://127.0.0.1:{Ports.Reserve()}");
        Environment.SetEnvironmentVariable("PORTAL_DATA", Folder);
        var script = Path.Combine(Repository, "portal");
        Lab = new Lab(script, Folder);
        var complete = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        string[] command = IsEmpty ? [Path.Combine(Repository, "build", "empty-demo")] : [script, "up"];
        var start = new ProcessStartInfo("setsid", command)
        {
            UseShellExecute = false,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        start.Environment["PORTAL_PORT"] = $"{Address.Port}";
        start.Environment["CLUSTERPORTAL_AGENT"] = ""; // the agent that a new user's "up" runs
        _up = new Process { StartInfo = start, EnableRaisingEvents = true };
        _up.OutputDataReceived += (_, e) => Hear(e.Data, complete);
        _up.ErrorDataReceived += (_, e) => Hear(e.Data, complete);
        _up.Exited += (_, _) => complete.TrySetException(new InvalidOperationException("./portal up ended: " + Output()));
        _up.Start();
        _up.StandardInput.Close();
        _up.BeginOutputReadLine();
        _up.BeginErrorReadLine();
        await complete.Task.WaitAsync(StartLimit);
        Api.BaseAddress = new Uri(Address, "/api/v1/");
        await ReadTokenAsync();
    }

    /// <summary>Each start of the portal writes a new one.</summary>
    public async Task ReadTokenAsync() =>
        Api.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", (await File.ReadAllTextAsync(Path.Combine(Folder, "run", "token"))).Trim());

    /// <summary>Asks again and again until the answer is as wanted; says the last answer when it never was.</summary>
    public static async Task<T> UntilAsync<T>(Func<Task<T>> ask, Func<T, bool> wanted, string what, int seconds = 60)
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(seconds));
        while (true)
        {
            var answer = await ask();
            if (wanted(answer))
                return answer;
            if (limit.IsCancellationRequested)
                throw new InvalidOperationException($"Not within {seconds} s: {what}. The last answer: {answer}");
            await Task.Delay(50);
        }
    }

    /// <summary>What a client gets from the virtual address; empty when it gets nothing.</summary>
    public async Task<string> AskServiceAsync()
    {
        try
        {
            return await Lab.DemoAsync(CancellationToken.None, "run", "client", "curl", "-s", "-m", "1", "http://192.168.2.254/lvs_testpage.html");
        }
        catch (InvalidOperationException)
        {
            return "";
        }
    }

    /// <summary>The client sends to this director's MAC address, and gets a page from any real server.</summary>
    public async Task ServedByAsync(string director)
    {
        // See mac() in build/network.sh.
        var mac = director == Lab.Master ? "02:00:c0:a8:02:fa" : "02:00:c0:a8:02:fb";
        await UntilAsync(
            async () => await AskServiceAsync() + await Lab.DemoAsync(CancellationToken.None, "run", "client", "ip", "neighbour"),
            seen => seen.Contains("test Page of", StringComparison.Ordinal)
                && seen.Contains($"192.168.2.254 dev eth0 lladdr {mac}", StringComparison.Ordinal),
            $"a client is served through {director}");
    }

    /// <summary>Waits until all of 60 requests to a port of the VIP are answered, by exactly these servers.</summary>
    public Task AnswersComeFromAsync(string servers, int port = 80) => UntilAsync(
        () => Lab.DemoAsync(CancellationToken.None, "run", "client", "sh", "-c",
            $"(curl -s -m 1 --fail-early 'http://192.168.2.254:{port}/?[1-60]' || echo nobody) | sed 's/.* //' | sort -u | xargs"),
        seen => seen.Trim() == servers, $"the answers on port {port} come from {servers}");

    public async Task DisposeAsync()
    {
        if (_up is { HasExited: false })
        {
            using var kill = Process.Start("kill", ["-TERM", $"{_up.Id}"]);
            await _up.WaitForExitAsync().WaitAsync(StopLimit);
        }

        Dispose();
        AssertNothingIsLeft();
        Directory.Delete(Folder, recursive: true);
    }

    public void Dispose()
    {
        Api.Dispose();
        _up?.Dispose();
    }

    /// <summary>What "up" printed so far, for the message of a test that failed.</summary>
    public string Output()
    {
        lock (_output)
            return _output.ToString();
    }

    [GeneratedRegex(@"Sign in once by: (?<link>\S+)", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 1000)]
    private static partial Regex Link();

    private static string FindRepository()
    {
        var folder = new DirectoryInfo(AppContext.BaseDirectory);
        while (folder is not null && !File.Exists(Path.Combine(folder.FullName, "portal")))
            folder = folder.Parent;
        return folder?.FullName ?? throw new InvalidOperationException("The script \"portal\" is in no folder above the tests.");
    }

    /// <summary>No process of it and no socket; the data folder alone stays.</summary>
    private void AssertNothingIsLeft()
    {
        Assert.False(Directory.Exists(Path.Combine(Folder, "run")));
        var left = Directory.EnumerateDirectories("/proc").Where(p => Path.GetFileName(p).All(char.IsAsciiDigit)).Select(CommandLine).Where(c => c.Contains(Folder, StringComparison.Ordinal));
        Assert.Empty(left);
    }

    private static string CommandLine(string process)
    {
        try
        {
            return File.ReadAllText(Path.Combine(process, "cmdline")).Replace('\0', ' ');
        }
        catch (IOException)
        {
            return ""; // it ended meanwhile
        }
    }

    private void Hear(string? line, TaskCompletionSource complete)
    {
        if (line is null)
            return;
        lock (_output)
            _output.AppendLine(line);
        if (Link().Match(line) is { Success: true } match)
            SignInLink = match.Groups["link"].Value;
        if (line.StartsWith("Ctrl-C stops", StringComparison.Ordinal))
            complete.TrySetResult();
    }
}
