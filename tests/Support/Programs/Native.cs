using System.Runtime.InteropServices;

namespace ClusterPortal.Tests.Support;

internal static class Native
{
    /// <summary>Unlike .NET's own, seen by native libraries too.</summary>
    [DllImport("libc", EntryPoint = "setenv", CharSet = CharSet.Ansi, BestFitMapping = false, ThrowOnUnmappableChar = true)]
    public static extern int SetEnvironment(string name, string value, int overwrite);
}
