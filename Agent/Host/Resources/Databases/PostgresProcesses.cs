using System.Globalization;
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

    /// <value>The names of the processes that count.</value>
    public IReadOnlyList<string> Programs { get; init; } = ["postgres", "postmaster"];

    public bool AreGone => Find() is [];

    public List<int> All => Find() ?? [];

    public bool AreStarting => HasStatus("starting");

    public List<int> Titled(params string[] titles) => All.FindAll(process => titles.Any(title => HasTitle(process, title)));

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

    /// <summary>
    /// The processes of a server that is stopping and still archives, once its WAL senders have ended. A sender ends when its standby has
    /// confirmed the whole log, or has timed out.
    /// </summary>
    public List<int> LeftForArchiving()
    {
        if (!HasStatus("stopping"))
            return [];
        var left = All;
        var archives = left.Exists(process => HasTitle(process, "archiver"));
        var sends = left.Exists(process => HasTitle(process, "walsender"));
        return archives && !sends ? left : [];
    }

    /// <summary>Unlike <see cref="End"/>, this spares the server that the OCF agent starts next.</summary>
    public void EndArchiving()
    {
        var left = LeftForArchiving();
        var archivers = left.FindAll(process => HasTitle(process, "archiver"));
        left.ForEach(process => ProcessSignal.Send(process, Signal.Quit));
        // The archiver leads a process group with its command, which may ignore SIGQUIT.
        archivers.ForEach(archiver => ProcessSignal.SendToGroup(archiver, Signal.Kill));
    }

    /// <summary>The postmaster writes it into the last line of its lock file.</summary>
    private bool HasStatus(string status) =>
        (PromotableCopies.Read(Path.Combine(files.Folder, "postmaster.pid")) ?? "").EndsWith("\n" + status, StringComparison.Ordinal);

    private static bool HasTitle(int process, string title)
    {
        var line = MountTable.Text(string.Create(CultureInfo.InvariantCulture, $"/proc/{process}/cmdline")) ?? "";
        return line.Replace('\0', ' ').Contains($": {title} ", StringComparison.Ordinal);
    }

    private static string? Link(string path) => new FileInfo(path).LinkTarget;

    /// <summary>Null: unknown.</summary>
    private List<int>? Find()
    {
        var (found, data, space) = (new List<int>(), files.RealFolder, Link("/proc/self/ns/pid"));
        foreach (var folder in Directory.EnumerateDirectories("/proc"))
        {
            if (!int.TryParse(Path.GetFileName(folder), provider: null, out var process)
                || !Programs.Contains(MountTable.Text(folder + "/comm")?.Trim(), StringComparer.Ordinal))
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
