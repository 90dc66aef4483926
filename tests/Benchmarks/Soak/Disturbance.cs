
namespace ClusterPortal.Benchmarks.Soak;

/// <summary>
/// What administrators and their tools do to a running host. Nothing here tells the agent, and no one runs cleanup afterwards.
/// </summary>
/// <param name="End">Puts back what the host's own configuration would; null: it is over at once, and all repair is the agent's.</param>
internal sealed record Disturbance(string Name, Action<HostScene, int> Begin, Action<HostScene, int>? End = null)
{
    public static readonly IReadOnlyList<Disturbance> All =
    [
        new("firewall flush", (scene, host) => scene.Run(host, "nft flush ruleset")),
        new("saved firewall restored", (scene, host) =>
            scene.Run(host, "rules=$(nft list ruleset); sleep 1; echo \"flush ruleset; $rules\" | nft -f -")),
        new("firewall flush while hung", FlushWhileHung, (scene, host) => Tool.Signal(scene[host], "CONT")),
        new("service link deleted", (scene, host) => scene.Run(host, "ip link del eth0"), (scene, host) =>
            scene.CreateLink(host, network: 0)),
        new("heartbeat link deleted", (scene, host) => scene.Run(host, "ip link del eth1"), (scene, host) =>
            scene.CreateLink(host, network: 1)),
        new("service link down", (scene, host) => scene.Run(host, "ip link set eth0 down"), (scene, host) =>
            scene.Run(host, "ip link set eth0 up")),
        new("VIP deleted", (scene, host) => scene.Run(host, $"ip addr flush dev eth0 to {AgentCluster.Vip}")),
        new("all addresses deleted", (scene, host) => scene.Run(host, "ip -4 addr flush dev eth0 to 10.88.0.0/24"),
            (scene, host) => scene.Run(host, $"ip addr replace 10.88.0.{host}/24 brd + dev eth0")),
        new("route deleted", (scene, host) => scene.Run(host, $"ip route flush {HostScene.Route}")),
        new("MAC changed", (scene, host) => scene.Run(host, $"ip link set eth0 address 02:89:00:00:{Random.Shared.Next(256):x2}:0{host}")),
        new("condition flaps", Flap, (scene, host) => scene.Drain(host, drain: false)),
    ];

    private static void FlushWhileHung(HostScene scene, int host)
    {
        Tool.Signal(scene[host], "STOP");
        scene.Run(host, "nft flush ruleset");
    }

    private static void Flap(HostScene scene, int host)
    {
        for (var i = 0; i < 9; i++)
        {
            scene.Drain(host, drain: i % 2 == 0);
            Thread.Sleep(Random.Shared.Next(20, 400));
        }
    }
}
