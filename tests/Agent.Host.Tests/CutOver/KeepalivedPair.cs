using ClusterPortal.Agent.Host.State.Control;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.CutOver;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Tests.CutOver;

/// <summary>Hosts a and b with Debian's keepalived and a service on a, agents beside them, and a client on a third host.</summary>
internal sealed class KeepalivedPair : AgentCluster
{
    public const int Client = 3;

    private bool _running;

    public KeepalivedPair(int initdeadMs = 60_000)
        : base(hosts: 2)
    {
        Wrapper = _ => ["env", "DOTNET_TieredCompilation=1"];
        // The hosts share their files, so each one's service is a file named after its MAC address.
        var running = ServiceFile;
        string[] Script(string line) => ["sh", "-c", line];
        Topology = new ClusterTopology
        {
            Name = "lab",
            Timing = new Timing { KeepaliveMs = 200, WarntimeMs = 2_000, DeadtimeMs = 8_000, InitdeadMs = initdeadMs },
            Quorum = new Quorum { Policy = QuorumPolicy.TwoNode, AcceptSplitRisk = true },
            Nodes = [.. Network.Hosts.Select(NodeOf)],
            Paths = [new HeartbeatPath { Name = "direct", Kind = PathKind.Unicast, Interface = "eth1" }],
            Groups =
            [
                new Group
                {
                    Name = "web",
                    Notify = [.. Enum.GetValues<NotifyEvent>()
                        .Select(on => new NotifyHook { On = on, Command = Script($"echo hook >>{JournalFile}") })],
                    Resources =
                    [
                        new IpResource { Name = "ip", Address = AgentCluster.Vip.ToString(), PrefixLength = 24, Interface = "eth0" },
                        new CommandResource
                        {
                            Name = "service",
                            Start = Script($"echo start >>{JournalFile}; touch {running}"),
                            Stop = Script($"echo stop >>{JournalFile}; rm -f {running}"),
                            Monitor = Script($"test -e {running}"),
                        },
                    ],
                },
            ],
        };
        File.WriteAllText(JournalFile, "");
        Run(1, $"touch {running}");
        // Linux drops what an interface sends while it gets its first clsact qdisc. With one in place, the agent must lose nothing.
        Run(1, "tc qdisc add dev eth0 clsact");
    }

    public ClusterTopology Topology { get; private set; }

    /// <value>What was started, stopped or notified since the beginning, by an agent or by keepalived as it stops.</value>
    public string Journal => File.ReadAllText(JournalFile);

    public CutOverNodes Nodes => new(
        (node, command) =>
            Task.Run(() => ControlClient.CutOver(StateOf(node[0] - 'a' + 1), command)), TimeProvider.System, CancellationToken.None);

    public TakeOver TakeOver => new(Topology, Revision!.Number, Nodes);

    /// <value>For the shell: the file that exists while the service runs on this host.</value>
    public string ServiceFile => PathOf("running-") + "$(cat /sys/class/net/eth0/address)";

    private string JournalFile => PathOf("journal");

    /// <summary>Priority 255 makes a the master without waiting, so the adverts can be slow enough for a busy machine.</summary>
    public void StartKeepalived()
    {
        foreach (var host in Network.Hosts)
        {
            var file = PathOf($"keepalived{host}.conf");
            File.WriteAllText(file, $$"""
                vrrp_instance web {
                    state {{(host == 1 ? "MASTER" : "BACKUP")}}
                    priority {{(host == 1 ? 255 : 100)}}
                    interface eth0
                    virtual_router_id 7
                    advert_int 10
                    virtual_ipaddress {
                        {{AgentCluster.Vip}}/24
                    }
                    notify_stop "/bin/sh -c 'echo released >>{{JournalFile}}'" root
                }
                """);
            Run(host, $"keepalived --vrrp -f {file} -p {file}.pid -r {file}.vrrp.pid </dev/null >/dev/null 2>&1");
        }

        Wait.Until(() => HasVip(1) && Keepaliveds(2).Length == 2, () => "keepalived has not started");
    }

    /// <summary>Agents that run are stopped first.</summary>
    public async Task StartAgentsAsync(Func<ClusterTopology, ClusterTopology>? change = null)
    {
        StopAgents();
        StartAll(Topology = change?.Invoke(Topology) ?? Topology);
        _running = true;
        foreach (var host in Network.Hosts)
            Wait.Until(() => Answers(host), () => "no agent answers");
        await InspectAsync();
    }

    public void StopAgents()
    {
        var agents = _running ? Network.Hosts.Select(host => this[host]).ToList() : [];
        agents.ForEach(agent => Tool.Signal(agent, "TERM"));
        Assert.All(agents, agent => Assert.True(agent.WaitForExit(Wait.Patience)));
        _running = false;
    }

    public async Task<(CutOverReport A, CutOverReport B)> InspectAsync()
    {
        var answers = await Nodes.RunAsync(CutOverStep.Inspect, ["a", "b"]);
        return (answers["a"].Report!, answers["b"].Report!);
    }

    public bool HasVip(int host) => Run(host, "ip -o address").Contains($" {AgentCluster.Vip}/", StringComparison.Ordinal);

    public string[] Keepaliveds(int host) => Run(Client, $"for p in $(ip netns pids {Network.Host(host)}); do "
        + "if grep -qsx keepalived /proc/$p/comm; then echo $p; fi; done").Split('\n', StringSplitOptions.RemoveEmptyEntries);

    /// <summary>All that an agent might change, on both hosts.</summary>
    public string Kernels() => string.Concat(Network.Hosts.Select(host => Run(host,
        "ip -4 address; ip -4 route; nft list ruleset; tc qdisc; grep -r . /proc/sys/net/ipv4/conf; ss -Hlun")));

    private bool Answers(int host) =>
        ControlClient.CutOver(StateOf(host),
            new AgentCommand(Guid.Empty, CutOverStep.Verb) { Step = CutOverStep.Inspect }) is { Ok: true };
}
