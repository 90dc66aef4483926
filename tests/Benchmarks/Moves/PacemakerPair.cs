using System.Diagnostics;
using static ClusterPortal.Benchmarks.Moves.TimedResources;

namespace ClusterPortal.Benchmarks.Moves;

/// <summary>Corosync and Pacemaker on the nodes a and b, each with its own processes and state, and without fencing.</summary>
internal sealed class PacemakerPair : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly TestNetwork _network = new(hosts: 2);
    private readonly List<Process> _hosts = [];

    public PacemakerPair() => Resources = new TimedResources(_folder["ocf"]);

    public TimedResources Resources { get; }

    private static string Corosync => $$"""
        totem {
          version: 2
          cluster_name: bench
        }
        system {
          sched_rr: no
          move_to_root_cgroup: no
        }
        logging {
          to_syslog: no
        }
        quorum {
          provider: corosync_votequorum
          two_node: 1
        }
        nodelist {
        {{CorosyncNode(1)}}
        {{CorosyncNode(2)}}
        }

        """;

    /// <summary>Returns when the resources run on a.</summary>
    public void Start()
    {
        File.WriteAllText(_folder["corosync.conf"], Corosync);
        _hosts.AddRange(_network.Hosts.Select(Boot));
        Wait.Until(() => File.Exists(_folder["1.booted"]));
        Wait.Until(() => Run("crm_mon -1 || true").Contains("Online: [ a b ]", StringComparison.Ordinal),
            () => "Pacemaker has not started:\n" + File.ReadAllText(_folder["1.log"]), pauseMs: 1_000);
        var primitives = Names.Select(name => $"""<primitive id="{name}" class="ocf" provider="{Provider}" type="{TimedResources.Type}">"""
            + $"""<operations><op id="{name}-m" name="monitor" interval="{MonitorSeconds}s"/></operations></primitive>""");
        // Above its load threshold, Pacemaker would run one call at a time, and so put its monitors into the downtime.
        Run($"""
            crm_attribute --name load-threshold --update 10000%
            crm_attribute --name stonith-enabled --update false
            cibadmin --create --scope resources --xml-text '<group id="web">{string.Concat(primitives)}</group>'
            cibadmin --create --scope constraints --xml-text '<rsc_location id="home" rsc="web" node="a" score="100"/>'
            """);
        Resources.WaitUntilOn("a");
    }

    public void MoveTo(string node) => Run($"crm_attribute --node a --name standby --update {(node == "a" ? "off" : "on")}");

    public void Dispose()
    {
        _network.Dispose();
        _hosts.ForEach(host => host.Dispose());
        _folder.Dispose();
    }

    private static string CorosyncNode(int host) =>
        $"node {{\nname: {AgentCluster.NameOf(host)}\nnodeid: {host}\nring0_addr: 10.88.1.{host}\n}}";

    private Process Boot(int host)
    {
        var init = $"""
            exec >{_folder[$"{host}.log"]} 2>&1
            hostname {AgentCluster.NameOf(host)}
            for own in /run /dev/shm /var/log /var/lib/corosync /var/lib/pacemaker; do mount -t tmpfs own $own; done
            install -d -o hacluster -g haclient /var/log/pacemaker /var/lib/pacemaker/cib /var/lib/pacemaker/pengine
            mount --bind {Resources.OcfRoot} /usr/lib/ocf
            corosync -c {_folder["corosync.conf"]}
            touch {_folder[$"{host}.booted"]}
            pacemakerd & wait
            """;
        return Process.Start("ip",
            ["netns", "exec", _network.Host(host), "unshare", "--uts", "--pid", "--mount-proc", "--kill-child", "bash", "-ec", init]);
    }

    private string Run(string line) => Tool.InNamespace(_network.Host(1), line,
        "nsenter", $"--pid=/proc/{_hosts[0].Id}/ns/pid_for_children", $"--mount=/proc/{_hosts[0].Id}/ns/mnt");
}
