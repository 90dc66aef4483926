namespace ClusterPortal.Agent.Host.Resources.Databases;

/// <summary>Ends a shutdown that has saved and sent everything, and waits only for its archive command.</summary>
internal sealed class PostgresArchiver(PostgresServer server)
{
    public bool HoldsUpShutdown() => server.Processes.LeftForArchiving().Count > 0 && server.ReadControlData().WasShutDown;

    /// <returns>False: the server still has other work, and was left alone.</returns>
    public bool Abandon()
    {
        if (!HoldsUpShutdown())
            return false;
        server.Processes.EndArchiving();
        return true;
    }
}
