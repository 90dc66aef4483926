using ClusterPortal.Shared.Formats.Ipvsadm.Syntax;

namespace ClusterPortal.Shared.Formats.Ipvsadm;

/// <summary>The message and exit code with which ipvsadm 1.31 reports a fault. Scripts match them, so they are not translated.</summary>
internal static class IpvsadmWording
{
    public static IpvsadmException Of(IpvsadmFault fault, IpvsadmOption verb, string tunnel) => fault.Kind switch
    {
        FaultKind.UnknownLong or FaultKind.UnknownShort => new($"{fault.At.Word}: unknown option", IpvsadmException.Refused),
        FaultKind.MissingValue => new($"{fault.At.Word}: missing argument", IpvsadmException.Refused),
        FaultKind.UnwantedValue => new($"{fault.At.Word}: option does not take an argument", IpvsadmException.Refused),
        FaultKind.TunnelMissing or FaultKind.TunnelNotAllowed or FaultKind.TunnelExclusive =>
            new(Message(fault, $"'{tunnel}' tunnel type")),
        _ => new(Message(fault, $"'{(verb.Name == "clear" ? "flush" : verb.Name)}' command")),
    };

    private static string Message(IpvsadmFault fault, string subject)
    {
        var (kind, at, text) = fault;
        return kind switch
        {
            FaultKind.BadNumber => BadNumber(at),
            FaultKind.BadHost or FaultKind.BadPort =>
                $"illegal {(at.Name == "real-server" ? "real" : "virtual")} server address[:port] specified",
            FaultKind.BadNetmask => "illegal virtual server persistent mask specified",
            FaultKind.BadGroup => $"invalid IPv{(at.Value!.Contains(':', StringComparison.Ordinal) ? 6 : 4)} mcast-group `{at.Value}'",
            FaultKind.BadState =>
                at.Name == "start-daemon" ? "illegal start-daemon parameter specified" : "illegal start_daemon specified",
            FaultKind.BadTunnelType => "illegal tunnel type specified",
            FaultKind.UnknownFlag => $"invalid scheduler flag `{text}'",
            FaultKind.FlagOfAnotherScheduler => $"incompatible scheduler flag `{text}'",
            FaultKind.SecondCommand => $"invalid option `{at.Word}'",
            FaultKind.SecondInSlot or FaultKind.Twice or FaultKind.SecondService => $"multiple '{at.Spec.Slot}' options specified",
            FaultKind.Stray => $"unexpected argument {at.Value}",
            FaultKind.Missing or FaultKind.TunnelMissing => $"You need to supply the '{text}' option for the {subject}",
            FaultKind.NotAllowed or FaultKind.TunnelNotAllowed => $"Illegal '{text}' option with the {subject}",
            FaultKind.Exclusive or FaultKind.TunnelExclusive =>
                $"The option '{at.Spec.Slot}' conflicts with the '{IpvsadmTable.Long(text)!.Slot}' option in the {subject}",
            FaultKind.ColumnsOfAnotherList => "options conflicts in the list command",
            FaultKind.Ipv6WithoutMark => "-6 used before -f\n",
            FaultKind.TimeoutCount => "--set option requires 3 timeout values",
            FaultKind.ZeroPort => "Zero port specified for non-persistent service",
            FaultKind.OnePacketWithoutUdp => "One-Packet Scheduling is only for UDP virtual services",
            FaultKind.MixedFamilies => "Different address family is allowed only for tunneling servers",
            FaultKind.TunnelWithoutIpip => "Tunnel options conflict with forward method",
            _ => throw new ArgumentOutOfRangeException(nameof(fault), kind, "ipvsadm has no such fault."),
        };
    }

    private static string BadNumber(IpvsadmOption option) => option.Name switch
    {
        "" or "persistent" => $"invalid timeout value `{option.Value}' specified",
        "fwmark-service" => $"invalid fwmark value `{option.Value}' specified",
        "netmask" => "illegal ipv6 netmask specified",
        "tun-port" => "illegal tunnel port specified",
        "u-threshold" or "l-threshold" => $"illegal {option.Name.Replace('-', '_')} specified",
        _ => $"illegal {option.Name} specified",
    };
}
