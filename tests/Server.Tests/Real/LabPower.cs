using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Real;

/// <summary>
/// The power switch of a lab's hosts, as a fence agent that is found on the path. Off: all cables are dead within microseconds, so that the host says no goodbye;
/// then its processes, and what its kernel held for them.
/// </summary>
internal static class LabPower
{
    private const string Agent = "fence_lab";

    /// <param name="folder">Gets the agent; to be on the path of whoever fences.</param>
    /// <param name="nodes">In the order of the hosts.</param>
    public static FenceDevice Device(TestNetwork lab, string folder, IReadOnlyList<string> nodes)
    {
        LabJob.Script(folder, Agent, Program(lab));
        return new() { Name = "power", Agent = Agent, Nodes = nodes, Plugs = nodes.Select((node, i) => (node, lab.Host(i + 1))).ToDictionary(StringComparer.Ordinal) };
    }

    private static string Program(TestNetwork lab) => $$"""
        #!/bin/sh
        while read -r word; do eval "$word"; done
        number=${plug##*-}
        cables() { printf "link set dev n${number}e%s state $1\n" 0 1 | ip netns exec {{lab.Switch}} bridge -batch -; }
        case $action in
          metadata) echo '<resource-agent><parameters><parameter name="action"/><parameter name="plug"/></parameters></resource-agent>' ;;
          off)
            cables 0
            kill -9 $(ip netns pids "$plug")
            ip netns exec "$plug" nft flush ruleset
            ip -n "$plug" address flush dev eth0 && ip -n "$plug" address add "10.88.0.$number/24" brd + dev eth0 ;;
          on) cables 3 ;;
          status) test -n "$(ip netns pids "$plug")" || exit 2 ;;
        esac
        """;
}
