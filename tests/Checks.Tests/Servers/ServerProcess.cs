using System.Diagnostics;
using System.Net;
using System.Text;
using ClusterPortal.Agent.Host.Health.Checks.Protocols;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Checks.Tests.Servers;

/// <summary>
/// A real server as a child of the test, on an address of its own, with its files in a folder of its own. Ended by its id; <c>timeout</c> ends it where the test itself died.
/// </summary>
public abstract class ServerProcess(string program, int port) : IAsyncLifetime
{
    private static readonly string[] Folders = ["/usr/sbin", "/usr/bin", "/sbin", "/bin"];
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(90);

    private readonly StringBuilder _log = new();
    private Process? _process;

    protected IPAddress Address { get; } = Loopback.Next();

    protected int Port => port;

    public IPEndPoint EndPoint => new(Address, port);

    /// <value>Servers that change their user can read it too.</value>
    protected string Folder { get; } = Shared(Directory.CreateTempSubdirectory("cpct-").FullName, writable: false);

    /// <summary>Why it cannot run here; null: it can.</summary>
    public static string? Refusal(string program) =>
        Environment.UserName != "root" ? "needs root to run servers as their packages mean them to"
        : Find(program) is null ? $"needs {program}{(program.StartsWith('/') ? "" : " (build/peers.sh installs it)")}"
        : null;

    public async Task InitializeAsync()
    {
        if (Refusal(program) is not null)
            return; // its tests are skipped
        _process = Start(["/usr/bin/timeout", "--kill-after=5", "900", .. Prepare()]);
        var since = Stopwatch.StartNew();
        while (!IsReady())
        {
            if (_process.HasExited || since.Elapsed > Patience)
                throw new InvalidOperationException($"{program} does not answer at {Address}:{port}: {Log}");
            await Task.Delay(50);
        }
    }

    public async Task DisposeAsync()
    {
        if (_process is { } process)
        {
            // timeout hands it on to all that it started.
            if (!process.HasExited)
                Tool.Signal(process, "TERM");
            using var patience = new CancellationTokenSource(TimeSpan.FromSeconds(20));
            await process.WaitForExitAsync(patience.Token);
            process.Dispose();
        }
        Directory.Delete(Folder, recursive: true);
    }

    public async Task PassesAsync(HealthCheck check, string detail, int? otherPort = null, IpvsProtocol protocol = IpvsProtocol.Tcp)
    {
        var outcome = await AskAsync(check, otherPort, protocol);
        Assert.True(outcome.Ok, $"{outcome.Detail}; it said: {outcome.Said}");
        Assert.Equal(detail, outcome.Detail.ToString());
    }

    public async Task FailsAsync(HealthCheck check, string detail, int? otherPort = null, IpvsProtocol protocol = IpvsProtocol.Tcp)
    {
        var outcome = await AskAsync(check, otherPort, protocol);
        Assert.False(outcome.Ok, outcome.Detail.ToString());
        Assert.Contains(detail, outcome.Detail.ToString(), StringComparison.Ordinal);
    }

    /// <summary>One attempt at this server.</summary>
    public Task<CheckOutcome> AskAsync(HealthCheck check, int? otherPort = null, IpvsProtocol protocol = IpvsProtocol.Tcp) =>
        Attempts.RunAsync(check with { Type = CheckType.Negotiate, TimeoutMs = 60_000 }, new IPEndPoint(Address, otherPort ?? port), protocol);

    /// <value>The path of the program.</value>
    protected string Program => Find(program)!;

    /// <summary>Writes the server's files; gives the command that starts it.</summary>
    protected abstract IReadOnlyList<string> Prepare();

    protected virtual bool IsReady() => Loopback.Answers(new IPEndPoint(Address, port));

    protected bool HasSaid(string text) => Log.Contains(text, StringComparison.Ordinal);

    /// <summary>A folder that the server may write to, whatever user it becomes.</summary>
    protected string Writable(string name) => Shared(Path.Combine(Folder, name), writable: true);

    protected string Write(string name, string text)
    {
        var path = Path.Combine(Folder, name);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllText(path, text);
        return path;
    }

    /// <summary>Runs a program of the server's to its end.</summary>
    protected void Run(IReadOnlyList<string> command, string input = "")
    {
        using var process = Start(command);
        process.StandardInput.Write(input);
        process.StandardInput.Close();
        process.WaitForExit();
        if (process.ExitCode != 0)
            throw new InvalidOperationException($"{string.Join(' ', command)} ended with {process.ExitCode}: {Log}");
    }

    private string Log
    {
        get
        {
            lock (_log)
                return _log.ToString();
        }
    }

    private static string? Find(string program) =>
        Folders.Concat(Directory.Exists(PostgreSql.Versions) ? Directory.GetDirectories(PostgreSql.Versions).Select(v => Path.Combine(v, "bin")) : [])
            .Select(f => Path.Combine(f, program)).FirstOrDefault(File.Exists);

    private static string Shared(string folder, bool writable)
    {
        Directory.CreateDirectory(folder).UnixFileMode = (UnixFileMode)(writable ? 0b111_111_111 : 0b111_101_101);
        return folder;
    }

    private Process Start(IReadOnlyList<string> command)
    {
        var start = new ProcessStartInfo(command[0], command.Skip(1)) { WorkingDirectory = Folder, UseShellExecute = false, RedirectStandardInput = true, RedirectStandardOutput = true, RedirectStandardError = true };
        var process = new Process { StartInfo = start };
        process.OutputDataReceived += (_, line) => Keep(line.Data);
        process.ErrorDataReceived += (_, line) => Keep(line.Data);
        process.Start();
        process.BeginOutputReadLine();
        process.BeginErrorReadLine();
        return process;
    }

    private void Keep(string? line)
    {
        lock (_log)
            _log.AppendLine(line);
    }
}
