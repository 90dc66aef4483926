namespace ClusterPortal.Agent.Host.Tests.Bgp;

/// <summary>Ordinary configurations of a daemon that is in use. Consecutive seeds go through every way to export routes.</summary>
internal static class ExistingConfigurations
{
    /// <summary>A placeholder for the statement with which the user begins an export filter.</summary>
    public const string FilterStart = "if false then reject;";

    /// <summary>Two loopback addresses of each family, and a route that another program has made.</summary>
    public static string HostSetup(int host) =>
        $"for n in 1 2; do ip address add 10.9.$n.{host}/32 dev lo; ip address add 2001:db8:9:$n::{host}/128 dev lo; done; "
        + $"ip route add 10.8.{host}.0/24 via 10.0.{host}.1";

    public static string Bird(int seed, int host)
    {
        var random = new Random(seed);
        string[] exports =
        [
            "all", "where source ~ [RTS_DEVICE, RTS_STATIC]",
            $"filter {{ {FilterStart} if ifname = \"lo\" then {{ bgp_community.add((65001, 7)); accept; }} reject; }}",
            $"filter {{ {FilterStart} if proto ~ \"kernel*\" then reject; bgp_med = 50; bgp_path.prepend(65001); accept; }}",
        ];
        return $"router id 10.0.{host}.11; protocol device {{}}\n"
            + Family("ipv4", $"10.7.{host}.0/24", $"10.0.{host}.1") + Family("ipv6", $"2001:db8:7:{host}::/64", $"2001:db8:{host}::1");

        string Preference() => Pick(random, "", "preference 100;", "preference 250;", "preference 1000;");

        string Family(string family, string network, string router) => $$"""
            protocol direct { {{Pick(random, "", "check link;", "interface -\"eth*\", \"*\";")}} {{family}} { {{Preference()}} }; }
            protocol kernel { {{Pick(random, "", "learn;")}} {{family}} { export {{Pick(random, "all", "none")}}; {{Preference()}} }; }
            protocol static { {{family}} { {{Preference()}} }; route {{network}} blackhole; }
            protocol bgp {
              local as 65001; neighbor {{router}} as 65000; connect delay time 1;
              {{family}} { import none; export {{exports[seed % exports.Length]}}; };
            }

            """;
    }

    public static string Frr(int seed, int host)
    {
        var random = new Random(seed);
        string[] connected = ["", " route-map OWN", "none", " metric 70", " metric 5 route-map OWN", " route-map MISSING"];
        return $"""
            ip route 10.7.{host}.0/24 blackhole
            ip prefix-list OWN seq 10 permit 10.9.2.0/24 le 32
            ipv6 prefix-list OWN seq 10 permit 2001:db8:9:2::/64 le 128
            route-map OWN permit {Pick(random, "1", "10")}
             match ip address prefix-list OWN
             set community 65001:7
            route-map OWN permit 20
             match ipv6 address prefix-list OWN
             set as-path prepend 65001 65001
            route-map OWN {Pick(random, "deny", "permit")} 30
             match interface eth0
            route-map OUT permit 10
             set large-community 65001:1:1
            router bgp 65001
             bgp router-id 10.0.{host}.11
             no bgp default ipv4-unicast
            {Family("ipv4", $"10.9.1.{host}/32", $"10.0.{host}.1", connected[seed % connected.Length])}
            {Family("ipv6", $"2001:db8:9:1::{host}/128", $"2001:db8:{host}::1", connected[(seed + 3) % connected.Length])}
            exit

            """;

        string Family(string family, string loopback, string router, string options) => $"""
             neighbor {router} remote-as 65000
             neighbor {router} timers connect 1
             address-family {family} unicast
              neighbor {router} activate
              neighbor {router} route-map OUT out
              network {loopback}
              {(options == "none" ? "" : "redistribute connected" + options)}
              {Pick(random, "", "redistribute static", "redistribute static route-map OWN")}
              {Pick(random, "", "redistribute kernel")}
             exit-address-family
            """;
    }

    private static string Pick(Random random, params string[] choices) => choices[random.Next(choices.Length)];
}
