using System.Diagnostics;

namespace ClusterPortal.Benchmarks;

/// <summary>
/// Corosync and Pacemaker on every host of a network, each with its own processes and state, and without fencing. They end with the
/// network, so dispose that first.
/// </summary>
/// <param name="ocfRoot">Replaces /usr/lib/ocf.</param>
/// <param name="card">The number of the interface that corosync uses.</param>
internal sealed class PacemakerNodes(TestNetwork network, string ocfRoot, int card) : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly List<Process> _hosts = [];

    private string Corosync => $$"""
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
          two_node: {{(network.Hosts.Count() == 2 ? 1 : 0)}}
        }
        nodelist {
        {{string.Join('\n', network.Hosts.Select(CorosyncNode))}}
        }

        """;

    /// <summary>Returns when all nodes are online.</summary>
    public void Start()
    {
        File.WriteAllText(_folder["corosync.conf"], Corosync);
        _hosts.AddRange(network.Hosts.Select(Boot));
        Wait.Until(() => File.Exists(_folder["1.booted"]));
        Wait.Until(AreOnline, () => "Pacemaker has not started:\n" + File.ReadAllText(_folder["1.log"]), pauseMs: 1_000);
        // Above its load threshold, Pacemaker would run one call at a time, and so put its monitors into the downtime.
        Run("""
            crm_attribute --name load-threshold --update 10000%
            crm_attribute --name stonith-enabled --update false
            """);
    }

    public bool AreOnline()
    {
        var names = string.Join(' ', network.Hosts.Select(AgentCluster.NameOf));
        return Run("crm_mon -1 || true").Contains($"Online: [ {names} ]", StringComparison.Ordinal);
    }

    /// <summary>The designated controller has no transition under way.</summary>
    public bool AreIdle() =>
        Run("crmadmin --status \"$(crmadmin --dc_lookup --quiet)\" || true").Contains("S_IDLE", StringComparison.Ordinal);

    /// <summary>Shell lines on the first host.</summary>
    public string Run(string line) => Tool.InNamespace(network.Host(1), line,
        "nsenter", $"--pid=/proc/{_hosts[0].Id}/ns/pid_for_children", $"--mount=/proc/{_hosts[0].Id}/ns/mnt");

    public void Dispose()
    {
        _hosts.ForEach(host => host.Dispose());
        _folder.Dispose();
    }

    private string CorosyncNode(int host) =>
        $"node {{\nname: {AgentCluster.NameOf(host)}\nnodeid: {host}\nring0_addr: 10.88.{card}.{host}\n}}";

    private Process Boot(int host)
    {
        var init = $"""
            exec >{_folder[$"{host}.log"]} 2>&1
            hostname {AgentCluster.NameOf(host)}
            for own in /run /dev/shm /var/log /var/lib/corosync /var/lib/pacemaker; do mount -t tmpfs own $own; done
            install -d -o hacluster -g haclient /var/log/pacemaker /var/lib/pacemaker/cib /var/lib/pacemaker/pengine
            mount --bind {ocfRoot} /usr/lib/ocf
            corosync -c {_folder["corosync.conf"]}
            touch {_folder[$"{host}.booted"]}
            pacemakerd & wait
            """;
        return Process.Start("ip",
            ["netns", "exec", network.Host(host), "unshare", "--uts", "--pid", "--mount-proc", "--kill-child", "bash", "-ec", init]);
    }
}
