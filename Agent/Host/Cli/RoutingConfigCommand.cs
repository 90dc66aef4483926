using System.CommandLine;
using System.Net;
using System.Net.Sockets;
using ClusterPortal.Agent.Host.Cli.Standalone;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Host.Platform.Programs;
using ClusterPortal.Agent.Host.Vips.Bgp;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Cli;

/// <summary><c>routing-config</c>: prints configuration for the user's routing daemon, and changes nothing.</summary>
internal static class RoutingConfigCommand
{
    private const int LongestFile = 16 << 20;

    public static Command Build()
    {
        var daemon = new Argument<string>("daemon") { Description = "The routing daemon." }.AcceptOnlyFromAmong("bird", "frr");
        var localAs = new Option<uint>("--as") { Description = "This node's AS number.", Required = true };
        var peerAs = new Option<uint>("--peer-as") { Description = "The routers' AS number." };
        var peers = new Option<string[]>("--peer")
        {
            Description = "A router's address; repeatable. Prints a whole file.",
            HelpName = "address",
        };
        var routerId = new Option<string>("--router-id") { Description = "This node's BGP identifier: its own IPv4 address." };
        var noBfd = new Option<bool>("--no-bfd") { Description = "For routers without BFD." };
        var existing = new Option<string>("--existing")
        {
            Description = "The FRR file that the lines join. Default: what vtysh shows.",
            HelpName = "file",
        };
        var command = new Command("routing-config", "Print the lines with which BIRD or FRR announces routed VIPs.")
        {
            daemon, localAs, peerAs, peers, routerId, noBfd, existing,
        };
        command.SetAction(parsed =>
        {
            var (own, other) = (parsed.GetValue(localAs), parsed.GetValue(peerAs));
            var routers = (parsed.GetValue(peers) ?? []).Select(Address).Distinct().ToList();
            var id = parsed.GetValue(routerId) is { } text ? Address(text) : null;
            if (own == 0 || own == other)
                throw new AgentException("Give --as a number above 0 that differs from --peer-as: these lines are for external BGP.");
            if ((routers.Count > 0 || other > 0 || id is not null || parsed.GetValue(noBfd))
                && (routers.Count == 0 || other == 0 || id?.AddressFamily != AddressFamily.InterNetwork))
                throw new AgentException("A whole file needs --peer, --peer-as and --router-id (an IPv4 address).");
            var (isBird, file) = (parsed.GetValue(daemon) == "bird", parsed.GetValue(existing));
            if (file is not null && (isBird || routers.Count > 0))
                throw new AgentException("--existing is only for frr without --peer. The other output does not depend on your file.");
            var config = new DaemonConfig(own, other, routers, id, bfd: !parsed.GetValue(noBfd));
            Console.WriteLine(string.Join('\n',
                isBird ? config.Bird() : routers.Count > 0 ? config.FrrFile(ThisHost.Has(id!) ? Forwards : null)
                    : JoinFrr(config, own, file)));
            return ExitCodes.Ok;
        });
        return command;
    }

    private static bool Forwards(string family) =>
        $"/proc/sys/net/{family}/conf/all/forwarding" is var path && File.Exists(path) && File.ReadAllText(path).Trim() != "0";

    private static IEnumerable<string> JoinFrr(DaemonConfig config, uint own, string? file)
    {
        var existing = new FrrConfiguration(file is null ? RunningFrr() : Read(file));
        if (file is not null && existing.LocalAs is null)
            throw new AgentException($"{file} has no \"router bgp\" for the default VRF. Give FRR's file, or --peer for a new one.");
        var notes = Notes(existing, own).Select(note => "! " + note).ToList();
        if (Console.IsOutputRedirected)
            notes.ForEach(Console.Error.WriteLine);
        return notes.Concat(config.FrrAdditions(existing));
    }

    /// <summary>Which neighbours may learn the VIPs is the user's decision, so filters are named and never opened.</summary>
    private static IEnumerable<string> Notes(FrrConfiguration existing, uint own)
    {
        if (existing.LocalAs is null)
        {
            yield return "No BGP configuration could be read from vtysh, so these lines REPLACE any \"redistribute connected\" of yours.";
            yield return "To keep it, run this as root while FRR runs, or add --existing /etc/frr/frr.conf.";
        }
        else if (existing.LocalAs != $"{own}" && existing.LocalAs != $"{own >> 16}.{own & ushort.MaxValue}")
        {
            yield return $"FRR has the AS number {existing.LocalAs}, and will refuse these lines. Correct --as.";
        }

        foreach (var filter in existing.OutboundFilters)
            yield return $"Check that this lets the VIPs' host routes pass, with an empty AS path and with {own}: {filter}";
        foreach (var network in existing.HostNetworks)
            yield return $"Remove this if it names a VIP, because it overrides these lines: {network}";
    }

    /// <summary>Empty if vtysh fails, or if the beginning of a very long answer was dropped.</summary>
    private static string RunningFrr() => ProgramRun.Run(new ProgramCall("vtysh", "-c", "show running-config"), TimeSpan.FromSeconds(30))
        is { Ok: true, Output: [not '…', ..] text } ? text : "";

    private static string Read(string file)
    {
        try
        {
            using var reader = InputText.Open(File.OpenRead(file));
            var text = new char[LongestFile + 1];
            return reader.ReadBlock(text) is <= LongestFile and var length ? new string(text, 0, length)
                : throw new AgentException($"{file} is longer than {LongestFile >> 20} MiB. Give --existing FRR's configuration.");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new AgentException($"The file of --existing cannot be read: {e.Message}");
        }
    }

    /// <summary>IPAddress would read 10.1 as 10.0.0.1, and 010 as 8.</summary>
    private static IPAddress Address(string text) => IPAddress.TryParse(text, out var address)
        && (address.AddressFamily == AddressFamily.InterNetworkV6 ? !address.IsIPv6LinkLocal : address.ToString() == text)
            ? address
            : throw new AgentException($"\"{text}\" cannot be used. Give an address such as 192.0.2.1 or 2001:db8::1.");
}
