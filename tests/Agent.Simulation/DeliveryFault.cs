namespace ClusterPortal.Agent.Simulation;

/// <summary>Why a router or a cloud does not deliver a group's traffic to a machine.</summary>
public enum DeliveryFault
{
    None,

    /// <summary>A standby's test finds it, as with wrong credentials.</summary>
    Visible,

    /// <summary>Only the owner notices it, as with credentials that may read but not write.</summary>
    Hidden,
}
