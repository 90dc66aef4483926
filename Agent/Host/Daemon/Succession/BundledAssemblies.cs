using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace ClusterPortal.Agent.Host.Daemon.Succession;

/// <summary>
/// The single-file agent for old hosts loads each assembly from its program's path when it first needs it. After an upgrade has replaced
/// that file, the load fails, and with it the restart or a failover.
/// </summary>
internal static class BundledAssemblies
{
    [UnconditionalSuppressMessage("Trimming", "IL2026", Justification = "An assembly that was trimmed away is skipped.")]
    [UnconditionalSuppressMessage("SingleFile", "IL3000", Justification = "The empty location is what identifies a single file.")]
    public static void LoadAll()
    {
        var agent = typeof(BundledAssemblies).Assembly;
        if (!RuntimeFeature.IsDynamicCodeSupported || agent.Location.Length > 0)
            return;
        var seen = new HashSet<string?>(StringComparer.Ordinal);
        var loaded = new Stack<Assembly>([agent]);
        while (loaded.TryPop(out var assembly))
        {
            foreach (var name in assembly.GetReferencedAssemblies().Where(name => seen.Add(name.Name)))
            {
                try
                {
                    loaded.Push(Assembly.Load(name));
                }
                catch (FileNotFoundException)
                {
                    // Trimmed away, so nothing needs it.
                }
            }
        }
    }
}
