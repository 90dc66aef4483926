namespace ClusterPortal.Client.Model;

/// <summary>What a command for several machines does with them.</summary>
public static class CommandKind
{
    /// <summary>Enrols the nodes that the topology declares.</summary>
    public const string Enrol = "agent";

    /// <summary>Lets machines add themselves to a cluster that other software runs.</summary>
    public const string Watch = "watch";

    /// <summary>Brings a running cluster without a portal to this one.</summary>
    public const string Adopt = "adopt";
}
