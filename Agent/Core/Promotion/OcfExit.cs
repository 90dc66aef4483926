namespace ClusterPortal.Agent.Core.Promotion;

/// <summary>The exit codes of an OCF agent.</summary>
internal static class OcfExit
{
    public const int Running = 0;
    public const int GenericError = 1;
    public const int WrongParameter = 2;
    public const int NotImplemented = 3;
    public const int NoPermission = 4;
    public const int NotInstalled = 5;
    public const int Misconfigured = 6;
    public const int NotRunning = 7;
    public const int Promoted = 8;
    public const int FailedPromoted = 9;
    public const int Degraded = 190;
    public const int DegradedPromoted = 191;
}
