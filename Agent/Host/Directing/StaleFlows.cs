using System.Net;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Ipvs;

namespace ClusterPortal.Agent.Host.Directing;

/// <summary>
/// Finds a standby's UDP entries for servers that have left its table. The owner may remove a server later than the standby does, and the
/// entries that it sends meanwhile are bound to no server. The kernel neither expires nor corrects them, so the standby would forward such
/// a flow to the dead server for as long as its client sends. For one thread.
/// </summary>
internal sealed class StaleFlows
{
    /// <summary>How much later than a standby the owner may apply a revision, as in a staged rollout.</summary>
    private static readonly TimeSpan RevisionLag = TimeSpan.FromMinutes(10);

    private DeclaredServices? _services;
    private Instant _revisedAt;

    /// <summary>
    /// For each standby group that can have such entries: a function, safe from any thread, that gives their replacements.
    /// </summary>
    /// <param name="isLeaving">Whether a server has failed or drains.</param>
    public IEnumerable<(string Group, Func<IpvsConnection, IpvsConnection?> Replacement)> Find(
        DeclaredServices services, IpvsTable table, IReadOnlySet<string> running,
        Func<DeclaredService, IpvsDestinationKey, bool> isLeaving, Instant now)
    {
        if (services != _services)
            (_services, _revisedAt) = (services, now);
        var suspects =
            from entry in table.Services
            let declared = services.Find(entry.Service.Key)
            where declared is { MayHaveUdpFlows: true, Director.SyncDaemon: not null } && !running.Contains(declared.Group.Name)
            let usable = entry.Destinations.Select(d => d.Key).Union(declared.Servers.Where(s => !isLeaving(declared, s))).ToList()
            let substitute = entry.Destinations.FirstOrDefault(d => d.Weight > 0)
            where substitute is not null && (now - _revisedAt < RevisionLag || declared.Servers.Except(usable).Any())
            select new Suspect(declared, usable.Select(server => server.Address).ToHashSet(), substitute.Key);
        return
        [
            .. suspects.GroupBy(suspect => suspect.Declared.Group.Name, StringComparer.Ordinal)
                .Select(group => (group.Key, Replacer([.. group], services))),
        ];
    }

    private static Func<IpvsConnection, IpvsConnection?> Replacer(List<Suspect> suspects, DeclaredServices services)
    {
        var byKey = suspects.ToDictionary(suspect => suspect.Declared.Key);
        var marks = suspects.FindAll(suspect => !suspect.Declared.IsUdp);
        return flow =>
        {
            if (flow.Protocol != "UDP" || flow.Client.Port == 0)
                return null;
            var (key, server) = (UdpFlows.Key(flow.Virtual), flow.Destination.Address);
            // A line of the table does not show its firewall mark.
            var suspect = (services.Find(key) ?? services.Find(key with { Port = 0 })) is { } declared
                ? byKey.GetValueOrDefault(declared.Key)
                : marks.Find(mark => mark.Declared.Servers.Any(s => s.Address.Equals(server)));
            if (suspect is null || suspect.Usable.Contains(server))
                return null;
            // A sync message cannot delete an entry. The replacement expires unless the flow arrives here, and is then served.
            var port = suspect.Substitute.Port == 0 ? flow.Virtual.Port : suspect.Substitute.Port;
            return flow with { Destination = new IPEndPoint(suspect.Substitute.Address, port), Expires = 1 };
        };
    }

    private sealed record Suspect(DeclaredService Declared, HashSet<IPAddress> Usable, IpvsDestinationKey Substitute);
}
