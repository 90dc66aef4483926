using ClusterPortal.Agent.Host.Platform.Programs;
using ClusterPortal.Agent.Linux.Time;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.CutOver;

namespace ClusterPortal.Agent.Host.Inspection.CutOver;

/// <summary>Runs systemctl and the predecessors' own tools.</summary>
internal static class Tool
{
    private static readonly TimeSpan Longest = TimeSpan.FromMinutes(3);

    public static ProgramEnd Try(params string[] words) => ProgramRun.Run(new ProgramCall(words) { LeavesDaemon = true }, Longest);

    /// <summary>For a tool whose output counts. It starts no daemon, so its output is waited for.</summary>
    public static ProgramEnd Ask(params string[] words) => ProgramRun.Run(new ProgramCall(words), Longest);

    /// <exception cref="CutOverException">It failed.</exception>
    public static void Must(params string[] words)
    {
        if (Try(words) is { Ok: false } end)
            throw new CutOverException($"\"{string.Join(' ', words)}\" failed: {end.Reason}");
    }

    /// <exception cref="CutOverException">It did not come true in time.</exception>
    public static void Wait(Func<bool> condition, TimeSpan pause, Sentence otherwise)
    {
        if (!Polling.Until(condition, Longest, pause))
            throw new CutOverException(otherwise);
    }
}
