using System.Diagnostics;
using System.Text;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats;

namespace ClusterPortal.Agent.Host.Tests.Oracle;

/// <summary>Two hosts that run keepalived with a pair's files, or agents with their import.</summary>
internal sealed class PlayedPair(DrawnPair pair) : AgentCluster(hosts: 2)
{
    private readonly Dictionary<int, Process> _running = [];
    private readonly HashSet<(int Host, Part Part)> _broken = [];

    /// <summary>From now on the hosts boot into agents.</summary>
    public ImportReport Import()
    {
        var report = Importer.Read(new ImportRequest
        {
            Name = "lab",
            AcceptSplitRisk = true,
            Files = [.. Network.Hosts.Select(host =>
                new ImportFile($"keepalived-{NameOf(host)}.conf", Encoding.UTF8.GetBytes(FileOf(host))))],
        });
        Assert.NotNull(report.Topology);
        foreach (var host in Network.Hosts)
            Enrol(host, NameOf(host), report.Topology);
        // Dozens of real-time agents would starve the keepaliveds beside them.
        Wrapper = _ => ["setpriv", "--bounding-set", "-sys_nice"];
        return report;
    }

    public void Play(Step step)
    {
        var (host, part, works) = step;
        _ = works ? _broken.Remove((host, part)) : _broken.Add((host, part));
        if (step is { Part: Part.Power, Works: true })
            Boot(host);
        else if (part == Part.Power)
            CutPower(host);
        else if (part == Part.Check && works)
            File.Delete(CheckFile(host));
        else if (part == Part.Check)
            File.WriteAllText(CheckFile(host), "");
        else if (_running.ContainsKey(host))
            SetCarrier(host, part, works);
    }

    /// <summary>For each VIP, the names of the hosts that have it, such as "a ab -".</summary>
    public string Holders()
    {
        var tables = Network.Hosts.Where(_running.ContainsKey)
            .Select(host => (Name: NameOf(host), Routes: File.ReadAllText($"/proc/{_running[host].Id}/net/fib_trie"))).ToList();
        return string.Join(' ', pair.Vips.Select(vip => string.Concat(tables
            .Where(table => table.Routes.Contains($"-- {vip}\n", StringComparison.Ordinal)).Select(t => t.Name).DefaultIfEmpty("-"))));
    }

    public string Tails() =>
        string.Join('\n', Network.Hosts.Select(LogOf).Where(File.Exists)
            .SelectMany(log => File.ReadLines(log).TakeLast(25).Prepend("==")));

    private string CheckFile(int host) => PathOf($"sick{host}");

    private string FileOf(int host) => pair.FileOf(host).Replace(DrawnPair.CheckFile, CheckFile(host), StringComparison.Ordinal);

    private void SetCarrier(int host, Part link, bool works) =>
        Tool.Ip(link == Part.Eth2 ? Network.Host(host) : Network.Switch, $"link set n{host}e{(int)link} {(works ? "up" : "down")}");

    private void Boot(int host)
    {
        Tool.Ip(Network.Host(host), $"link add eth2 up type veth peer name n{host}e2", $"link set n{host}e2 up");
        foreach (var (_, link) in _broken.Where(fault => fault.Host == host && fault.Part <= Part.Eth2))
            SetCarrier(host, link, works: false);
        if (Revision is not null)
        {
            Start(host);
            _running[host] = this[host];
            Wait.Until(() => Ask(host, "incarnation").Length > 0, Tails, pauseMs: 500);
            return;
        }

        var file = PathOf(Network.Host(host));
        File.WriteAllText(file, FileOf(host));
        _running[host] = Process.Start("ip", ["netns", "exec", Network.Host(host), "sh", "-c",
            $"exec keepalived --vrrp -n -l -G -f {file} -p {file}.pid -r {file}.vrrp.pid </dev/null >>{LogOf(host)} 2>&1"]);
        Wait.Until(() => File.Exists(file + ".vrrp.pid"), Tails, pauseMs: 500);
    }

    /// <summary>The cables go first, so that nothing says goodbye.</summary>
    private void CutPower(int host)
    {
        Network.Reboot(host);
        _running[host].Kill();
        _running.Remove(host);
    }
}
