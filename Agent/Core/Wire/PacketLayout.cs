using System.Runtime.CompilerServices;
using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Core.Wire;

/// <summary>Where a packet has the fields that change in every packet, and what is needed to read them.</summary>
/// <param name="Nodes">Places in its table.</param>
/// <param name="Fresh">Echoes and open grants.</param>
/// <param name="FreshPlaces">The places that these refer to.</param>
internal readonly record struct PacketLayout(RosterTable Indexes, int Nodes, Range Sequence, Range Fresh, ulong FreshPlaces);

/// <summary>The roster's index for each place of a packet's table; -1: unknown here.</summary>
[InlineArray(Roster.Capacity)]
internal struct RosterTable
{
    private sbyte _first;
}
