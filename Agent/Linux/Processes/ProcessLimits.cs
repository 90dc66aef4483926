using System.Globalization;
using System.Runtime.InteropServices;

namespace ClusterPortal.Agent.Linux.Processes;

/// <summary>The two settings of this process that decide whether it survives a shortage. Children inherit both.</summary>
/// <param name="OpenFiles">The soft RLIMIT_NOFILE (getrlimit(2)).</param>
/// <param name="OomScore">See proc_pid_oom_score_adj(5).</param>
public sealed partial record ProcessLimits(long OpenFiles, int OomScore)
{
    private const int NoFile = 7; // asm-generic/resource.h RLIMIT_NOFILE
    private const string OomScoreFile = "/proc/self/oom_score_adj";

    public static long CurrentOpenFiles => GetLimit(NoFile, out var limit) == 0 ? (long)Math.Min(limit.Soft, int.MaxValue) : 1024;

    public static ProcessLimits Current()
    {
        try
        {
            return new(CurrentOpenFiles, int.Parse(File.ReadAllText(OomScoreFile), CultureInfo.InvariantCulture));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return new(CurrentOpenFiles, 0);
        }
    }

    /// <summary>False if the system refuses; a lower score needs CAP_SYS_RESOURCE.</summary>
    /// <param name="process">Null: this one.</param>
    public static bool TrySetOomScore(int score, int? process = null)
    {
        try
        {
            var path = process is { } id ? $"/proc/{id}/oom_score_adj" : OomScoreFile;
            using var file = File.OpenHandle(path, FileMode.Open, FileAccess.Write, FileShare.ReadWrite);
            RandomAccess.Write(file, System.Text.Encoding.ASCII.GetBytes(score.ToString(CultureInfo.InvariantCulture)), 0);
            return true;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    /// <summary>As far as the hard limit allows.</summary>
    public static void SetOpenFiles(long count)
    {
        if (GetLimit(NoFile, out var limit) == 0)
            _ = SetLimit(NoFile, new Limit(Math.Min((ulong)count, limit.Hard), limit.Hard));
    }

    [LibraryImport("libc", EntryPoint = "getrlimit")]
    private static partial int GetLimit(int resource, out Limit limit);

    [LibraryImport("libc", EntryPoint = "setrlimit")]
    private static partial int SetLimit(int resource, in Limit limit);

    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct Limit(ulong Soft, ulong Hard);
}
