using System.Runtime.CompilerServices;
using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Core.Wire;

/// <summary>Where in a packet stands what the next one will say anew, and what is needed to read that.</summary>
/// <param name="Nodes">Places in its table.</param>
/// <param name="Fresh">Echoes and promises.</param>
/// <param name="FreshPlaces">The places that these speak of.</param>
internal readonly record struct PacketLayout(RosterTable Indexes, int Nodes, Range Sequence, Range Fresh, ulong FreshPlaces);

/// <summary>The roster's index for each place of a packet's table; -1: unknown here.</summary>
[InlineArray(Roster.Capacity)]
internal struct RosterTable
{
    private sbyte _first;
}
