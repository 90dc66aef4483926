namespace ClusterPortal.Shared.Formats.Ipvsadm.Syntax;

/// <summary>Something wrong with a line. Each front words the kinds that it refuses, and tolerates the others.</summary>
/// <param name="At">The option to point at.</param>
/// <param name="Text">The offending part of a value, the missing or offending slot, or the option that it conflicts with.</param>
internal sealed record IpvsadmFault(FaultKind Kind, IpvsadmOption At, string Text = "");

internal enum FaultKind
{
    // The scanner's repairs
    SpacedScheduler,
    SpacedOption,
    MissingHyphen,

    // Words
    LoneHyphen,
    UnknownLong,
    UnknownShort,
    MissingValue,
    UnwantedValue,

    // Values
    BadNumber,
    BadHost,
    BadPort,
    BadNetmask,
    BadGroup,
    BadState,
    BadTunnelType,
    UnknownScheduler,
    UnknownFlag,
    FlagOfAnotherScheduler,

    // Combinations
    SecondCommand,
    SecondInSlot,
    Stray,
    NotAllowed,
    Twice,
    Exclusive,
    ColumnsOfAnotherList,
    Ipv6WithoutMark,
    Missing,
    SecondService,
    TimeoutCount,
    ZeroPort,
    OnePacketWithoutUdp,
    MixedFamilies,
    TunnelWithoutIpip,
    TunnelMissing,
    TunnelNotAllowed,
    TunnelExclusive,
}
