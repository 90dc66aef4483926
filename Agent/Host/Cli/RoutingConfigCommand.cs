using System.CommandLine;
using System.Net;
using System.Net.Sockets;
using ClusterPortal.Agent.Host.Bgp;
using ClusterPortal.Agent.Host.Errors;

namespace ClusterPortal.Agent.Host.Cli;

/// <summary><c>routing-config</c>: prints configuration for the user's routing daemon, and changes nothing.</summary>
internal static class RoutingConfigCommand
{
    public static Command Build()
    {
        var daemon = new Argument<string>("daemon") { Description = "The routing daemon." }.AcceptOnlyFromAmong("bird", "frr");
        var localAs = new Option<uint>("--as") { Description = "This node's AS number.", Required = true };
        var peerAs = new Option<uint>("--peer-as") { Description = "The routers' AS number." };
        var peers = new Option<string[]>("--peer") { Description = "A router's address; repeatable. Prints a whole file." };
        var routerId = new Option<string>("--router-id") { Description = "This node's BGP identifier: its own IPv4 address." };
        var noBfd = new Option<bool>("--no-bfd") { Description = "For routers without BFD." };
        var command = new Command("routing-config", "Print the lines with which BIRD or FRR announces routed VIPs.")
        {
            daemon, localAs, peerAs, peers, routerId, noBfd,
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
            var config = new DaemonConfig(own, other, routers, id, bfd: !parsed.GetValue(noBfd));
            Console.WriteLine(string.Join('\n', parsed.GetValue(daemon) == "bird" ? config.Bird() : config.Frr()));
            return ExitCodes.Ok;
        });
        return command;
    }

    /// <summary>IPAddress would read 10.1 as 10.0.0.1, and 010 as 8.</summary>
    private static IPAddress Address(string text) => IPAddress.TryParse(text, out var address)
        && (address.AddressFamily == AddressFamily.InterNetworkV6 ? !address.IsIPv6LinkLocal : address.ToString() == text)
            ? address
            : throw new AgentException($"\"{text}\" cannot be used. Give an address such as 192.0.2.1 or 2001:db8::1.");
}
