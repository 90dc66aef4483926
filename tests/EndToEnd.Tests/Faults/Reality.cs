using ClusterPortal.Benchmarks.Failover;

namespace ClusterPortal.EndToEnd.Tests.Faults;

/// <summary>What the demo's hosts say, without the portal or an agent. Names are sorted and separated by spaces.</summary>
/// <param name="Holder">The directors that have the VIP on their interface.</param>
/// <param name="Servers">Who answered the client's requests, with <see cref="Unanswered"/> if one failed.</param>
internal sealed record Reality(string Holder, string Servers)
{
    public const string Vip = "192.168.2.254";
    public const string Unanswered = "nobody";

    public static readonly string[] Nodes = [Lab.Backup, Lab.Master, "web1", "web2"];

    public static async Task<Reality> OfAsync(Lab lab)
    {
        const string Script = $$"""
            for node in lvs-backup lvs-master; do
              ip -n $node address show dev eth0 2>/dev/null | grep -qF {{Vip}}/ && echo $node
            done | xargs
            echo :
            { curl -s -m 1 --noproxy '*' --fail-early 'http://{{Vip}}/?[1-60]' || echo {{Unanswered}}; } | sed 's/.* //' | sort -u | xargs
            """;
        var parts = (await lab.DemoAsync(CancellationToken.None, "run", "client", "sh", "-c", Script)).Split(':');
        return new(parts[0].Trim(), parts[1].Trim());
    }
}
