using System.Runtime.InteropServices;

namespace ClusterPortal.Agent.Core.Wire;

/// <param name="Ticket">Chosen by the target for one migration, and repeated by the source.</param>
[StructLayout(LayoutKind.Auto)]
public readonly record struct MigrationWord(MigrationState State, uint Ticket);
