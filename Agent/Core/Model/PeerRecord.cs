namespace ClusterPortal.Agent.Core.Model;

/// <summary>The latest record that a peer has reported as stored.</summary>
/// <param name="Register">A replicated disk's name; empty for the attributes.</param>
/// <param name="WentBack">The peer has since reported an earlier one, so it may also have forgotten later ones.</param>
public sealed record PeerRecord(string Register, string Node, ulong Term, ulong Number, bool WentBack);
