using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats.Common;
using ClusterPortal.Shared.Formats.Ipvsadm.Syntax;
using ClusterPortal.Shared.Ipvs;

namespace ClusterPortal.Shared.Formats.Ipvsadm;

/// <summary>Receives what is wrong with a line.</summary>
internal interface IComplaints
{
    /// <summary>Read all the same, in another form; a half sentence.</summary>
    void Warn(int column, Sentence what);

    void Error(int column, Sentence message);
}

/// <summary>The front for the importer and for <c>ipvs add</c> and its neighbours: it explains every fault, with its column.</summary>
internal static class IpvsadmParser
{
    /// <param name="tokens">The line's words; a leading ipvsadm is passed over.</param>
    /// <param name="resolve">Finds the address of a host name; null when it knows none.</param>
    /// <param name="port">Finds the port of a service's name that <see cref="ServiceNames"/> does not hold.</param>
    /// <param name="strict">Options that do not go with the command are errors, as for ipvsadm itself; else they are passed over.</param>
    /// <returns>Null after an error.</returns>
    public static IpvsadmCommand? Parse(
        IReadOnlyList<Token> tokens, Func<string, string?> resolve, IComplaints complaints,
        Func<string, int?>? port = null, bool strict = false)
    {
        var faults = new List<IpvsadmFault>();
        var values = new IpvsadmValues(faults, exact: false, resolve, port ?? (_ => null));
        var words = tokens.Count > 0 && tokens[0].Text.EndsWith("ipvsadm", StringComparison.Ordinal) ? [.. tokens.Skip(1)] : tokens;
        var options = new IpvsadmScanner(words, faults, exact: false).Scan();
        var verb = options.Find(o => o.Spec.Verb is not null);
        if (strict && verb is not null)
            IpvsadmLegality.Check(verb, options, faults);
        if (!Report())
            return null;
        if (verb is null)
        {
            complaints.Error(options.Count > 0 ? options[0].Column : tokens.Count > 0 ? tokens[0].Column : 1,
                $"This is not an ipvsadm command: it requires -A, -a, -E, -e, -D, -d or -C.");
            return null;
        }

        var command = new IpvsadmBuilder(options, values, faults).Build(verb);
        return Report() ? command : null;

        bool Report()
        {
            var errors = new HashSet<(int, Sentence)>();
            foreach (var fault in faults)
            {
                if (Repair(fault) is { } repair)
                    complaints.Warn(fault.At.Column, repair);
                else if (OfValue(fault, values) is { } bad)
                    Error(fault.At.ValueColumn + (fault.Kind is FaultKind.BadPort ? fault.At.Value!.Length - fault.Text.Length : 0), bad);
                else if (OfOption(fault, verb?.Name) is { } wrong)
                    Error(fault.At.Column, wrong);
            }

            faults.Clear();
            return errors.Count == 0;

            void Error(int column, Sentence message)
            {
                if (errors.Add((column, message)))
                    complaints.Error(column, message);
            }
        }
    }

    private static Sentence? Repair(IpvsadmFault fault) => fault.Kind switch
    {
        FaultKind.SpacedScheduler => (Sentence)$"\"- {fault.Text}\" was read as -s {fault.Text}",
        FaultKind.SpacedOption => (Sentence)$"\"- {fault.Text}\" was read as -{fault.Text}",
        FaultKind.MissingHyphen => (Sentence)$"{fault.At.Word} was read as -{fault.At.Word}",
        _ => null,
    };

    private static Sentence? OfValue(IpvsadmFault fault, IpvsadmValues values)
    {
        var (kind, at, text) = fault;
        return kind switch
        {
            FaultKind.BadNumber when at.Name == "tun-port" => (Sentence)$"--tun-port is a UDP port (1 to 65535), not {at.Value}.",
            FaultKind.BadNumber when values.RangeOf(at) is var (least, most) =>
                (Sentence)$"{(at.IsOperand ? "This" : "--" + at.Name)} is a number from {least} to {most}, not {at.Value}.",
            FaultKind.BadHost => (Sentence)$"{text} is not an IP address. {HostAdvice(text)}",
            FaultKind.BadPort => (Sentence)$"{text} is neither a port nor the name of a service.",
            FaultKind.BadNetmask => (Sentence)$"{at.Value} is not a valid netmask: 255.255.255.0 for IPv4, 1 to 128 for IPv6.",
            FaultKind.BadGroup => (Sentence)$"{at.Value} is not a multicast address such as 224.0.0.81 or ff02::81.",
            FaultKind.BadState => (Sentence)$"--{at.Name} needs master or backup.",
            FaultKind.BadTunnelType => (Sentence)$"--tun-type is ipip, gue or gre, not {at.Value}.",
            FaultKind.UnknownScheduler => (Sentence)$"There is no scheduler {at.Value}: {string.Join(' ', IpvsSchedulers.Names)}.",
            FaultKind.UnknownFlag => (Sentence)$"There is no scheduler flag {text}: {string.Join(' ', IpvsSchedulers.FlagNames)}.",
            _ => null,
        };
    }

    private static Sentence HostAdvice(string host) => host.Contains('$', StringComparison.Ordinal)
        ? (Sentence)$"A shell variable: write its value."
        : $"Write the address itself, or import the hosts file that names it.";

    /// <summary>Null for what is left to the topology's rules and the kernel, and for redundant checksum options.</summary>
    private static Sentence? OfOption(IpvsadmFault fault, string? verb) => fault switch
    {
        (FaultKind.LoneHyphen, _, _) => (Sentence)$"A hyphen without an option.",
        (FaultKind.UnknownLong, var at, _) => (Sentence)$"{at.Word} is not an ipvsadm option.",
        (FaultKind.UnknownShort, _, var letter) => (Sentence)$"-{letter} is not an ipvsadm option.",
        (FaultKind.MissingValue, var at, _) => (Sentence)$"{at.Word} needs a value.",
        (FaultKind.Stray, var at, _) => (Sentence)$"{at.Value} belongs to no option.",
        (FaultKind.NotAllowed, var at, _) => (Sentence)$"--{at.Name} cannot be combined with --{verb}.",
        (FaultKind.Twice, var at, _) => (Sentence)$"--{at.Name} is given twice.",
        (FaultKind.Exclusive or FaultKind.ColumnsOfAnotherList, var at, var other) =>
            (Sentence)$"--{other} and --{at.Name} exclude each other.",
        (FaultKind.Ipv6WithoutMark, _, _) =>
            (Sentence)$"-6 comes after -f and its mark: other services get their family from their address.",
        (FaultKind.Missing, _, IpvsadmTable.Service) =>
            (Sentence)$"The service is missing: -t, -u or --sctp-service address:port, or -f mark.",
        (FaultKind.Missing, _, _) => (Sentence)$"The real server is missing: -r address:port.",
        (FaultKind.SecondService, _, _) => (Sentence)$"One service at a time.",
        (FaultKind.TimeoutCount, _, _) =>
            (Sentence)$"--set needs three numbers of seconds: for tcp, for tcp after a FIN, for udp; 0 leaves one as it is.",
        (FaultKind.ZeroPort, _, _) => (Sentence)$"Zero port specified for non-persistent service: name a port, or add -p.",
        (FaultKind.OnePacketWithoutUdp, _, _) => (Sentence)$"One-Packet Scheduling is only for UDP virtual services.",
        (FaultKind.TunnelWithoutIpip, _, _) => (Sentence)$"Tunnel options need -i.",
        (FaultKind.TunnelMissing, _, _) => (Sentence)$"gue needs --tun-port.",
        (FaultKind.TunnelNotAllowed, { Name: "tun-type", Value: "gre" }, _) =>
            (Sentence)$"gre takes neither --tun-port nor --tun-remcsum.",
        (FaultKind.TunnelNotAllowed, _, not "tun-nocsum") => (Sentence)$"ipip takes neither --tun-port nor checksum options.",
        _ => null,
    };
}
