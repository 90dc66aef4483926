using System.Diagnostics;

namespace ClusterPortal.Machines.Tests;

/// <summary>A client in the lab's namespace: one connection to an echo service behind the VIP, and a ping every 20 ms.</summary>
internal sealed class VipConnection : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    private readonly Process _connection;
    private readonly Func<Process> _startPing;
    private Process _ping;

    public VipConnection(MachineLab lab, string vip)
    {
        _connection = Start(lab, "busybox", "nc", vip, "7");
        _startPing = () => Start(lab, "ping", "-qni", "0.02", vip);
        _ping = _startPing();
    }

    public async Task EchoAsync()
    {
        await _connection.StandardInput.WriteLineAsync("still there");
        Assert.Equal("still there", await _connection.StandardOutput.ReadLineAsync().WaitAsync(Patience));
    }

    /// <summary>Since the last call. The last request may still be on its way, and then counts as lost.</summary>
    public async Task<(int Lost, string Summary)> CountPingsAsync()
    {
        using var ping = _ping;
        _ping = _startPing();
        using var interrupt = Process.Start("kill", ["-INT", $"{ping.Id}"]);
        var summary = (await ping.StandardOutput.ReadToEndAsync()).Split('\n')
            .Single(l => l.Contains("transmitted", StringComparison.Ordinal));
        var counts = summary.Split(", ").Take(2).Select(part => int.Parse(part.Split(' ')[0], provider: null)).ToList();
        Assert.True(counts[1] > 0 && !summary.Contains("duplicate", StringComparison.Ordinal), summary);
        return (counts[0] - counts[1], summary);
    }

    public void Dispose()
    {
        foreach (var process in (Process[])[_connection, _ping])
        {
            process.Kill();
            process.Dispose();
        }
    }

    private static Process Start(MachineLab lab, params string[] command) =>
        Process.Start(new ProcessStartInfo("ip", ["netns", "exec", lab.Name, .. command])
        {
            UseShellExecute = false,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        })!;
}
