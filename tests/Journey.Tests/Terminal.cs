using System.Diagnostics;
using System.Text;
using System.Text.RegularExpressions;

namespace ClusterPortal.Journey.Tests;

/// <summary>A running command whose screen a test reads, prompts included, and whose keyboard it uses.</summary>
internal sealed class Terminal : IDisposable
{
    public const string CtrlC = "\u0003";

    private readonly StringBuilder _screen = new();
    private readonly Process _process;
    private readonly Task _reading;

    public Terminal(params string[] command)
    {
        _process = Process.Start(new ProcessStartInfo("sh", ["-c", "exec \"$@\" 2>&1", "sh", .. command])
        {
            UseShellExecute = false,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        })!;
        _reading = ReadAsync();
    }

    /// <summary>A first build fits in it.</summary>
    public TimeSpan Patience { get; init; } = TimeSpan.FromMinutes(20);

    public string Screen
    {
        get
        {
            lock (_screen)
                return _screen.ToString();
        }
    }

    /// <summary>The first match on the screen. Fails at once if the command ends without one.</summary>
    public string WaitFor(string pattern)
    {
        var regex = new Regex(pattern, RegexOptions.None, Wait.Patience);
        Wait.Until(() => _reading.IsCompleted || regex.IsMatch(Screen), () => $"{pattern} is missing:\n{Screen}", Patience, pauseMs: 200);
        Assert.True(regex.IsMatch(Screen), $"The command has ended without printing {pattern}:\n{Screen}");
        return regex.Match(Screen).Value;
    }

    public void Type(string keys) => _process.StandardInput.Write(keys);

    public int WaitForExit()
    {
        Assert.True(_process.WaitForExit(Patience), $"The command does not end:\n{Screen}");
        _reading.Wait(TimeSpan.FromSeconds(5)); // for its last lines
        return _process.ExitCode;
    }

    public void Dispose()
    {
        _process.Kill(entireProcessTree: true);
        _process.Dispose();
    }

    private async Task ReadAsync()
    {
        var buffer = new char[4096];
        while (await _process.StandardOutput.ReadAsync(buffer).ConfigureAwait(false) is > 0 and var count)
        {
            lock (_screen)
                _screen.Append(buffer, 0, count);
        }
    }
}
