using System.Diagnostics;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Tests.Support;

/// <summary>What a pause has cost the client.</summary>
/// <param name="Gap">The longest time without an answer to its pings.</param>
public sealed record PauseCost(TimeSpan Gap, int Restarts, int Moves, int Resets)
{
    public bool IsOnlyTime => this is { Restarts: 0, Moves: 0, Resets: 0 };
}

/// <summary>
/// Hosts and a client on one switch, with the default keepalive and deadtime. The client keeps its ARP cache as a router does, so
/// only an announcement moves it to another host.
/// </summary>
public sealed class PauseLab : AgentCluster
{
    /// <summary>Nothing signals that a cluster will not react any more. Its longest timer after a pause runs for 5 s.</summary>
    public static readonly TimeSpan Aftermath = TimeSpan.FromSeconds(6);

    private static readonly IpResource Address = new() { Name = "vip", Address = $"{Vip}", PrefixLength = 24 };

    public PauseLab(int hosts)
        : base(hosts)
    {
        Run(Network.Client, "echo 3600 >/proc/sys/net/ipv4/neigh/eth0/delay_first_probe_time");
        Service = new EchoService(PathOf("ocf"));
        Power = new PowerSwitch(Network, PathOf("fence_lab"));
        Client = new EchoClient(Network.Host(Network.Client));
        Wrapper = _ => ["env", "OCF_ROOT=" + Service.OcfRoot];
        IsCalm = AreAgentsCalm;
    }

    public EchoService Service { get; }

    public PowerSwitch Power { get; }

    public EchoClient Client { get; }

    /// <value>The cluster is whole, and has nothing left to do. Replace it where another program than the agent runs.</value>
    public Func<bool> IsCalm { get; set; }

    /// <summary>The agents manage only the VIP, and the server runs on every host.</summary>
    public void StartVip()
    {
        LaunchServers();
        StartAll(TopologyWith(Address));
        WaitUntilCalm();
    }

    /// <summary>The agents manage the server and the VIP behind it, and can fence each other.</summary>
    public void StartService(int fenceDelayMs = 0)
    {
        var server = new OcfResource { Name = "echo", Provider = EchoService.Provider, Type = EchoService.Type };
        StartAll(TopologyWith(server, Address) with { FenceDevices = [Power.Device with { DelayMs = fenceDelayMs }] });
        WaitUntilCalm();
    }

    public void LaunchServers()
    {
        foreach (var host in Network.Hosts)
            Run(host, Service.LaunchLine($"{host}"));
    }

    /// <summary>Leaves no pin behind, so only its running there keeps the group on that host.</summary>
    public void MoveTo(int host)
    {
        var others = Network.Hosts.Except([host]).ToList();
        others.ForEach(other => Order(other, "standby"));
        Until(() => Client.Host == host, $"host {host} does not serve");
        others.ForEach(other => Order(other, "online"));
        WaitUntilCalm();
    }

    /// <summary>Returns when the cluster is calm and the client is served again.</summary>
    public PauseCost Suffer(Action<TestNetwork> pause)
    {
        var before = new PauseCost(Client.TakeGap(), Service.Starts, Client.Moves, Client.Resets);
        pause(Network);
        Thread.Sleep(Aftermath);
        WaitUntilCalm();
        return new PauseCost(
            Client.TakeGap(), Service.Starts - before.Restarts, Client.Moves - before.Moves, Client.Resets - before.Resets);
    }

    public void WaitUntilCalm()
    {
        Wait.Until(IsCalm, () => $"the cluster is not calm\n{Logs()}", pauseMs: 500);
        var calmAt = Stopwatch.GetTimestamp();
        Until(() => Client.IsServedSince(calmAt), "the client is not served");
    }

    protected override void Dispose(bool disposing)
    {
        Client.Dispose();
        base.Dispose(disposing);
    }

    private static Node NodeOnLan(int host) =>
        NodeOf(host) with { Roles = [NodeRole.Director], Addresses = [new NodeAddress("lan", $"10.88.0.{host}")] };

    private ClusterTopology TopologyWith(params Resource[] resources) => new()
    {
        Name = "lab",
        Timing = new Timing { InitdeadMs = 120_000 }, // an agent that starts late on a busy machine is not fenced
        Quorum = Network.Hosts.Count() == 2 ? new Quorum { Policy = QuorumPolicy.TwoNode, AcceptSplitRisk = true } : new Quorum(),
        Nodes = [.. Network.Hosts.Select(NodeOnLan)],
        Paths = [new HeartbeatPath { Name = "lan", Kind = PathKind.Unicast }],
        Groups = [new Group { Name = "echo", Resources = resources }],
    };

    private bool AreAgentsCalm()
    {
        var reports = Network.Hosts.Select(TryReport).ToList();
        if (!reports.TrueForAll(report => report?.Membership is { MayRun: true } view && view.ViewMembers.Count == reports.Count))
            return false;
        var active = reports.SelectMany(report => report!.Groups).Where(group => group.State != GroupState.Stopped).ToList();
        return active is [{ State: GroupState.Started }];
    }
}
