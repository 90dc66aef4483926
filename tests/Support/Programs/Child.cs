using System.Diagnostics;
using System.Threading.Channels;

namespace ClusterPortal.Tests.Support;

/// <summary>A process with its output and errors as one sequence of lines.</summary>
public sealed class Child : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(4);

    private readonly Process _process;
    private readonly Channel<string> _lines = Channel.CreateUnbounded<string>();
    private readonly List<string> _read = [];

    public Child(params string[] line)
    {
        var start = new ProcessStartInfo("sh", ["-c", "exec \"$@\" 2>&1", "sh", .. line])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            UseShellExecute = false,
        };
        foreach (var name in start.Environment.Keys.Where(k => k.EndsWith("_proxy", StringComparison.OrdinalIgnoreCase)).ToList())
            start.Environment.Remove(name);
        start.Environment.Remove("CURL_CA_BUNDLE");
        _process = Process.Start(start)!;
        _process.OutputDataReceived += (_, e) => _ = e.Data is null ? _lines.Writer.TryComplete() : _lines.Writer.TryWrite(e.Data);
        _process.BeginOutputReadLine();
    }

    public int Id => _process.Id;

    public static string Beside(string file) => Path.Combine(AppContext.BaseDirectory, file);

    /// <summary>Runs it to its end, which must be this exit code, and returns what it printed.</summary>
    public static async Task<string> RunAsync(int exitCode, params string[] line)
    {
        using var child = new Child(line);
        using var deadline = new CancellationTokenSource(Patience);
        child._process.StandardInput.Close();
        var output = string.Join('\n', await child._lines.Reader.ReadAllAsync(deadline.Token).ToListAsync(deadline.Token));
        await child._process.WaitForExitAsync(deadline.Token);
        Assert.True(child._process.ExitCode == exitCode, $"exit code {child._process.ExitCode}: {output}");
        return output;
    }

    /// <summary>The next line that contains this text.</summary>
    public async Task<string> SaysAsync(string text)
    {
        using var deadline = new CancellationTokenSource(Patience);
        try
        {
            do
                _read.Add(await _lines.Reader.ReadAsync(deadline.Token));
            while (!_read[^1].Contains(text, StringComparison.Ordinal));
            return _read[^1];
        }
        catch (Exception e) when (e is OperationCanceledException or ChannelClosedException)
        {
            throw new InvalidOperationException($"It did not say \"{text}\":\n{string.Join('\n', _read)}", e);
        }
    }

    public void Dispose()
    {
        _process.Kill(entireProcessTree: true);
        _process.WaitForExit(Patience);
        _process.Dispose();
    }
}
