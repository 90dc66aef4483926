namespace ClusterPortal.Agent.Host.Peers.Portal;

/// <summary>What is sent of one report.</summary>
public enum ReportTurn
{
    Nothing,
    Alive,
    Report,
}
