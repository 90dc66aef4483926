namespace ClusterPortal.Shared.Contracts;

/// <summary>Whether a machine is ready to be a node.</summary>
/// <param name="Check">One of <see cref="PreflightCheck"/>.</param>
/// <param name="Grade">The result of the check: good, warn or bad.</param>
/// <param name="Detail">What was found and what to do, in English.</param>
public sealed record PreflightFinding(string Check, string Grade, string Detail)
{
    public KeyedMessage? KeyedDetail { get => KeyedText.Of(Detail); init => Detail = KeyedText.Link(Detail, value); }
}

/// <summary>What is looked at before a machine is a node.</summary>
public static class PreflightCheck
{
    /// <summary>It calls itself as its node is called.</summary>
    public const string Name = "name";

    /// <summary>The names of all nodes resolve there.</summary>
    public const string Resolution = "resolution";

    /// <summary>Its heartbeat paths are open, and bring the packets of the others.</summary>
    public const string Ports = "ports";

    /// <summary>Its clock is synchronised.</summary>
    public const string Time = "time";

    /// <summary>It can guard addresses (nftables, families inet and arp).</summary>
    public const string Kernel = "kernel";

    /// <summary>Directors alone: ip_vs is there.</summary>
    public const string Modules = "modules";

    /// <summary>Nodes with a DRBD clone: its fencing policy, handler and protocol protect acknowledged writes.</summary>
    public const string Drbd = "drbd";

    /// <summary>Only if it fails: a PostgreSQL copy has no setting or certificate that would turn clients away.</summary>
    public const string Database = "database";

    /// <summary>No predecessor runs beside the agent.</summary>
    public const string Daemons = "daemons";

    /// <summary>Nodes with a watchdog alone: systemd leaves that device to the agent.</summary>
    public const string Watchdog = "watchdog";

    /// <summary>The scripts, units and agents of the resources that it may run are installed.</summary>
    public const string Resources = "resources";
}
