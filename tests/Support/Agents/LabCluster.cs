using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Tests.Support;

/// <summary>A running cluster with one VIP.</summary>
public sealed class LabCluster : AgentCluster
{
    private readonly LabPlan _plan;
    private readonly NullModem? _line;

    public LabCluster(LabPlan plan)
        : base(plan.Hosts)
    {
        _plan = plan;
        _line = plan.Serial ? new NullModem() : null;
        File.WriteAllText(Line, "");
        Wrapper = host => [.. plan.Wrapper(host), .. Connect(host)];
        foreach (var host in Network.Hosts)
        {
            if (plan.OpenCables)
                Network.Detach(host, network: 1);
            if (plan.SmallDisks)
                MountSmallDisk(host);
        }

        StartAll(Topology(1));
    }

    /// <value>The serial line's name on every host.</value>
    private string Line => PathOf("line");

    /// <summary>Who answers, once it is another than this host.</summary>
    public int WaitForAnyOwner(int but = 0)
    {
        int? owner = null;
        Until(() => (owner = Owner) is not null && owner != but, $"no other host than {but} answers for {Vip}");
        return owner!.Value;
    }

    /// <summary>All hosts are members of one partition as this one sees it.</summary>
    public void WaitForAll(int host) => WaitForStatus(host, $"partition   {string.Join(' ', Network.Hosts.Select(NameOf))} (");

    /// <summary>A newer revision that changes only the description.</summary>
    public void Revise(int host) => Store(host, Topology(Revision!.Number + 1));

    public bool HoldsNewestRevision(int host) => Ask(host, "status").Contains($"revision {Revision!.Number}\n", StringComparison.Ordinal);

    /// <summary>How often the agents have logged this kind of event.</summary>
    public int Told(string kind) => Network.Hosts.Sum(host => Events(host, kind).Count);

    protected override void Dispose(bool disposing)
    {
        using (_line)
            base.Dispose(disposing);
    }

    /// <summary>Each host has its own end of the cable under the same name.</summary>
    private string[] Connect(int host) =>
        _line is null ? [] : ["sh", "-c", "mount --bind \"$0\" \"$1\" && shift && exec \"$@\"", _line.Devices[host - 1], Line];

    private ClusterTopology Topology(long number) => new()
    {
        Name = "lab",
        Description = $"revision {number}",
        Timing = new Timing
        {
            KeepaliveMs = _plan.KeepaliveMs,
            WarntimeMs = 2 * _plan.KeepaliveMs,
            DeadtimeMs = _plan.DeadtimeMs,
            InitdeadMs = Math.Max(10_000, _plan.DeadtimeMs), // host 1 is the first owner even if a busy machine starts it late
        },
        Failback = new Failback { Mode = _plan.FailsBack ? FailbackMode.On : FailbackMode.Off },
        Quorum = _plan.Serial ? new Quorum { Policy = QuorumPolicy.TwoNode, AcceptSplitRisk = true } : new Quorum(),
        Nodes = [.. Enumerable.Range(1, _plan.Hosts).Select(NodeOf).Select(node => _plan.Serial ? node with { Addresses = [] } : node)],
        Paths = _plan.Serial
            ? [new HeartbeatPath { Name = "line", Kind = PathKind.Serial, Device = Line, Baud = 115_200 }]
            :
            [
                new HeartbeatPath { Name = "direct", Kind = PathKind.Unicast, Interface = "eth1" },
                new HeartbeatPath { Name = "all", Kind = PathKind.Broadcast, Interface = "eth1" },
            ],
        Groups = [new Group { Name = "vip", Resources = [new IpResource { Name = "ip", Address = Vip.ToString() }] }],
    };
}
