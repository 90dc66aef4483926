namespace ClusterPortal.Server.Tests.Failovers;

/// <summary>Like a probe's gap, it runs from one answer to the next. Times are milliseconds of the simulation.</summary>
/// <param name="Lack">What the owner lacked at first.</param>
internal sealed record ClientGap(double FromMs, double ToMs, string Lack);
