using System.CommandLine;
using ClusterPortal.Client.Cli.Portal;
using ClusterPortal.Client.Shell.Output;
using ClusterPortal.Client.Shell.Verbs;
using ClusterPortal.Client.Shell.Views;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Cli.Commands;

internal static class GetCommand
{
    public static Command Build() => GetVerb.Build("List clusters, nodes, groups, services, revisions, operations and more.",
    [
        OfPortal("clusters", "List the clusters, the least healthy first.", Listing.Clusters),
        .. GetVerb.OfStatus.Select(OfStatus),
        Session.Run(GetVerb.Topology(), async session =>
        {
            var topology = await session.Portal.GetAsync(await session.ClusterAsync() + "/topology");
            session.Printer.Print(topology, () => YamlText.Lines(topology));
        }),
        Session.Run(new Command("ipvs", "List the real servers in each director's IPVS table."), IpvsAsync),
        Session.Run(GetVerb.Failovers(), async session =>
        {
            var rows = (await session.Portal.GetAsync(await session.ClusterAsync() + "/status"))["failovers"]?.AsArray() ?? [];
            session.Printer.Print(rows, () => FailoverView.Lines(rows.Select(CliJson.Read<FailoverStory>)));
        }),
        Session.Run(GetVerb.Readiness(), async session =>
        {
            var readiness = await session.Portal.GetAsync(await session.ClusterAsync() + "/readiness");
            session.Printer.Print(readiness, () => FailoverView.Lines(CliJson.Read<FailoverReadiness>(readiness)));
        }),
        OfCluster("drift", "List the nodes that differ from the topology.", new("node", "revision", "declared", "table", "warnings")),
        OfCluster("revisions", "List the revisions, newest first.",
            new("revision=number", "at", "by", "changes", "reason=why"), most: 1_000),
        Diff(),
        OfCluster("operations", "List the operations, newest first.",
            new("id", "started=startedAt", "state", "kind", "subject", "by"), most: 200),
        OfCluster("drills", "List the ready-made drills for this cluster.", new("name", "steps")),
        OfPortal("users", "List the users.", new("name", "role", "clusters", "signed-in=lastSignIn")),
        OfPortal("tokens", "List the API tokens, without their secrets.",
            new("id", "name", "role", "clusters", "expires=expiresAt", "used=lastUsed")),
        OfPortal("enrollment-tokens", "List the enrolment tokens, without their secrets.",
            new("cluster", "node", "kind", "expires=expiresAt", "used-by=usedFor", "machines", "id")),
        OfPortal("audit", "Show the audit log, newest first.",
            new("at", "who", "address", "what", "cluster", "result", "detail"), most: 1_000),
    ]);

    private static Command OfPortal(string name, string description, Listing listing, int? most = null) =>
        List(new Command(name, description), listing, most, _ => Task.FromResult(name));

    private static Command OfCluster(string name, string description, Listing listing, int? most = null) =>
        List(new Command(name, description), listing, most, async session => $"{await session.ClusterAsync()}/{name}");

    /// <param name="most">The portal's largest page; null: the list is not paged.</param>
    private static Command List(Command command, Listing listing, int? most, Func<Session, Task<string>> path)
    {
        var limit = Flags.Number("--limit", "count", most ?? 0, $"How many to show, at most {most}. Default: 50.");
        if (most is not null)
            command.Add(limit);
        return Session.Run(command, async session =>
        {
            var query = most is null ? "" : PortalRequest.Query(("limit", session.Args.GetValue(limit) ?? 50));
            var rows = await session.Portal.GetAsync(await path(session) + query);
            session.Printer.Print(rows, () => listing.Lines(rows.AsArray()));
        });
    }

    private static Command OfStatus(GetVerb verb) => Session.Run(new Command(verb.Name, verb.Description), async session =>
    {
        var status = await session.Portal.SendAsync(new(HttpMethod.Get, await session.ClusterAsync() + "/status"));
        verb.Print(StatusCommand.ViewOf(session, status), session.Printer);
    });

    private static Command Diff()
    {
        var revision = new Argument<long>("revision") { Description = "The revision's number." };
        return Session.Run(new Command("diff", "Show what a revision changed.") { revision }, async session =>
        {
            var changes = await session.Portal.GetAsync(
                $"{await session.ClusterAsync()}/revisions/{session.Args.GetValue(revision)}/diff");
            session.Printer.Print(changes, () => new Listing("change", "path=pointer", "before", "after").Lines(changes.AsArray()));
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
