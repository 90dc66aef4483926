using System.Diagnostics;
using System.Globalization;
using System.Net;

namespace ClusterPortal.Benchmarks.Failover;

/// <summary>The distribution's keepalived on both directors of a lab, with its defaults and one instance for all addresses.</summary>
internal sealed class KeepalivedPair : IDisposable
{
    /// <summary>What an advertisement carries; keepalived's manual puts further addresses in virtual_ipaddress_excluded.</summary>
    private const int Advertised = 20;

    private readonly AgentCluster _cluster;
    private readonly Dictionary<int, Process> _daemons = [];

    /// <param name="downAdverts">
    /// The deadtime in adverts. keepalived then also gets the agent's real-time priority, and a skew time of only a tenth of an advert.
    /// </param>
    public KeepalivedPair(AgentCluster cluster, IReadOnlyList<IPAddress> addresses, string advert = "1", int? downAdverts = null)
    {
        var (primary, backup, tuning) = downAdverts is null ? (150, 100, "")
            : (250, 230, $"vrrp_down_timer_adverts {downAdverts}\nvrrp_rt_priority 10\nvrrp_no_swap");
        _cluster = cluster;
        var lines = addresses.Select(address => $"    {address} dev eth0").ToList();
        foreach (var host in (int[])[1, 2])
        {
            File.WriteAllText(cluster.PathOf($"weight{host}"), "0\n");
            File.WriteAllText(cluster.PathOf($"keepalived{host}.conf"), $$"""
                global_defs {
                  vrrp_version 3
                  {{tuning}}
                }
                track_file preference {
                  file {{cluster.PathOf($"weight{host}")}}
                }
                vrrp_instance bench {
                  state BACKUP
                  interface eth0
                  virtual_router_id 51
                  priority {{(host == 1 ? primary : backup)}}
                  advert_int {{advert}}
                  track_file {
                    preference weight 1
                  }
                  virtual_ipaddress {
                {{string.Join('\n', lines.Take(Advertised))}}
                  }
                  virtual_ipaddress_excluded {
                {{string.Join('\n', lines.Skip(Advertised))}}
                  }
                }

                """);
            Start(host);
        }
    }

    /// <summary>The parent and its VRRP process.</summary>
    public int[] ProcessesOf(int host) =>
        [_daemons[host].Id, int.Parse(File.ReadAllText(_cluster.PathOf($"vrrp{host}.pid")), CultureInfo.InvariantCulture)];

    /// <summary>Lowers the primary's priority below the backup's, or restores it.</summary>
    public void Prefer(int host) => File.WriteAllText(_cluster.PathOf("weight1"), host == 1 ? "0\n" : "-100\n");

    public void RunPrimary(bool running)
    {
        if (running)
            Start(1);
        else
            Stop(1);
    }

    public void Dispose()
    {
        foreach (var host in _daemons.Keys.ToList())
            Stop(host);
    }

    private void Start(int host)
    {
        var daemon = Process.Start(new ProcessStartInfo("ip",
        [
            "netns", "exec", _cluster.Network.Host(host), .. _cluster.Wrapper(host), "keepalived", "--dont-fork", "--no-syslog", "--vrrp",
            "--use-file", _cluster.PathOf($"keepalived{host}.conf"),
            "--pid", _cluster.PathOf($"keepalived{host}.pid"), "--vrrp_pid", _cluster.PathOf($"vrrp{host}.pid"),
        ])
        { UseShellExecute = false })!;
        _daemons[host] = daemon;
    }

    private void Stop(int host)
    {
        using var daemon = _daemons[host];
        _daemons.Remove(host);
        if (!daemon.HasExited)
            Tool.Signal(daemon, "TERM");
        if (!daemon.WaitForExit(TimeSpan.FromSeconds(30)))
            daemon.Kill(entireProcessTree: true);
    }
}
