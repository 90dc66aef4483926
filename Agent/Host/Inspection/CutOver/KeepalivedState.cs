using ClusterPortal.Agent.Linux.Processes;
using ClusterPortal.Agent.Linux.Time;
using ClusterPortal.Shared.CutOver;

namespace ClusterPortal.Agent.Host.Inspection.CutOver;

/// <summary>Asks keepalived for its state, which it writes to keepalived.data in its temporary directory on SIGUSR1.</summary>
internal static class KeepalivedState
{
    private static readonly TimeSpan Longest = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);

    /// <summary>Two questions at once would read each other's half-written file.</summary>
    private static readonly Lock Asking = new();

    /// <summary>Null: keepalived does not run.</summary>
    public static List<string>? Masters()
    {
        var all = Processes();
        return all is [] ? null : [.. Dumps(all).SelectMany(VrrpRoles.Masters)];
    }

    public static List<string> Faulty() => [.. Dumps(Processes()).SelectMany(VrrpRoles.Faulty).Distinct(StringComparer.Ordinal)];

    private static List<PredecessorProcess> Processes() =>
        PredecessorProcess.All().FindAll(process => process.Program == PredecessorProcess.Keepalived);

    private static List<string[]> Dumps(List<PredecessorProcess> all)
    {
        // One that has no child yet may not handle the signal yet.
        var parents = all.Where(p => all.Exists(child => child.Parent == p.Id) && !all.Exists(parent => parent.Id == p.Parent));
        lock (Asking)
            return [.. parents.Select(parent => Dump(parent.Id).Split('\n'))];
    }

    private static string Dump(int process)
    {
        try
        {
            var folder = File.ReadAllText($"/proc/{process}/environ").Split('\0')
                .FirstOrDefault(entry => entry.StartsWith("TMPDIR=/", StringComparison.Ordinal))?["TMPDIR=".Length..] ?? "/tmp";
            var path = $"/proc/{process}/root{folder}/keepalived.data";
            var (old, text) = (File.GetLastWriteTimeUtc(path), "");
            ProcessSignal.Send(process, Signal.User1);
            return Polling.Until(IsWritten, Longest, Pause) ? text : "";

            bool IsWritten()
            {
                // Any user can put a file of that name there.
                if (File.GetLastWriteTimeUtc(path) == old || Tool.Ask("stat", "-c", "%u", path).Output.Trim() != "0")
                    return false;
                (var before, text) = (text, File.ReadAllText(path));
                return text.Length > 0 && text == before;
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return ""; // the preflight then reports the owner as unknown
        }
    }
}
