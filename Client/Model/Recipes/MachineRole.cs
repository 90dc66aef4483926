namespace ClusterPortal.Client.Model.Recipes;

public enum MachineRole
{
    /// <summary>May run the service. With LVS, that is the load balancer.</summary>
    Host,

    /// <summary>A real server. If it has a name, it runs an agent and votes.</summary>
    Server,

    HostAndServer,

    /// <summary>Only votes.</summary>
    Witness,
}
