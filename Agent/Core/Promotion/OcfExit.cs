namespace ClusterPortal.Agent.Core.Promotion;

/// <summary>The exit codes with which an OCF monitor names a role.</summary>
internal static class OcfExit
{
    public const int Running = 0;
    public const int NotRunning = 7;
    public const int Promoted = 8;
    public const int FailedPromoted = 9;
    public const int Degraded = 190;
    public const int DegradedPromoted = 191;
}
