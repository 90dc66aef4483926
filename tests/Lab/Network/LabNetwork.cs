using System.Diagnostics;
using System.Net;
using System.Net.NetworkInformation;

[assembly: CollectionBehavior(DisableTestParallelization = true)] // one processor

namespace ClusterPortal.Lab.Tests.Network;

/// <summary>
/// Hosts on two bridges in the lab's own kernel: eth0 on the first, eth1 on the second. Each host is given its addresses, with prefix lengths, for
/// eth0 and perhaps for eth1.
/// </summary>
internal sealed class LabNetwork : IDisposable
{
    private static int _count;

    private readonly string _name = "n" + Interlocked.Increment(ref _count).ToString(provider: null);
    private readonly List<LabHost> _hosts = [];
    private readonly List<LabHost> _replaced = [];
    private readonly IReadOnlyList<(string Name, string[] Eth0, string[] Eth1)> _declared;

    public LabNetwork(params IReadOnlyList<(string Name, string[] Eth0, string[] Eth1)> hosts)
    {
        _declared = hosts;
        var lines = new List<string>();
        for (var bridge = 0; bridge < 2; bridge++)
            lines.AddRange([$"link add {_name}b{bridge} type bridge mcast_snooping 0", $"link set {_name}b{bridge} up"]);
        for (var i = 0; i < hosts.Count; i++)
            lines.AddRange(Plug(i, $"{_name}-{hosts[i].Name}"));
        Batch([], lines);
        for (var i = 0; i < hosts.Count; i++)
            _hosts.Add(Configure(i, $"{_name}-{hosts[i].Name}"));
    }

    public LabHost this[string name] => _hosts.Single(h => h.Name == name);

    /// <summary>Neither cable of the host carries anything from now on, and no other host sees a link go down.</summary>
    public void Disconnect(string name)
    {
        var index = _hosts.IndexOf(this[name]);
        Batch([], [$"link set {_name}h{index}e0 nomaster", $"link set {_name}h{index}e1 nomaster"]);
    }

    /// <summary>Gives the host a new namespace: its kernel has no table, connection or setting from before.</summary>
    public void Reboot(string name)
    {
        var index = _hosts.IndexOf(this[name]);
        _replaced.Add(_hosts[index]);
        var space = $"{_name}-{name}-{_replaced.Count}";
        Batch([], [$"link del {_name}h{index}e0", $"link del {_name}h{index}e1", .. Plug(index, space)]);
        _hosts[index] = Configure(index, space);
    }

    /// <summary>ip(8) with these options, one command a line. In the lab's own namespace, wherever the calling thread lives: a test goes on on threads of its hosts.</summary>
    public static void Batch(IEnumerable<string> options, IEnumerable<string> lines) =>
        LabHost.Run("nsenter", ["--net=/proc/1/ns/net", "ip", .. options, "-batch", "-"], string.Join('\n', lines) + "\n");

    public void Dispose()
    {
        _hosts.AddRange(_replaced);
        foreach (var host in _hosts)
            host.Dispose();
        Batch([], [.. _hosts.Select(h => "netns del " + h.Namespace), $"link del {_name}b0", $"link del {_name}b1"]);
    }

    private IEnumerable<string> Plug(int i, string space) => Enumerable.Range(0, 2).SelectMany(bridge => (string[])
    [
        $"link add {_name}h{i}e{bridge} type veth peer name eth{bridge} netns {space}",
        $"link set {_name}h{i}e{bridge} master {_name}b{bridge} up",
    ]).Prepend($"netns add {space}");

    private LabHost Configure(int i, string space)
    {
        var (name, eth0, eth1) = _declared[i];
        string[] addresses = [.. eth0.Select(a => $"address add {a} dev eth0"), .. eth1.Select(a => $"address add {a} dev eth1")];
        Batch(
            ["-n", space],
            [
                "link set lo up",
                $"link set eth0 address 02:77:00:00:00:{i + 1:x2} up",
                $"link set eth1 address 02:77:01:00:00:{i + 1:x2} up",
                .. addresses.Select(a => a.Contains("::", StringComparison.Ordinal) ? a + " nodad" : a),
            ]);
        return new LabHost(name, space, new PhysicalAddress([2, 0x77, 0, 0, 0, (byte)(i + 1)]));
    }
}
