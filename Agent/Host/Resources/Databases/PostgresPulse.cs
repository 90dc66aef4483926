using System.Globalization;
using ClusterPortal.Agent.Core.Databases;
using ClusterPortal.Agent.Host.Resources.Kinds;

namespace ClusterPortal.Agent.Host.Resources.Databases;

/// <summary>Reads a server's signs of life from /proc and its files. That needs no program, no connection and no user look-up.</summary>
internal sealed class PostgresPulse(PostgresServer server)
{
    /// <summary>No single request to a working disk takes that long.</summary>
    private static readonly TimeSpan LongestRequest = TimeSpan.FromMilliseconds(500);

    public ServerPulse Take()
    {
        var processes = server.Processes.All;
        var states = processes.ConvertAll(StateOf);
        return new(SinceLogWritten(), IsSuspended: states.Exists(state => state.Letter == 'T'), WaitsForDisk(states));
    }

    /// <summary>A process sleeps in the kernel, and has not run between two looks.</summary>
    private static bool WaitsForDisk(List<ProcessState> states)
    {
        var waiting = states.FindAll(state => state.Letter == 'D');
        if (waiting.Count > 0)
            Thread.Sleep(LongestRequest);
        return waiting.Exists(state => StateOf(state.Process) == state);
    }

    /// <summary>By proc_pid_status(5).</summary>
    private static ProcessState StateOf(int process)
    {
        var status = MountTable.Text(string.Create(CultureInfo.InvariantCulture, $"/proc/{process}/status"));
        return new(process, ProcessFiles.Field(status, "State").FirstOrDefault(), ProcessFiles.Field(status, "voluntary_ctxt_switches"));
    }

    /// <summary>A server writes more of its log only after the last flush has ended. The clock may have been set back since.</summary>
    private TimeSpan SinceLogWritten()
    {
        var segments = new DirectoryInfo(server.Files.LogFolder).EnumerateFiles().Where(file => PostgresFiles.IsSegment(file.Name));
        var latest = segments.Select(file => file.LastWriteTimeUtc).DefaultIfEmpty().Max();
        return (TimeProvider.System.GetUtcNow().UtcDateTime - latest).Duration();
    }

    private readonly record struct ProcessState(int Process, char Letter, string Switches);
}
