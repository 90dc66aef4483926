namespace ClusterPortal.Shared.Outages;

/// <summary>One thing that is known to be good or bad about a group or a virtual service.</summary>
public enum Signal
{
    /// <summary>The group runs on a node: its VIP is set, the VIP filter is open, and the interface has a carrier.</summary>
    Holds,

    /// <summary>On a node, a monitor or a condition passes, or a virtual service has a server besides its fallback.</summary>
    Works,

    /// <summary>An observer's test succeeds.</summary>
    Answers,

    /// <summary>The cluster's status shows no outage. It adds what no single node knows, such as that the test fails for all.</summary>
    Served,
}

public enum SignalValue
{
    Good,
    Bad,

    /// <summary>Clients may or may not be served, as while a script condition fails.</summary>
    Doubtful,

    /// <summary>The group is disabled, or the test is no longer run.</summary>
    Off,
}

/// <param name="Node">The node that it is about, which need not be the one that tells.</param>
/// <param name="Subject">See <see cref="Subjects"/>.</param>
/// <param name="Part">Which condition or test; empty if the subject has only one such signal.</param>
public readonly record struct SignalKey(Signal Signal, string Node, string Subject, string Part = "")
{
    /// <summary>Begins the part of a client check, which shows more than ping does.</summary>
    public const string Check = "check ";

    /// <summary>Begins the part of a condition, which its name follows.</summary>
    public const string Condition = "condition ";

    /// <summary>The part of the monitors of a group's resources.</summary>
    public const string Resources = "resources";

    /// <summary>The part of the switch port behind a group's VIPs.</summary>
    public const string SwitchPort = "switch port";

    /// <summary>The part of an outage in the status that spares some of the group's virtual services.</summary>
    public const string OnlyVips = "vips";

    /// <value>What is assumed of a signal that nobody has mentioned.</value>
    public SignalValue Usual => Signal == Signal.Holds ? SignalValue.Bad : SignalValue.Good;
}
