using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Tests.Upgrade;

/// <summary>A restart in place from or to the previous release replaces all of the VIP filter, without a gap.</summary>
[Trait("Suite", "soak")]
[Trait("Proves", "safety")]
public sealed class FilterUpgradeTests : IDisposable
{
    private const int Port = 7_000;

    private readonly VipCluster _cluster = new();
    private int _starts = 1;

    [RootFact]
    public void An_owner_upgrades_and_rolls_back_without_a_lost_packet_and_falls_silent_when_it_hangs()
    {
        var (previous, current) = (Environment.GetEnvironmentVariable("CLUSTERPORTAL_PREVIOUS_AGENT"), AgentProgram.Released);
        Assert.True(previous is not null && current is not null, "Run this with ./portal test NAME.");
        foreach (var host in _cluster.Network.Hosts)
            Install(host, previous);
        // The hosts share their files, so each one's program is named after the end of its MAC address.
        _cluster.Start([new Group { Name = "web", Resources = [new IpResource { Name = "ip", Address = $"{AgentCluster.Vip}" }] }],
            wrapper: ["sh", "-c", $"shift; exec {_cluster.PathOf("agent-")}$(cut -d: -f6 /sys/class/net/eth0/address) \"$@\"", "sh"]);
        WaitUntilWhole();
        AssertFilterOf(isPrevious: true);

        foreach (var isPrevious in (bool[])[false, true, false])
        {
            var before = Programs();
            RestartUnderTraffic(isPrevious ? previous : current);
            AssertFilterOf(isPrevious);
            Assert.Empty(Programs().Intersect(before, StringComparer.Ordinal));
        }

        Hang(flush: false);
        Hang(flush: true);
        AssertFilterOf(isPrevious: false);

        // A killed agent hands nothing over, so its table is still dormant.
        _cluster.Kill(1);
        Install(1, previous);
        _cluster.Start(1);
        WaitUntilWhole();
        AssertFilterOf(isPrevious: true);
    }

    public void Dispose() => _cluster.Dispose();

    /// <summary>As a package does: the running program keeps its file.</summary>
    private void Install(int host, string program) => Tool.Run("install", program, _cluster.PathOf($"agent-0{host}"));

    private void RestartUnderTraffic(string program)
    {
        using var server = SocketOn(1, AgentCluster.Vip);
        using var client = SocketOn(VipCluster.Client, IPAddress.Any);
        client.Connect(AgentCluster.Vip, Port);
        Install(1, program);
        var restart = Task.Factory.StartNew(() =>
        {
            _cluster.Order(1, "restart");
            _cluster.WaitForStarts(1, _starts += 2);
            WaitUntilWhole();
        }, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        while (!restart.IsCompleted)
            Exchange(client, server);
        restart.GetAwaiter().GetResult();
        // Longer than a lease, so a layer that still followed a former process would drop packets.
        for (var since = Stopwatch.StartNew(); since.Elapsed < TimeSpan.FromSeconds(5);)
            Exchange(client, server);
        Assert.Empty(_cluster.Events(2, EventKind.GateOpened));
    }

    private UdpClient SocketOn(int host, IPAddress address)
    {
        using var thread = new NamespaceThread(_cluster.Network.Host(host));
        return thread.Run(() => new UdpClient(new IPEndPoint(address, Port)));
    }

    /// <summary>A datagram to the VIP and one from it. Nothing repeats them, so a single drop shows.</summary>
    private void Exchange(UdpClient client, UdpClient server)
    {
        client.Send([1]);
        server.Send([1], Receive(server));
        Receive(client);
        Thread.Sleep(1);
    }

    private IPEndPoint Receive(UdpClient socket)
    {
        if (!socket.Client.Poll(TimeSpan.FromSeconds(5), SelectMode.SelectRead))
            Assert.Fail($"A packet to {socket.Client.LocalEndPoint} was lost 5 s before {DateTime.Now:HH:mm:ss.fff}.\n{_cluster.Logs()}");
        IPEndPoint? sender = null;
        socket.Receive(ref sender);
        return sender;
    }

    /// <summary>The observer fails the test if host 1 still answers beside host 2.</summary>
    /// <param name="flush">Leaves eBPF alone to silence it.</param>
    private void Hang(bool flush)
    {
        Tool.Signal(_cluster[1], "STOP");
        if (flush)
            _cluster.Run(1, "nft flush ruleset");
        _cluster.WaitForOwner(2);
        Tool.Signal(_cluster[1], "CONT");
        WaitUntilWhole();
    }

    private void AssertFilterOf(bool isPrevious)
    {
        Assert.Equal(isPrevious, _cluster.Report(1).AgentVersion == PreviousRelease.Number);
        _cluster.Until(() => TableHas("all_open") && !TableHas(" hook "), "the table does not fall dormant");
        Assert.Equal(["eth0 ingress", "eth0 egress", "eth1 ingress", "eth1 egress"], Programs().Select(line => line.Split(':')[0]));
    }

    private bool TableHas(string text) => _cluster.Run(1, "nft list table inet clusterportal").Contains(text, StringComparison.Ordinal);

    /// <summary>A line for each eBPF program on host 1, with its hook and what tells it from another process's.</summary>
    private List<string> Programs() =>
    [
        .. from link in (string[])["eth0", "eth1"]
           from hook in (string[])["ingress", "egress"]
           let filters = _cluster.Run(1, $"tc filter show dev {link} {hook} | sed -n '/ handle /p'")
           let ids = TcxTool.ProgramIds(_cluster.Network.Host(1), link, isIngress: hook == "ingress")
           from program in filters.Split('\n', StringSplitOptions.RemoveEmptyEntries).Concat(ids.Select(id => $"tcx {id}"))
           select $"{link} {hook}: {program}",
    ];

    private void WaitUntilWhole()
    {
        _cluster.WaitForOwner(1);
        _cluster.Until(
            () => _cluster.TryReport(1) is { Groups: [{ State: GroupState.Started }] }
                && _cluster.Network.Hosts.All(h => _cluster.TryReport(h) is { Membership: { MayRun: true, ViewMembers.Count: 3 } }),
            "the cluster is not whole with the group on host 1");
    }
}
