namespace ClusterPortal.Client.Model.Recipes;

/// <summary>How heartbeats travel besides the main network.</summary>
public enum SecondPath
{
    None,

    /// <summary>Broadcast on an interface that only the hosts need to have.</summary>
    Link,

    /// <summary>Unicast, for which every node needs a second address.</summary>
    Network,
}
