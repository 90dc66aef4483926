namespace ClusterPortal.Agent.Simulation.Databases;

/// <summary>What keeps the agent from asking a server, whose open sessions go on.</summary>
internal enum Sickness
{
    None,

    /// <summary>No program starts.</summary>
    NoProcesses,

    /// <summary>Every program outlasts its timeout, even one that asks no server.</summary>
    SlowPrograms,

    /// <summary>Only the programs that connect to the server outlast their timeouts.</summary>
    SlowLogins,
}
