using System.Net.Sockets;
using ClusterPortal.Shared.Formats.Common;
using ClusterPortal.Shared.Formats.Ipvsadm.Syntax;
using ClusterPortal.Shared.Ipvs;

namespace ClusterPortal.Shared.Formats.Ipvsadm;

/// <summary>The front that stands in for ipvsadm 1.31: it refuses a line with the first fault that ipvsadm finds, in its words.</summary>
public static class IpvsadmLine
{
    /// <param name="program">How the program was called, for messages.</param>
    /// <param name="host">Finds the address of a name.</param>
    /// <param name="port">Finds the number of a service's name.</param>
    /// <exception cref="IpvsadmException">ipvsadm refuses it.</exception>
    public static IpvsadmCommand Parse(string program, IReadOnlyList<string> words, Func<string, string?> host, Func<string, int?> port)
    {
        var (faults, hosts) = (new List<IpvsadmFault>(), new Dictionary<string, string?>(StringComparer.Ordinal));
        var all = new IpvsadmScanner([.. words.Select((word, i) => new Token(word, i + 1))], faults, exact: true).Scan();
        if (all.Find(o => !o.IsOperand) is not { Spec.Verb: not null } verb)
            throw IpvsadmException.TryHelp(program);
        if (verb.Name is "help" or "version")
            return new IpvsadmCommand(IpvsadmVerb.Other, verb.Name);

        var values = new IpvsadmValues(
            faults, exact: true, name => hosts.TryGetValue(name, out var at) ? at : hosts[name] = host(name), port);
        List<IpvsadmOption> options = [.. all.Where(o => !o.IsOperand)], operands = [.. all.Where(o => o.IsOperand)];
        var ignored = ReadInOrder(options, values, faults);
        var timeouts = verb.Spec.Verb is IpvsadmVerb.SetTimeouts ? 3 : 0;
        faults.AddRange(operands.Skip(timeouts).Select(stray => new IpvsadmFault(FaultKind.Stray, stray)));
        values.SchedulerFlags(Find("sched-flags"), values.Name(Find("scheduler")) ?? IpvsadmBuilder.DefaultScheduler);
        IpvsadmLegality.Check(verb, [.. options.OrderBy(o => IpvsadmTable.Order(o.Spec.Slot))], faults);
        var command = new IpvsadmBuilder([.. options.Where(o => o != ignored), .. operands.Take(timeouts)], values, faults).Build(verb);

        // Whether a scheduler exists is the kernel's decision.
        if (faults.Where(f => f.Kind is not FaultKind.UnknownScheduler).MinBy(Rank) is { } first)
            throw IpvsadmWording.Of(first, verb, Find("tun-type")?.Value ?? "ipip");
        // A real server without a port gets the service's only if that came first.
        return command is { GivenPort: null, Destination: { } server } && Find("real-server")!.Index < Find(IpvsadmTable.Service)!.Index
            && (server.Forwarding is IpvsForwarding.Masq || command.Verb is IpvsadmVerb.DeleteServer)
                ? command with { Destination = server with { Key = server.Key with { Port = 0 } } }
                : command!;

        IpvsadmOption? Find(string slot) => options.Find(o => o.Spec.Slot == slot);
    }

    /// <summary>ipvsadm checks each value as it reads it, also of an option that the command does not take.</summary>
    /// <returns>A netmask that has no effect, because an IPv6 service after it resets it.</returns>
    private static IpvsadmOption? ReadInOrder(List<IpvsadmOption> options, IpvsadmValues values, List<IpvsadmFault> faults)
    {
        var (slots, ipv6) = (new HashSet<string>(StringComparer.Ordinal), false);
        IpvsadmOption? netmask = null, overwritten = null;
        if (options[0].Value is not null)
            values.State(options[0]);
        foreach (var option in options.Skip(1))
        {
            var makesIpv6 = option.Name == "ipv6";
            if (option.Spec.Verb is not null)
                faults.Add(new(FaultKind.SecondCommand, option));
            else if (IpvsadmLegality.IsGivenOnce(option) && !slots.Add(option.Spec.Slot))
                faults.Add(new(FaultKind.SecondInSlot, option));
            else if (option.Spec.Range is not null)
                values.Number(option);
            else if (option.Spec.Slot is IpvsadmTable.Service)
                makesIpv6 = values.Endpoint(option)?.Address.AddressFamily is AddressFamily.InterNetworkV6;
            else if (option.Name == "real-server")
                values.Endpoint(option);
            else if (option.Name == "netmask")
                values.Netmask(netmask = option, ipv6);
            else if (option.Name == "mcast-group")
                values.MulticastGroup(option);
            else if (option.Name == "tun-type")
                values.TunnelType(option);
            if (makesIpv6)
                (ipv6, overwritten) = (true, netmask);
        }

        return overwritten;
    }

    /// <summary>The order of ipvsadm's checks.</summary>
    private static (int Stage, int Place) Rank(IpvsadmFault fault) => fault.Kind switch
    {
        FaultKind.TimeoutCount => (1, 0),
        FaultKind.BadNumber when fault.At.IsOperand => (2, 0),
        FaultKind.Stray => (3, 0),
        FaultKind.UnknownFlag or FaultKind.FlagOfAnotherScheduler => (4, 0),
        FaultKind.Missing or FaultKind.NotAllowed => (5, IpvsadmTable.Order(fault.Text)),
        FaultKind.Exclusive => (5, IpvsadmTable.Order(fault.At.Spec.Slot)),
        FaultKind.ColumnsOfAnotherList => (6, 0),
        FaultKind.ZeroPort or FaultKind.MixedFamilies => (7, 0),
        FaultKind.OnePacketWithoutUdp or FaultKind.TunnelWithoutIpip => (8, 0),
        FaultKind.TunnelMissing or FaultKind.TunnelNotAllowed => (9, IpvsadmTable.Order(fault.Text)),
        FaultKind.TunnelExclusive => (9, IpvsadmTable.Order(fault.At.Name)),
        _ => (0, fault.At.Index),
    };
}
