namespace ClusterPortal.Client.Model.Recipes;

public enum MachineRole
{
    /// <summary>May run the service. With LVS, that is the load balancer.</summary>
    Host,

    /// <summary>A real server. <see cref="Recipe.RunsAgent"/> says whether it is a node too.</summary>
    Server,

    HostAndServer,

    /// <summary>Only votes.</summary>
    Witness,
}
