using System.CommandLine;
using ClusterPortal.Client.Shell.Edits;
using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Client.Shell.Output;
using ClusterPortal.Client.Shell.Verbs;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Shell.HostSetup;

/// <summary><c>host-setup</c>: prints a shell script for one host, and changes nothing.</summary>
internal static class HostSetupVerb
{
    private static readonly Argument<string?> Host = new("host")
    {
        Description = "A node or a real server, by name or address. Default: this node.",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private static readonly Option<string> Firewall =
        new Option<string>("--firewall") { Description = "The host's firewall. Default: the one that is enabled on this machine." }
            .AcceptOnlyFromAmong(FirewallLines.Firewalld, FirewallLines.Ufw, FirewallLines.Nftables, FirewallLines.None);

    public static Command Build() =>
        new("host-setup", "Print the commands that open a host's firewall ports, and prepare a real server without an agent. It runs none.")
        {
            Host, Firewall,
        };

    public static async Task RunAsync(ParseResult args, IClusterReader reader)
    {
        var topology = new Draft(await reader.TopologyAsync()).Topology();
        var host = args.GetValue(Host) ?? reader.OwnNodeIn(topology.Name)
            ?? throw new CliException(ExitCode.Usage, $"Name the host. {Choices(topology)}");
        var firewall = args.GetValue(Firewall) ?? FirewallLines.OfThisMachine();
        if (firewall == FirewallLines.None && args.GetValue(Firewall) is null)
            Terminal.Note($"No firewall is enabled on this machine. If {host} has one, give --firewall firewalld, ufw or nftables.");
        Terminal.Lines(Script(topology, host, firewall));
    }

    /// <summary>A subshell ends at the first failure, without closing the shell into which somebody has pasted it.</summary>
    public static IEnumerable<string> Script(ClusterTopology topology, string host, string firewall)
    {
        var needs = NeedsOf(topology, host);
        return
        [
            $"# Run this as root on {host}. It can be repeated.",
            .. needs.Notes.Select(note => "# " + note),
            "(",
            "set -e",
            .. FirewallLines.Of(firewall, needs),
            .. RealServerUnit.Lines(needs.SilentVips),
            ")",
        ];
    }

    private static HostNeeds NeedsOf(ClusterTopology topology, string host)
    {
        var node = topology.Nodes.FirstOrDefault(one => one.Name == host || one.Addresses.Any(own => own.Address == host));
        var machines = ServerMachines.Of(topology).Called(host);
        if (node is null && machines is [{ IsNode: true } machine])
            node = topology.Nodes.First(one => one.Name == machine.Name);
        if (node is not null)
        {
            var nodes = new ServerNodes(topology);
            return new HostNeeds(topology, node, server => nodes.Of(server) == node.Name);
        }

        return machines switch
        {
            [var only] => new HostNeeds(topology, node: null, only.Has),
            [] => throw new CliException(ExitCode.Invalid, $"There is no node or real server {host}. {Choices(topology)}"),
            _ => throw Draft.Mistake($"Give the address of {host}: {Draft.Listed(machines.Select(m => $"{m.Address}"))}."),
        };
    }

    private static string Choices(ClusterTopology topology)
    {
        var servers = ServerMachines.Of(topology).All.Select(machine => machine.Name);
        return $"The cluster has: {Draft.Listed(topology.Nodes.Select(node => node.Name).Concat(servers))}.";
    }
}
