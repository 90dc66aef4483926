using System.CommandLine;
using ClusterPortal.Client.Shell.Portal;
using ClusterPortal.Client.Shell.Output;
using ClusterPortal.Client.Shell.Verbs;
using ClusterPortal.Client.Shell.Views;

namespace ClusterPortal.Client.Shell.PortalCommands;

internal static class GetCommand
{
    public static IEnumerable<Command> OnlyOfPortal() =>
    [
        OfPortal("clusters", "List the clusters, the least healthy first.", Listing.Clusters),
        Session.Run(new Command("ipvs", "List the real servers in each director's IPVS table."), IpvsAsync),
        OfCluster("drift", "List the nodes that differ from the topology.", new("node", "revision", "declared", "table", "warnings")),
        OfCluster("operations", "List the operations, newest first.",
            new("id", "started=startedAt", "state", "kind", "subject", "by"), most: 200),
        OfCluster("drills", "List the ready-made drills for this cluster.", new("name", "steps")),
        OfPortal("users", "List the users.", new("name", "role", "clusters", "signed-in=lastSignIn")),
        OfPortal("tokens", "List the API tokens, without their secrets.",
            new("id", "name", "role", "clusters", "expires=expiresAt", "used=lastUsed")),
        OfPortal("enrollment-tokens", "List the enrolment tokens, without their secrets.",
            new("cluster", "node", "kind", "expires=expiresAt", "used-by=usedFor", "machines", "id")),
        Audit(),
    ];

    private static Command Audit()
    {
        var limitOption = GetVerb.Limit(SinceFlag.MostRows);
        return Session.Run(new Command("audit", "Show the audit log, newest first.") { SinceFlag.Option, limitOption }, async session =>
        {
            var limit = SinceFlag.Limit(session.Args, session.Args.GetValue(limitOption), GetVerb.UsualLimit);
            var since = session.Args.GetValue(SinceFlag.Option) ?? DateTimeOffset.MinValue;
            var rows = (await session.Portal.GetAsync("audit" + PortalRequest.Query(("limit", limit)))).AsArray();
            rows.RemoveAll(row => (DateTimeOffset?)row?["at"] < since);
            session.Printer.Print(rows, () => new Listing("at", "who", "address", "what", "cluster", "result", "detail").Lines(rows));
            SinceFlag.NoteIfCut(session.Args, rows.Count, limit);
        });
    }

    private static Command OfPortal(string name, string description, Listing listing) =>
        List(new Command(name, description), listing, most: null, _ => Task.FromResult(name));

    private static Command OfCluster(string name, string description, Listing listing, int? most = null) =>
        List(new Command(name, description), listing, most, async session => $"{await session.ClusterAsync()}/{name}");

    /// <param name="most">The portal's largest page; null: the list is not paged.</param>
    private static Command List(Command command, Listing listing, int? most, Func<Session, Task<string>> path)
    {
        var limit = GetVerb.Limit(most ?? 0);
        if (most is not null)
            command.Add(limit);
        return Session.Run(command, async session =>
        {
            var query = most is null ? "" : PortalRequest.Query(("limit", session.Args.GetValue(limit) ?? GetVerb.UsualLimit));
            var rows = await session.Portal.GetAsync(await path(session) + query);
            session.Printer.Print(rows, () => listing.Lines(rows.AsArray()));
        });
    }

    private static async Task IpvsAsync(Session session)
    {
        var directors = await session.Portal.GetAsync(await session.ClusterAsync() + "/ipvs");
        session.Printer.Print(directors, () => Table.Of(
            ["NODE", "PROTOCOL", "SERVICE", "SERVER", "FORWARD", "WEIGHT", "ACTIVE", "INACTIVE"],
            from director in directors.AsArray()
            from service in director?["table"]?["services"]?.AsArray() ?? []
            from server in (service?["destinations"]?.AsArray() ?? []).DefaultIfEmpty()
            select new[]
            {
                $"{director?["node"]}{((bool?)director?["connected"] == true ? "" : "(stale)")}",
                $"{service?["protocol"]}", $"{service?["local"]}", $"{server?["remote"]}", $"{server?["forward"]}",
                $"{server?["weight"]}", $"{server?["activeConnections"]}", $"{server?["inactiveConnections"]}",
            }));
    }
}
