using System.Runtime.InteropServices;

namespace ClusterPortal.Agent.Core.Model;

/// <param name="Ticket">Chosen by the target for one migration, and repeated by the source.</param>
[StructLayout(LayoutKind.Auto)]
public readonly record struct MigrationEntry(MigrationState State, uint Ticket);
