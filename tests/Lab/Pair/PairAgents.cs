using System.Runtime.CompilerServices;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Lab.Tests.Pair;

/// <summary>Real agents on the four servers, with the files of lvs-dr-pair imported as the demonstration imports them.</summary>
internal sealed class PairAgents : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(4);

    private readonly AgentCluster _cluster;
    private readonly PairNetwork _network;
    private readonly IReadOnlyList<string> _nodes;

    /// <param name="other">Another topology for some of these hosts.</param>
    public PairAgents(PairNetwork network, ClusterTopology? other = null)
    {
        (_network, _nodes) = (network, [.. (other ?? Topology).Nodes.Select(node => node.Name)]);
        _cluster = new AgentCluster(network.Hosts.Cables)
        {
            // On the lab's one slow processor, optimising every method first takes minutes, and four real-time threads can starve the
            // test.
            Wrapper = _ => ["prlimit", "--rtprio=0", "setpriv", "--bounding-set", "-sys_nice", "env", "DOTNET_TieredCompilation=1"],
        };
        _cluster.StartAll(other ?? Topology, node => HostOf(node.Name));
    }

    public static ClusterTopology Topology { get; } = Import(timing: "default");

    /// <value>With the timing of its ha.cf.</value>
    public static ClusterTopology Unchanged => Import(timing: "file");

    /// <value>What all agents have printed, in the order of time, each line after the name of its node.</value>
    public IReadOnlyCollection<string> Log =>
    [
        .. _nodes.SelectMany(node => File.ReadLines(_cluster.LogOf(HostOf(node))).Where(line => line != "").Select(line => (node, line)))
            .OrderBy(entry => entry.line.Split(' ')[0], StringComparer.Ordinal).Select(entry => $"{entry.node} {entry.line}"),
    ];

    /// <value>Both directors see all four nodes.</value>
    public bool HaveAllVotes => HearsAll(Status(PairNetwork.Master)) && HearsAll(Status(PairNetwork.Backup));

    public void Start(string node) => _cluster.Start(HostOf(node));

    public void Kill(string node) => _cluster.Kill(HostOf(node));

    public void PowerOff(string node)
    {
        _network.Hosts.Disconnect(node);
        Kill(node);
    }

    /// <summary>
    /// Until the preferred director holds the VIP, both directors hear everyone, and all four servers answer the client.
    /// </summary>
    public void WaitUntilWhole() => Until(
        () => Status(PairNetwork.Master) is var master && master.Contains(" started", StringComparison.Ordinal)
            && HearsAll(master) && HearsAll(Status(PairNetwork.Backup)) && _network.Answering() == "lvs-backup lvs-master web1 web2",
        "the whole cluster serves");

    /// <summary>One agent's lines. Unlike those of <see cref="Log"/>, they keep their positions when more arrive.</summary>
    public IReadOnlyList<string> LogOf(string node) => File.ReadAllLines(_cluster.LogOf(HostOf(node)));

    public string Status(string node) => _cluster.Ask(HostOf(node), "status");

    public void Until(Func<bool> condition, string what) => Until(condition, () => what);

    public void Until(Func<bool> condition, Func<string> what) => Wait.Until(
        condition, () => $"it is not so that {what()}\n{string.Join('\n', _nodes.Select(Status).Concat(Log))}", Patience, pauseMs: 100);

    public void Dispose() => _cluster.Dispose();

    private int HostOf(string node) => _network.Hosts.NumberOf(node);

    private static bool HearsAll(string status) => status.Contains("(4 of 4 votes", StringComparison.Ordinal);

    private static ClusterTopology Import(string timing, [CallerFilePath] string here = "")
    {
        var files = Directory.GetFiles(Path.Combine(Path.GetDirectoryName(here)!, "..", "..", "..", "build", "demo", "lvs-dr-pair"));
        return Importer.Read(new ImportRequest
        {
            Name = "lvs-dr-pair",
            Timing = timing,
            Voters = [new("web1", PairNetwork.Address("web1")), new("web2", PairNetwork.Address("web2"))],
            Files =
                [.. files.Order(StringComparer.Ordinal).Select(f => new ImportFile(Path.GetFileName(f), File.ReadAllBytes(f), "0600"))],
        }).Topology!;
    }
}
