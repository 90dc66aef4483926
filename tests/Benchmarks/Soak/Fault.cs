using ClusterPortal.Agent.Host.State.Control;

namespace ClusterPortal.Benchmarks.Soak;

/// <summary>What can happen to the host that holds the address, and how it is made good.</summary>
/// <param name="Moves">The address must be answered by another host before it is healed.</param>
/// <param name="OnLine">Also where a serial line alone joins the hosts: what cuts it makes two owners, a risk that such a pair accepts.</param>
internal sealed record Fault(string Name, Action<Scene, int> Strike, Action<Scene, int> Heal, bool Moves = true, bool OnLine = false)
{
    public static readonly IReadOnlyList<Fault> All =
    [
        new("kill -9", (scene, owner) => scene.Cluster.Kill(owner), (scene, owner) => scene.Cluster.Start(owner), OnLine: true),
        new("hang for good", (scene, owner) => Tool.Signal(scene.Cluster[owner], "STOP"), (scene, owner) => Tool.Signal(scene.Cluster[owner], "CONT"), OnLine: true),
        new("hang for a moment", Hang, Nothing, Moves: false, OnLine: true),
        new("power loss", LosePower, PowerOn),
        new("both cables", Unplug, Plug),
        new("service cable", (scene, owner) => scene.Network.Unplug(owner, network: 0), (scene, owner) => scene.Network.Plug(owner, network: 0), OnLine: true),
        new("heartbeat cable", (scene, owner) => scene.Network.Unplug(owner, network: 1), (scene, owner) => scene.Network.Plug(owner, network: 1)),
        new("nobody hears it", (scene, owner) => Others(scene, owner, other => scene.Network.Deafen(other, owner)), (scene, owner) => Others(scene, owner, scene.Network.HearAgain)),
        new("it hears nobody", (scene, owner) => Others(scene, owner, other => scene.Network.Deafen(owner, other)), (scene, owner) => scene.Network.HearAgain(owner)),
        new("stop", (scene, owner) => Tool.Signal(scene.Cluster[owner], "TERM"), Return, OnLine: true),
        new("restart", Restart, Nothing, Moves: false, OnLine: true),
        new("restart storm", Storm, Nothing, Moves: false, OnLine: true),
        new("full disk", (scene, owner) => scene.Fill(owner), (scene, owner) => scene.MakeRoom(owner), Moves: false, OnLine: true),
        new("death with all disks full", Overflow, Recover),
        new("wall clock steps", (scene, owner) => scene.StepClock(owner), Nothing, Moves: false, OnLine: true),
        new("drill", Drill, Nothing),
        new("newer revision", Revise, Nothing, Moves: false),
    ];

    private static void Nothing(Scene scene, int owner)
    {
    }

    /// <summary>From 0.1 s to ten deadtimes.</summary>
    private static void Hang(Scene scene, int owner)
    {
        Tool.Signal(scene.Cluster[owner], "STOP");
        Thread.Sleep(Random.Shared.Next(100, 10 * scene.DeadtimeMs));
        Tool.Signal(scene.Cluster[owner], "CONT");
    }

    private static void LosePower(Scene scene, int owner)
    {
        scene.Network.Isolate(owner);
        scene.Cluster.Kill(owner);
    }

    private static void PowerOn(Scene scene, int owner)
    {
        scene.Network.Rejoin(owner);
        scene.Cluster.Start(owner);
    }

    /// <summary>In one moment: between two cables there would be time for a word.</summary>
    private static void Unplug(Scene scene, int owner)
    {
        scene.Network.Isolate(owner);
        scene.Network.Unplug(owner, network: 0);
        scene.Network.Unplug(owner, network: 1);
    }

    private static void Plug(Scene scene, int owner)
    {
        scene.Network.Plug(owner, network: 1);
        scene.Network.Plug(owner, network: 0);
        scene.Network.Rejoin(owner);
    }

    private static void Others(Scene scene, int owner, Action<int> act)
    {
        foreach (var other in scene.Network.Hosts.Where(host => host != owner))
            act(other);
    }

    private static void Return(Scene scene, int owner)
    {
        Wait.Until(() => scene.Cluster[owner].HasExited, () => $"host {owner} does not end");
        scene.Cluster.Start(owner);
    }

    private static void Restart(Scene scene, int owner)
    {
        var before = scene.Cluster.Ask(owner, "restart");
        Wait.Until(() => scene.Cluster.Ask(owner, "incarnation") is { Length: > 0 } now && now != before, () => $"host {owner} has no new process");
    }

    private static void Storm(Scene scene, int owner)
    {
        for (var i = 0; i < 5; i++)
        {
            scene.Cluster.Kill(owner);
            scene.Cluster.Start(owner);
            Thread.Sleep(Random.Shared.Next(0, 500));
        }
    }

    private static void Overflow(Scene scene, int owner)
    {
        foreach (var host in scene.Network.Hosts)
            scene.Fill(host);
        scene.Cluster.Kill(owner);
    }

    private static void Recover(Scene scene, int owner)
    {
        foreach (var host in scene.Network.Hosts)
            scene.MakeRoom(host);
        scene.Cluster.Start(owner);
    }

    /// <summary>Two seconds in which the owner hears nobody: the cluster's own way of practising a cut.</summary>
    private static void Drill(Scene scene, int owner) =>
        scene.Cluster.Ask(owner, new ControlRequest("drill") { Seconds = 2, Peers = [.. scene.Network.Hosts.Where(host => host != owner).Select(AgentCluster.NameOf)] });

    /// <summary>One host has it from the portal, which is away; the others get it from that host.</summary>
    private static void Revise(Scene scene, int owner)
    {
        var first = scene.Network.Hosts.Last(host => host != owner);
        Tool.Signal(scene.Cluster[first], "TERM");
        Wait.Until(() => scene.Cluster[first].HasExited, () => $"host {first} does not end");
        scene.Cluster.Revise(first);
        scene.Cluster.Start(first);
        foreach (var host in scene.Network.Hosts)
            Wait.Until(() => scene.Cluster.HoldsNewestRevision(host), () => $"host {host} has not got the newest revision");
    }
}
