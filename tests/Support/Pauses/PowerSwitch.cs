using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Tests.Support;

/// <summary>A fence agent that no pause cuts off. It logs each "off", and refuses it unless the test has allowed it.</summary>
public sealed class PowerSwitch
{
    private readonly TestNetwork _network;
    private readonly string _agent;

    public PowerSwitch(TestNetwork network, string path)
    {
        _network = network;
        var actions = string.Concat(((string[])["on", "off", "reboot", "status", "monitor"]).Select(name => $"<action name=\"{name}\"/>"));
        _agent = ExecutableFile.Write(path, $"""
            #!/bin/sh
            eval "$(grep -E '^(action|plug)=')"
            case $action in
              metadata) echo '<resource-agent name="fence_lab"><parameters/><actions>{actions}</actions></resource-agent>' ;;
              status) [ ! -e "$0.$plug.off" ] || exit 2 ;;
              off)
                echo "$(cut -c17 /sys/class/net/eth0/address) fences $plug" >>"$0.log"
                space=$(cat "$0.$plug.allowed") || exit 1
                while pids=$(ip netns pids "$space") && [ -n "$pids" ]; do kill -9 $pids; done
                touch "$0.$plug.off" ;;
            esac
            """);
        File.WriteAllText(_agent + ".log", "");
    }

    /// <value>For example "1 fences 2".</value>
    public IReadOnlyList<string> Requests => File.ReadAllLines(_agent + ".log");

    public FenceDevice Device => new()
    {
        Name = "power",
        Agent = _agent,
        Action = FenceAction.Off,
        Nodes = [.. _network.Hosts.Select(AgentCluster.NameOf)],
        Plugs = _network.Hosts.ToDictionary(AgentCluster.NameOf, host => $"{host}", StringComparer.Ordinal),
    };

    /// <summary>From now on, "off" ends every process of this host.</summary>
    public void Allow(int host)
    {
        File.WriteAllText(_agent + ".new", _network.Host(host));
        File.Move(_agent + ".new", $"{_agent}.{host}.allowed");
    }
}
