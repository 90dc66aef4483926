using System.Globalization;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Xunit.Abstractions;
using static ClusterPortal.Machines.Tests.GuestCluster;

namespace ClusterPortal.Machines.Tests.Services;

/// <summary>
/// <c>./portal bench web</c>: the pair of docs/guides/web-nfs.md under ClusterPortal, Pacemaker and heartbeat, one after the other.
/// All run the OCF agents IPaddr2, Filesystem and apache, and declare a node dead after 10 s. It prints figures and judges none.
/// </summary>
public sealed class WebBenchmark(ITestOutputHelper output) : IDisposable
{
    private const string InstallPeers = """
        systemctl mask heartbeat corosync pacemaker
        apt-get install --no-install-recommends heartbeat corosync pacemaker pacemaker-cli-utils resource-agents psmisc
        systemctl unmask heartbeat corosync pacemaker
        systemctl disable heartbeat corosync pacemaker
        """;

    private static readonly Timing OfPeers = new() { KeepaliveMs = 1_000, WarntimeMs = 5_000, DeadtimeMs = 10_000, InitdeadMs = 60_000 };

    private static readonly (string Type, Dictionary<string, string> Parameters)[] Agents =
    [
        ("IPaddr2", new() { ["ip"] = WebServers.Vip, ["cidr_netmask"] = "24", ["nic"] = "eth0" }),
        ("Filesystem", new() { ["device"] = "192.0.2.30:/html", ["directory"] = "/var/www/html", ["fstype"] = "nfs" }),
        ("apache", new() { ["configfile"] = "/etc/apache2/apache2.conf" }),
    ];

    private static readonly string[] Pair = ["web1", "web2"];

    private readonly List<string> _rows = [];
    private readonly GuideCluster _cluster = new("web-nfs", output);

    [RootFact]
    [Trait("Proof", "bench")]
    public void Downtime_beside_heartbeat_and_Pacemaker()
    {
        _cluster.Start(() => OnPair(InstallPeers), before: "Set it up");
        using var client = WebServers.Client(_cluster, pauseMs: 50);

        var guide = _cluster.Topology with { Timing = OfPeers };
        MeasureAgents(client, "ClusterPortal, built-in kinds", guide);
        MeasureAgents(client, "ClusterPortal", WithOcfAgents(guide));
        Profile();
        Stop(Unit);

        OnPair(Corosync);
        _cluster.Until(() => _cluster.Try("web1", "crm_mon -1 | grep 'Online: . web1 web2'") is not null, "Pacemaker has not started");
        _cluster.Run("web1", PacemakerResources());
        Measure(client, "Pacemaker", "crm_standby --update on", "crm_standby --update off");
        Stop("pacemaker corosync");

        // Last, because its unit does not stop in time.
        OnPair(Heartbeat);
        Measure(client, "heartbeat", "/usr/share/heartbeat/hb_standby", "/usr/share/heartbeat/hb_takeover");
        output.WriteLine(Figures.Table("web", "Web pair | Planned move | Power cut", _rows));
    }

    public void Dispose() => _cluster.Dispose();

    private void MeasureAgents(Client client, string name, ClusterTopology topology)
    {
        _cluster.Apply("web1", topology);
        var last = topology.Groups[0].Resources[^1].Name;
        _cluster.Until(() => _cluster.Report("web1")?.Resources.Any(r => r.Resource == last && r.State == GroupState.Started) == true,
            $"{last} does not start");
        _cluster.WaitUntilWhole();
        Measure(client, name, $"{Unit} standby --no-wait", $"{Unit} online");
    }

    private void Measure(Client client, string name, string leave, string comeBack)
    {
        var runs = int.Parse(Environment.GetEnvironmentVariable("PORTAL_RUNS") ?? "3", CultureInfo.InvariantCulture);
        Move(); // loads web2's kernel modules and programs
        var moves = Spread([.. Enumerable.Range(0, runs).Select(_ => Move())]);
        var cuts = Spread([.. Enumerable.Range(0, runs).Select(_ => Downtime(
            () => _cluster.Cause(Fault.PowerCut, "web1"), () => _cluster.Repair(Fault.PowerCut, "web1")))]);
        _rows.Add($"{name} | {moves} | {cuts}");
        _cluster.Say(_rows[^1]);

        double Move() => Downtime(() => Request(leave, "web1"), () => Request(comeBack, "web2"));

        // heartbeat ignores a request until 10 s after the last move has ended, which is later than the client sees it.
        void Request(string command, string owner)
        {
            var repeatAt = 0;
            _cluster.Until(() =>
            {
                if (client.Answers.Count >= repeatAt)
                {
                    _cluster.Run("web1", command);
                    repeatAt = client.Answers.Count + 200;
                }

                return name != "heartbeat" || client.Steady != owner;
            }, $"{owner} keeps serving after {command}");
        }

        double Downtime(Action cause, Action repair)
        {
            Settle("web1");
            _cluster.Run("web1", "sync");
            cause();
            Settle("web2", restart: false);
            var seconds = client.LongestGap.TotalSeconds;
            repair();
            Settle("web1");
            return seconds;
        }

        void Settle(string node, bool restart = true)
        {
            var answers = name == "heartbeat" ? 200 : 40;
            _cluster.Until(() => client.Answers.TakeLast(answers).Count(a => a == node) == answers && client.Steady == node,
                $"{node} does not serve under {name}");
            if (restart)
                client.Restart();
        }

        static string Spread(List<double> seconds)
        {
            seconds.Sort();
            return $"{seconds[0]:F1} / {seconds[seconds.Count / 2]:F1} / {seconds[^1]:F1}";
        }
    }

    /// <summary>The steps of the last failback, and the cost of the call that verifies each stop.</summary>
    private void Profile()
    {
        foreach (var node in Pair)
            _cluster.Say(_cluster.Run(node, $"journalctl -u {Unit} -o short-precise | grep 'resource .* of ' | tail -n 6"));
        foreach (var (type, parameters) in Agents)
        {
            var environment = string.Join(' ', parameters.Select(p => $"OCF_RESKEY_{p.Key}={p.Value}"));
            _cluster.Say(_cluster.Run("web2", $"""
                began=$(date +%s%3N)
                OCF_ROOT=/usr/lib/ocf {environment} /usr/lib/ocf/resource.d/heartbeat/{type} monitor >/dev/null 2>&1 || true
                echo "monitor of {type}: $(($(date +%s%3N) - began)) ms"
                """));
        }
    }

    private void OnPair(string lines) => Parallel.ForEach(Pair, node => _cluster.Run(node, lines + "\nsync --file-system /"));

    private void Stop(string units)
    {
        foreach (var node in Pair.AsEnumerable().Reverse())
            _cluster.Run(node, $"rm -f /etc/rc?.d/S*; SYSTEMCTL_SKIP_SYSV=1 systemctl disable --now {units}; sync");
    }

    /// <summary>With the times that Pacemaker gets.</summary>
    private static ClusterTopology WithOcfAgents(ClusterTopology guide)
    {
        var resources = Agents.Select(a => new OcfResource
        {
            Name = "ocf-" + a.Type,
            Type = a.Type,
            Parameters = a.Parameters,
            StartTimeoutMs = 120_000,
            StopTimeoutMs = 120_000,
            MonitorTimeoutMs = 120_000,
            MonitorIntervalMs = 60_000,
        });
        return guide with { Groups = [guide.Groups[0] with { Resources = [.. resources], ClientCheck = null }] };
    }

    private static string HaResources =>
        string.Join(' ', Agents.Select(a => $"{a.Type}::{string.Join(a.Type == "IPaddr2" ? "/" : "::", a.Parameters.Values)}"));

    private static string Heartbeat => $"""
        cd /etc/ha.d
        printf 'keepalive 1\ndeadtime 10\ninitdead 60\nbcast eth0\nauto_failback on\nlogfacility daemon\nnode web1 web2\n' >ha.cf
        printf 'auth 1\n1 sha1 lab\n' >authkeys
        chmod 600 authkeys
        echo web1 {HaResources} >haresources
        {Predecessors.Enable("heartbeat")}
        """;

    /// <summary>Corosync misses a node after the token timeout plus the consensus timeout.</summary>
    private static string Corosync => $$"""
        cat >/etc/corosync/corosync.conf <<'END'
        totem {
          version: 2
          cluster_name: lab
          token: 9000
          consensus: 1000
          crypto_cipher: none
          crypto_hash: none
        }
        quorum {
          provider: corosync_votequorum
          two_node: 1
        }
        nodelist {
        {{string.Concat(Enumerable.Range(1, 2).Select(i => $"node {{\nname: web{i}\nnodeid: {i}\nring0_addr: 192.0.2.1{i}\n}}\n"))}}
        }
        END
        {{Predecessors.Enable("corosync pacemaker")}}
        """;

    private static string PacemakerResources()
    {
        var primitives = Agents.Select(a => $"""<primitive id="{a.Type}" class="ocf" provider="heartbeat" type="{a.Type}">"""
            + $"""<instance_attributes id="{a.Type}-p">"""
            + string.Concat(a.Parameters.Select(p => $"""<nvpair id="{a.Type}-{p.Key}" name="{p.Key}" value="{p.Value}"/>"""))
            + $"""</instance_attributes><operations><op id="{a.Type}-m" name="monitor" interval="60s"/></operations></primitive>""");
        return $"""
            crm_attribute --name stonith-enabled --update false
            crm_attribute --type op_defaults --name timeout --update 120s
            cibadmin --create --scope resources --xml-text '<group id="web">{string.Concat(primitives)}</group>'
            cibadmin --create --scope constraints --xml-text '<rsc_location id="home" rsc="web" node="web1" score="100"/>'
            """;
    }
}
