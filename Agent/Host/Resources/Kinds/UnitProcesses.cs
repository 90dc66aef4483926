using System.Collections.Concurrent;
using ClusterPortal.Agent.Host.Platform.Programs;

namespace ClusterPortal.Agent.Host.Resources.Kinds;

/// <summary>Tells from /proc whether a unit has ended, for when systemd cannot be asked. Safe from any thread.</summary>
internal static class UnitProcesses
{
    /// <summary>By active unit. A mount, a target or a one-shot service has none.</summary>
    private static readonly ConcurrentDictionary<string, bool> HasProcesses = new(StringComparer.Ordinal);

    /// <summary>With each answer of systemd.</summary>
    public static void Note(string unit, bool isActive)
    {
        if (isActive)
            HasProcesses.GetOrAdd(unit, Exist);
        else
            HasProcesses.TryRemove(unit, out _);
    }

    public static bool HaveEnded(string unit) => HasProcesses.GetValueOrDefault(unit) && !Exist(unit);

    /// <summary>A hung systemd reaps no zombies, so those must not count.</summary>
    public static bool Exist(string unit)
    {
        var name = SystemdUnit.FullName(unit);
        return Directory.EnumerateDirectories("/proc").Any(folder => int.TryParse(Path.GetFileName(folder), provider: null, out var id)
            && MountTable.Text(folder + "/cgroup")?.Split('/', '\n').Contains(name, StringComparer.Ordinal) == true
            && ProcessGroup.Identify(id) is not null);
    }
}
