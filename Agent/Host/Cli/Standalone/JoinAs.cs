namespace ClusterPortal.Agent.Host.Cli.Standalone;

/// <summary>What join does with a host that the topology lacks.</summary>
internal enum JoinAs
{
    /// <summary>It refuses, because a mistyped address must not become another voter.</summary>
    Declared,
    NewNode,
    Witness,
}
