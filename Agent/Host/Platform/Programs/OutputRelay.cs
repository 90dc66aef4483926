using System.ComponentModel;
using System.Diagnostics;
using System.IO.Pipes;

namespace ClusterPortal.Agent.Host.Platform.Programs;

/// <summary>
/// A daemon that keeps the output of its start script would get EPIPE once the agent ends or is replaced. So the pipe is passed to a
/// process of its own, which copies it to the journal, or discards it, and ends with the daemon.
/// </summary>
internal static class OutputRelay
{
    private const string Script = """
        exec 3<"$0" >/dev/null 2>&1 || exit
        { [ -z "$JOURNAL_STREAM" ] || systemd-cat -t "$1"; exec cat; } <&3 3<&- &
        """;

    private static readonly TimeSpan Longest = TimeSpan.FromSeconds(5);

    /// <summary>True when the relay has the pipe open.</summary>
    /// <param name="name">What the journal calls the daemon.</param>
    public static bool Start(PipeStream pipe, string name)
    {
        var path = $"/proc/{new DirectoryInfo("/proc/self").LinkTarget}/fd/{pipe.SafePipeHandle.DangerousGetHandle()}";
        var start = new ProcessStartInfo("setsid", ["sh", "-c", Script, path, name]) { UseShellExecute = false, WorkingDirectory = "/" };
        try
        {
            using var relay = AgentLimits.Start(start);
            return relay.WaitForExit(Longest) && relay.ExitCode == 0;
        }
        catch (Win32Exception)
        {
            return false; // the agent goes on reading
        }
    }
}
