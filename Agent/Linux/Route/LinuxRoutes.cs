using System.Net.Sockets;
using ClusterPortal.Agent.Linux.Interop;
using ClusterPortal.Agent.Linux.Netlink;

namespace ClusterPortal.Agent.Linux.Route;

/// <summary>Routes and rules by rtnetlink(7).</summary>
internal sealed class LinuxRoutes(NetlinkClient route, LinuxLinks links) : IRoutes
{
    /// <summary>
    /// A prepended IPv4 route may equal one of the host, which must survive a stop. So it carries a protocol number of its own: the
    /// first here. The others are keepalived's, whose routes a migrated node adopts.
    /// </summary>
    private static readonly byte[] PrependedProtocols = [194, 18, 112];

    public IReadOnlyList<NetworkRoute> List()
    {
        var names = Names();
        var found = route.Collect(RouteMessage.WriteDump, RouteMessage.Read, "list routes");
        return [.. found.Select(r => new NetworkRoute(r.Destination, r.Gateway, names.GetValueOrDefault(r.Index)))];
    }

    public bool Has(NetworkRoute entry)
    {
        var names = Names();
        return route.Collect(RouteMessage.WriteDump, Candidate, "list routes").Any(r =>
            (!IsMarked(entry) || PrependedProtocols.Contains(r.Protocol))
            && entry.IsPartOf(new NetworkRoute(r.Destination, r.Gateway, names.GetValueOrDefault(r.Index))
            {
                Table = r.Table,
                Type = r.Type,
                Metric = r.Metric,
                Source = r.Source,
            }));

        KernelRoute? Candidate(NetlinkMessage message) =>
            RouteMessage.ReadAny(message) is { } found && found.Destination.Equals(entry.Destination) ? found : null;
    }

    public void Add(NetworkRoute entry)
    {
        if (IsMarked(entry) && Has(entry))
            return;
        var asked = $"add route {entry}";
        var answer = Ask(entry, RouteConstants.NewRoute, IsMarked(entry) ? PrependedProtocols[0] : RouteConstants.ProtocolStatic, asked);
        if (answer.Errno != Errno.Exists || !Has(entry))
            answer.OrThrow(asked);
    }

    public bool Remove(NetworkRoute entry)
    {
        var (asked, removed) = ($"remove route {entry}", false);
        foreach (var protocol in IsMarked(entry) ? PrependedProtocols : [0])
        {
            var answer = Ask(entry, RouteConstants.DeleteRoute, protocol, asked);
            if (answer.Errno == Errno.NoProcess)
                continue;
            answer.OrThrow(asked);
            removed = true;
        }

        return removed;
    }

    public IReadOnlyList<NetworkRule> Rules() => [.. route.Collect(RuleMessage.WriteDump, RuleMessage.Read, "list rules")];

    // NLM_F_EXCL would not do: the kernel takes rules that differ only in their protocol for different ones.
    public void Add(NetworkRule rule)
    {
        if (!Rules().Contains(rule))
            Ask(rule, RuleMessage.New, $"add rule {rule}");
    }

    // A deletion takes the first rule that has the named selectors, which may be another program's with more of them.
    public bool Remove(NetworkRule rule)
    {
        var copies = Rules().Count(rule.Equals);
        for (var i = 0; i < copies; i++)
            Ask(rule, RuleMessage.Delete, $"remove rule {rule}");
        return copies > 0;
    }

    private static bool IsMarked(NetworkRoute entry) =>
        entry is { Prepend: true, Destination.BaseAddress.AddressFamily: AddressFamily.InterNetwork };

    private Dictionary<int, string> Names() => links.List().ToDictionary(link => link.Index, link => link.Name);

    private void Ask(NetworkRule rule, ushort type, string asked) =>
        route.Request((request, sequence) => RuleMessage.Write(request, sequence, type, rule), asked).OrThrow(asked);

    private NetlinkAnswer Ask(NetworkRoute entry, ushort type, byte protocol, string asked)
    {
        var index = entry.Interface is { } name ? links.Find(name, asked).Index : 0;
        return route.Request((request, sequence) => RouteMessage.Write(request, sequence, type, entry, index, protocol), asked);
    }
}
