using ClusterPortal.Agent.Core.Databases;
using ClusterPortal.Agent.Core.Routines;

namespace ClusterPortal.Agent.Core.Promotion;

/// <summary>Tells a hung primary from a slow machine, long before its monitor gives up. Only the status acts on that.</summary>
internal static class ServerHang
{
    /// <summary>A server that has written its log within this time still commits.</summary>
    private static readonly TimeSpan LongestSilence = TimeSpan.FromSeconds(6);

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);

    /// <summary>Of a server that has just given no reading. A wait for the disk is left to <see cref="DiskStall"/>.</summary>
    public static async Routine<bool> IsShown(IDatabase database, ServerPulse pulse)
    {
        if (pulse.IsSuspended)
            return true;
        if (pulse.WaitsForDisk || pulse.SinceLogWritten < LongestSilence)
            return false;
        return (await database.Ask(Patience)).Condition == ServerCondition.Silent;
    }
}
