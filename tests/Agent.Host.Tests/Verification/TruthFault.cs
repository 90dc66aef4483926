namespace ClusterPortal.Agent.Host.Tests.Verification;

/// <summary>A fault that no status rule knows. Whether it is an outage is for the client to say.</summary>
/// <param name="Begin">Causes it, and returns what ends it.</param>
internal sealed record TruthFault(string Name, Func<TruthCluster, Action> Begin)
{
    /// <value>It concerns one port or protocol, which only a client check can tell from the rest.</value>
    public bool NeedsCheck { get; init; }

    /// <value>It concerns one observer, so it needs a second one.</value>
    public bool NeedsWitness { get; init; }

    /// <value>False: it hits the client's path alone, where no observer can see it.</value>
    public bool IsShared { get; init; } = true;

    /// <summary>All faults, with the details that the seed chooses.</summary>
    public static List<TruthFault> All(Random random)
    {
        var (inHook, outHook) = (Pick("prerouting", "input"), Pick("output", "postrouting"));
        var (refusal, route) = (Pick("drop", "reject", "reject with tcp reset"), Pick("blackhole", "unreachable", "prohibit"));
        var observer = random.Next(2, 4);
        return
        [
            new($"nftables drops packets to the VIP in {inHook}", c => c.Filter(c.Owner, "inet", inHook, $"{c.Ip} daddr {c.Vip} drop")),
            new($"nftables drops packets from the VIP in {outHook}", c =>
                c.Filter(c.Owner, "inet", outHook, $"{c.Ip} saddr {c.Vip} drop")),
            new("nftables drops all frames of the owner's interface", c => c.Filter(c.Owner, "netdev", "ingress device eth0", "drop")),
            new($"nftables has \"{refusal}\" for the port", c => c.Filter(c.Owner, "inet", "input", $"tcp dport 80 {refusal}"))
                { NeedsCheck = true },
            new("nftables drops the replies' data", c => c.Filter(c.Owner, "inet", "output", "tcp sport 80 tcp flags psh drop"))
                { NeedsCheck = true },
            new($"the owner has a route of type {route} to the clients", c => c.Route(c.Owner, $"{route} {c.Clients}")),
            new("the owner routes the clients to a dead gateway", c => c.Route(c.Owner, $"{c.Clients} via {c.Unused} dev eth0")),
            new("a sysctl or routing rule silences the owner", Sysctl),
            new("the server is stopped", c => c.StopServer()) { NeedsCheck = true },
            new("the server hangs", c => c.HangServer(fillQueue: false)) { NeedsCheck = true },
            new("the server's accept queue is full", c => c.HangServer(fillQueue: true)) { NeedsCheck = true },
            new("the switch loses the frames of the owner's port", c => c.Detach(c.Owner)),
            new("the owner's interface sends nothing", c => c.Filter(c.Owner, "netdev", "egress device eth0", "drop"))
                { NeedsWitness = true },
            new("nftables rewrites the port", c => c.Filter(c.Owner, "inet", "prerouting", "tcp dport 80 tcp dport set 81"))
                { NeedsCheck = true },
            new("large replies are lost", c => c.Filter(c.Owner, "inet", outHook, "oif eth0 meta length gt 150 drop"))
                { NeedsCheck = true },
            new("the owner routes the clients to its other network", c => c.Route(c.Owner, $"{c.Clients} dev eth1")),
            new("the server has lost its page", c => c.HidePage()) { NeedsCheck = true },
            new("all hosts have a stale neighbour entry for the VIP", c => c.Mislead([.. c.Others], [c.Vip.ToString()])),
            new("the owner has stale neighbour entries", c => c.Mislead([c.Owner], [.. c.Others.Select(c.AddressOf)])),
            new("the client alone has a stale neighbour entry", c => c.Mislead([c.Network.Client], [c.Vip.ToString()]))
                { IsShared = false },
            new("the owner ignores ping", c => c.Filter(c.Owner, "inet", "input", $"{c.Icmp} type echo-request drop"))
                { NeedsCheck = true },
            new("the switch loses the frames of an observer's port", c => c.Detach(c.Others.ElementAt(observer % (c.Others.Count() - 1)))),
            new("an observer's firewall drops the VIP's replies", c => c.Filter(3, "inet", "input", $"{c.Ip} saddr {c.Vip} drop"))
                { NeedsWitness = true },
        ];

        string Pick(params string[] choices) => choices[random.Next(choices.Length)];
    }

    /// <summary>IPv6 has no such sysctl that keeps the VIP, so there the owner gets a routing rule.</summary>
    private static Action Sysctl(TruthCluster cluster)
    {
        if (cluster.IsIPv6)
            return cluster.Shell(cluster.Owner, "ip -6 rule add pref 5 to fd88::/64 prohibit", "ip -6 rule del pref 5");
        const string setting = "/proc/sys/net/ipv4/conf/eth0/arp_ignore";
        var end = cluster.Shell(cluster.Owner, $"echo 8 >{setting}", $"echo 0 >{setting}");

        // Only clients without a cached MAC address feel this. The judge stays one: it learns only from replies to itself.
        end += cluster.Filter(cluster.Network.Client, "arp", "input",
            $"arp saddr ip {cluster.Vip} arp operation . arp daddr ip != {{ reply . {cluster.AddressOf(cluster.Network.Client)} }} drop");
        cluster.Run(cluster.Network.Client, "ip neighbour flush dev eth0");
        return end;
    }
}
