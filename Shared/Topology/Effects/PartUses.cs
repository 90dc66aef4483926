using ClusterPortal.Shared.Ipvs;

namespace ClusterPortal.Shared.Topology.Effects;

/// <param name="Service">Null for a group's client check, and for a condition.</param>
internal sealed record CheckUse(HealthCheck Check, VirtualService? Service, bool IsClientCheck)
{
    public bool IsCondition { get; private init; }

    /// <value>The check sends or runs something, unlike <c>on</c> and <c>off</c>.</value>
    public bool Runs => Check.Type is not (CheckType.On or CheckType.Off);

    /// <value>UDP has no connections, so a connect check pings.</value>
    public bool Pings => Check.Type is CheckType.Ping || (Check.Type is CheckType.Connect && IsUdp);

    /// <value>Nothing names a port, so a connect check takes the usual one of its <c>service</c>.</value>
    public bool TakesPortOfProtocol => Check is { Type: CheckType.Connect, Port: null } && Service is not { Port: > 0 };

    private bool IsUdp => Check.Transport is { } transport
        ? transport is CheckTransport.Udp
        : Service is { Fwmark: null, Protocol: IpvsProtocol.Udp };

    public static CheckUse OfCondition(HealthCheck check) => new(check, Service: null, IsClientCheck: false) { IsCondition = true };

    public bool Speaks(IReadOnlyList<string> protocols) =>
        Check.Type is CheckType.Negotiate && protocols.Contains(Check.Service, StringComparer.Ordinal);
}

/// <param name="LowestWeight">Among the servers of the service that have a weight above 0.</param>
internal sealed record ServerUse(RealServer Server, VirtualService Service, int LowestWeight);

/// <param name="Holder">The group whose director holds the service; null if there is none.</param>
internal sealed record ServiceUse(VirtualService Service, Group? Holder);

/// <param name="HoldsService">The director's group holds at least one virtual service.</param>
internal sealed record DirectorUse(DirectorResource Director, bool HoldsService, SharedKernel Kernel);

/// <summary>What all directors of a topology have in common, because each node has one kernel for all of them.</summary>
/// <param name="Timeouts">Those that apply.</param>
/// <param name="ConntrackDiffers">One director turns it on, and another off.</param>
/// <param name="OneWayService">A service with connections whose replies bypass the director; null if there is none.</param>
internal sealed record SharedKernel(IdleTimeouts Timeouts, bool ConntrackDiffers, VirtualService? OneWayService);
