using ClusterPortal.Shared.Ipvs;

namespace ClusterPortal.Shared.Formats.Ipvsadm.Syntax;

/// <summary>Finds options that do not go with the command, the tunnel type or each other, in the order in which they are given.</summary>
internal static class IpvsadmLegality
{
    private static readonly string[] Lists = ["connection", "timeout", "daemon"];
    private static readonly string[] Columns = ["stats", "rate", "thresholds"];
    private static readonly string[] Checksums = ["tun-nocsum", "tun-csum", "tun-remcsum"];

    public static IReadOnlyList<string> TunnelOptions { get; } = ["tun-type", "tun-port", .. Checksums];

    public static void Check(IpvsadmOption command, IReadOnlyList<IpvsadmOption> options, List<IpvsadmFault> faults)
    {
        foreach (var option in options.Where(o => o != command))
        {
            if (option.IsOperand ? command.Spec.Verb is not IpvsadmVerb.SetTimeouts
                : !command.Spec.Allows.Contains(option.Spec.Slot, StringComparer.Ordinal))
                faults.Add(new(option.IsOperand ? FaultKind.Stray : FaultKind.NotAllowed, option, option.Spec.Slot));
        }

        foreach (var same in options.Where(IsGivenOnce).GroupBy(o => o.Name, StringComparer.Ordinal).Where(g => g.Count() > 1))
            faults.Add(new(FaultKind.Twice, same.Last()));
        OneOf([IpvsadmTable.Forwarding], FaultKind.Exclusive, options, faults);
        OneOf([IpvsadmTable.Service, .. Lists], FaultKind.Exclusive, options, faults);
        foreach (var list in Lists)
        {
            foreach (var column in list == "connection" ? Columns : [.. Columns, "persistent-conn"])
                OneOf([list, column], FaultKind.ColumnsOfAnotherList, options, faults);
        }

        if (options.FirstOrDefault(o => o.Name == "ipv6") is { } ipv6
            && !options.Any(o => o.Name == "fwmark-service" && o.Index < ipv6.Index))
            faults.Add(new(FaultKind.Ipv6WithoutMark, ipv6));
    }

    /// <summary>ipvsadm refuses a repetition of every option but these.</summary>
    public static bool IsGivenOnce(IpvsadmOption option) => !option.IsOperand && option.Name is not ("sort" or "ipv6");

    /// <param name="given">The tunnel options, in the order of <see cref="TunnelOptions"/>.</param>
    public static void CheckTunnel(IpvsTunnelType type, IReadOnlyList<IpvsadmOption> given, List<IpvsadmFault> faults)
    {
        string[] allowed = type switch
        {
            IpvsTunnelType.Gue => [.. TunnelOptions],
            IpvsTunnelType.Gre => ["tun-type", "tun-nocsum", "tun-csum"],
            _ => ["tun-type"],
        };
        if (type is IpvsTunnelType.Gue && !given.Any(o => o.Name == "tun-port"))
            faults.Add(new(FaultKind.TunnelMissing, given[0], "tun-port"));
        foreach (var option in given.Where(o => !allowed.Contains(o.Name)))
            faults.Add(new(FaultKind.TunnelNotAllowed, given[0], option.Name));
        OneOf(Checksums, FaultKind.TunnelExclusive, given, faults);
    }

    private static void OneOf(string[] slots, FaultKind kind, IReadOnlyList<IpvsadmOption> options, List<IpvsadmFault> faults)
    {
        var given = options.Where(o => slots.Contains(o.Spec.Slot)).DistinctBy(o => o.Name, StringComparer.Ordinal).ToList();
        if (given is [var first, var second, ..])
            faults.Add(new(kind, second, first.Name));
    }
}
