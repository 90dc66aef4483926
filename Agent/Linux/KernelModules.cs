using System.ComponentModel;
using System.Diagnostics;

namespace ClusterPortal.Agent.Linux;

/// <summary>Loads the modules that the kernel does not load on demand.</summary>
internal static class KernelModules
{
    private static readonly TimeSpan LoadTime = TimeSpan.FromSeconds(10);

    /// <summary>The caller checks for the feature afterwards: a container may have it without being able to load anything.</summary>
    public static void TryLoad(string module)
    {
        try
        {
            using var modprobe = Process.Start(new ProcessStartInfo("modprobe", [module]) { UseShellExecute = false });
            modprobe?.WaitForExit(LoadTime);
        }
        catch (Win32Exception)
        {
            // There is no modprobe here.
        }
    }
}
