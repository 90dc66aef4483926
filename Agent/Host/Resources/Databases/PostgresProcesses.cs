using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Host.Resources.Kinds;
using ClusterPortal.Agent.Linux.Processes;

namespace ClusterPortal.Agent.Host.Resources.Databases;

/// <summary>
/// The processes of one PostgreSQL server. Their absence proves its stop, which pgsqlms refuses to confirm after a crash. Each works in
/// the data directory, also a backend that has outlived its postmaster.
/// </summary>
/// <param name="settings">The folder that the postmaster's command line names, even after the data directory was moved.</param>
internal sealed class PostgresProcesses(PostgresFiles files, string settings)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);

    public bool AreGone => Find() is [];

    /// <summary>An immediate shutdown. It writes no checkpoint, which the standbys could no longer receive.</summary>
    /// <returns>False: a process hangs in the kernel, or cannot be examined.</returns>
    public bool End()
    {
        foreach (var signal in (Signal[])[Signal.Quit, Signal.Kill])
        {
            for (var until = LeaseClock.Now + Patience; Find() is [_, ..] left && LeaseClock.Now < until; Thread.Sleep(50))
                left.ForEach(process => ProcessSignal.Send(process, signal));
        }

        return AreGone;
    }

    private static string? Link(string path) => new FileInfo(path).LinkTarget;

    /// <summary>Null: unknown.</summary>
    private List<int>? Find()
    {
        var (found, data, space) = (new List<int>(), files.RealFolder, Link("/proc/self/ns/pid"));
        foreach (var folder in Directory.EnumerateDirectories("/proc"))
        {
            if (!int.TryParse(Path.GetFileName(folder), provider: null, out var process)
                || MountTable.Text(folder + "/comm")?.Trim() is not ("postgres" or "postmaster"))
                continue;
            var (place, itsSpace) = (Link(folder + "/cwd"), Link(folder + "/ns/pid"));
            if (MountTable.Text(folder + "/cmdline") is not { Length: > 0 } line)
                continue; // it has ended
            if (place is null || itsSpace is null)
                return null;
            // A container may have a server with the same paths.
            if (itsSpace == space && (place == data || place == data + " (deleted)"
                || (line.Split('\0') is [_, "-D", var named, ..] && named == settings)))
                found.Add(process);
        }

        return found;
    }
}
