using System.Runtime.InteropServices;

namespace ClusterPortal.Server.Live;

/// <summary>Stays the same while only counters change. The default value matches no cluster.</summary>
/// <param name="Fresh">A hash of the nodes whose reports are fresh.</param>
[StructLayout(LayoutKind.Auto)]
public readonly record struct StateMark(long News, long Fresh);
