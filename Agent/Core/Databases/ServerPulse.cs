namespace ClusterPortal.Agent.Core.Databases;

/// <summary>What the machine shows of a database server that gives no answer.</summary>
/// <param name="SinceLogWritten">A primary writes its log with each commit, and a standby as it receives.</param>
/// <param name="IsSuspended">A signal has stopped one of its processes.</param>
/// <param name="WaitsForDisk">One of its processes is stuck in the kernel.</param>
public sealed record ServerPulse(TimeSpan SinceLogWritten, bool IsSuspended = false, bool WaitsForDisk = false)
{
    public static readonly ServerPulse None = new(TimeSpan.MaxValue);
}
