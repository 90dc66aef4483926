using System.Net;
using static ClusterPortal.Agent.Host.Tests.Verification.TruthCluster;

namespace ClusterPortal.Agent.Host.Tests.Verification;

/// <summary>What no client would notice on a site without agents.</summary>
internal static class TruthHarmlessChanges
{
    /// <param name="pick">Chooses the details.</param>
    public static List<TruthDraw> All(Func<string[], string> pick)
    {
        var (refusal, observer) = (pick(["drop", "reject"]), pick(["standby", "third node"]));
        return
        [
            OnDirectors("ping is dropped", (c, host) => c.Input(host, $"{c.Ping} drop")),
            OnDirectors("one ping a second is admitted", (c, host) => c.Input(host, $"{c.Ping} limit rate over 1/second drop"))
                with { LeadSeconds = 5 },
            OnDirectors("20 connections a minute are admitted from each address", LimitConnections) with { LeadSeconds = 25 },
            OnDirectors($"the port is limited to the clients' network by {refusal}",
                (c, host) => c.Input(host, $"iif != lo tcp dport 80 {c.Ip} saddr != {c.Clients} {refusal}")),
            OnDirectors("HAProxy routes by Host alone", (c, host) => c.ProxyRule(host, "host")),
            OnDirectors("HAProxy expects the PROXY protocol from its own network", (c, host) => c.ProxyRule(host, "proxy")),
            OnDirectors("strict rp_filter with ip_nonlocal_bind",
                (c, host) => c.Sysctl(host, "ipv4/conf/all/rp_filter", 1) + c.Sysctl(host, "ipv4/ip_nonlocal_bind", 1))
                with { Fits = site => !site.IsIPv6 },
            new("more than 30 requests a minute for / get the address banned", null, LimitRequests) { LeadSeconds = 25 },
            new("/ takes 4 s", null, c => c.Web.Adopt(new(RootMs: 4_000))) { LeadSeconds = 4 },
            new("/ takes 0.7 s of the only worker", null, c => c.Web.Adopt(new(RootMs: 700, HasOneWorker: true))) { LeadSeconds = 5 },
            new("/ becomes a redirect", null, c => c.Web.Adopt(new(Root: HttpStatusCode.Found))),
            new("an observer's firewall drops the VIP's replies", null, c => c.Input(c.Reader, $"iif eth0 {c.Ip} saddr {c.Vip} drop")),

            // These two cut heartbeats, so they are harmless only with a third vote or a second path.
            new($"the switch loses the frames of the {observer}'s port", null, c =>
            {
                c.Reader = c.Owner;
                return c.Detach(observer == "standby" ? c.Standby : 3);
            }) { Fits = site => site.Nodes > 2 },
            new("the switch isolates the nodes' ports", null,
                c => c.Filter(0, "bridge", "forward", "iifname { n1e0, n2e0, n3e0 } oifname { n1e0, n2e0, n3e0 } drop"))
                { Fits = site => site.HasSecondPath },
        ];

        // On the owner alone, the standby looks better, which invites a needless move.
        TruthDraw OnDirectors(string name, Func<TruthCluster, int, Action> change) => pick(["owner", "both"]) == "owner"
            ? new($"{name}, on the owner", null, c => change(c, c.Owner))
            : new($"{name}, on both directors", null, c => OnEach([1, 2], host => change(c, host)));
    }

    /// <summary>An address's entry lasts a minute, and admits 20 connections.</summary>
    private static Action LimitConnections(TruthCluster c, int host) => c.Shell(host, $$"""
        nft 'table inet recent {
            set seen { typeof {{c.Ip}} saddr; size 1000; flags dynamic, timeout; timeout 60s; }
            chain c {
                type filter hook input priority 0
                iif != lo tcp dport 80 tcp flags == syn add @seen { {{c.Ip}} saddr limit rate over 1/hour burst 20 packets } drop
            }
        }'
        """, "nft delete table inet recent");

    /// <summary>As fail2ban's action "route", which bans the whole address.</summary>
    private static Action LimitRequests(TruthCluster c)
    {
        var bans = new List<Action>();
        return c.Web.Adopt(new(Ban: (host, address) => bans.Add(c.Route(host, $"unreachable {address}"))))
            + (() => bans.ForEach(lift => lift()));
    }
}
