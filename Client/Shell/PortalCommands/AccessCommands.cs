using System.CommandLine;
using System.Text.Json;
using System.Text.Json.Nodes;
using ClusterPortal.Client.Shell.Portal;
using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Client.Shell.Files;
using ClusterPortal.Client.Shell.Output;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Remedies;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Client.Shell.PortalCommands;

/// <summary>create and delete.</summary>
internal static class AccessCommands
{
    private const int Pair = 2;

    private static readonly Option<int?> Machines = new("--machines")
    {
        Description = "How many machines may use it, within an hour. Default: all nodes of the topology, or 2 for a new cluster.",
        HelpName = "count",
    };

    private static readonly Option<string> SecretFile = new("--secret-file")
    {
        Description = "A new file for the result, with mode 0600; - is standard output.",
        HelpName = "file",
        Required = true,
    };

    public static Command Create()
    {
        var name = new Argument<string>("name") { Description = "What the token is for." };
        var days = new Option<int>("--days") { Description = "How long it is valid; 0 is forever.", DefaultValueFactory = _ => 90 };
        var token = new Command("token", "Create an API token.") { name, UserCommands.Role, UserCommands.Clusters, days, SecretFile };
        return new Command("create", "Create a user, an API token, or the command or token that enrols a node.")
        {
            Session.Run(token, async session =>
                await CreateAsync(session, "tokens", "secret", new JsonObject
                {
                    ["name"] = session.Args.GetValue(name),
                    ["role"] = session.Args.GetValue(UserCommands.Role) ?? Roles.Viewer,
                    ["clusters"] = await UserCommands.ClustersOfAsync(session),
                    ["days"] = session.Args.GetValue(days),
                })),
            UserCommands.Create(),
            ForNode("node-command", "Create the shell command that installs, enrols or upgrades the nodes' agents.", member: "command"),
            ForNode("enrollment-token", "Create a token for clusterportal-agent enroll.", member: "secret"),
            Adoption(),
            Watching(),
        };
    }

    public static Command Delete()
    {
        var cluster = new Argument<string>("name") { Description = "The cluster." };
        var force = new Option<bool>("--force")
        {
            Description = "Delete it even while it holds VIPs. Its agents continue without the portal.",
        };
        var node = new Argument<string>("node") { Description = "The node." };
        var token = new Argument<string>("id") { Description = "The token's id or name; \"get tokens\" lists them." };
        var enrolment = new Argument<Guid>("id") { Description = "The token's id; \"get enrollment-tokens\" lists them." };
        var user = new Argument<string>("name") { Description = "The user." };
        return new Command("delete", "Delete a cluster or a user, or revoke an agent or a token.")
        {
            Session.Run(new Command("cluster", "Delete a cluster and revoke its agents.") { cluster, force }, session =>
                DeleteClusterAsync(session, session.Args.GetRequiredValue(cluster), session.Args.GetValue(force))),
            Session.Run(new Command("agent", "Revoke a node's agent. The node keeps the heartbeat keys.") { node }, RevokeAgentAsync),
            Session.Run(new Command("user", "Delete a user, and end their sessions and sign-in links.") { user }, session =>
                DeleteAsync(session, UserCommands.PathOf(session.Args.GetRequiredValue(user)), query: "")),
            Session.Run(new Command("token", "Revoke an API token.") { token }, async session =>
                await DeleteAsync(session, $"tokens/{await TokenIdAsync(session, session.Args.GetRequiredValue(token))}", query: "")),
            Session.Run(new Command("enrollment-token", "Revoke an install command. The machines that used it stay.") { enrolment },
                RevokeEnrolmentAsync),
        };

        async Task RevokeEnrolmentAsync(Session session)
        {
            await session.Portal.SendAsync(new(HttpMethod.Post, $"enrollment-tokens/{session.Args.GetValue(enrolment)}/revoke"));
            session.Printer.Print(new JsonObject { ["result"] = "revoked" }, () => ["Revoked."]);
        }

        async Task RevokeAgentAsync(Session session)
        {
            var name = session.Args.GetRequiredValue(node);
            var path = await session.ClusterAsync();
            var before = CliJson.Read<ClusterStatus>(await session.Portal.GetAsync(path + "/status"));
            await SendDeleteAsync(session, $"{path}/agents/{PortalRequest.Segment(name)}");
            var reports = ClusterView.Of(before).Reports;
            if (reports.Count > 0 && reports.All(report => report.IsKeyless()))
            {
                Terminal.Note($"The cluster is only watched, so {name} has no key and no secret. You can uninstall its agent.");
                return;
            }

            Terminal.Note($"{name} still has the heartbeat keys. While the topology names it, it stays a member and gets new revisions.");
            Terminal.Note("To exclude it: stop or fence it, run \"clusterportal rotate-keys\", then change the secrets in the topology.");
            Terminal.Note($"When {name} boots again and learns of this, it starts nothing. Under the policies two-node and ping, it starts "
                + "every group if it reaches neither the portal nor a peer: uninstall its agent before you connect it again.");
        }
    }

    private static async Task<string> TokenIdAsync(Session session, string nameOrId)
    {
        if (Guid.TryParse(nameOrId, out var id))
            return id.ToString();
        var tokens = (await session.Portal.GetAsync("tokens")).AsArray();
        var ids = tokens.Where(token => (string?)token?["name"] == nameOrId).Select(token => $"{token?["id"]}").ToList();
        return ids switch
        {
            [var only] => only,
            [] => throw new CliException(ExitCode.NotFound, $"There is no token \"{nameOrId}\". \"clusterportal get tokens\" lists them."),
            _ => throw new CliException(ExitCode.Usage, $"Several tokens have that name. Give one id: {string.Join(", ", ids)}."),
        };
    }

    private static async Task DeleteClusterAsync(Session session, string name, bool force)
    {
        var nodes = CliJson.Read<ClusterStatus>(await session.Portal.GetAsync(Session.PathOf(name) + "/status")).Nodes;
        await DeleteAsync(session, Session.PathOf(name), force ? "?force=true" : "");
        if (nodes.Where(node => node.Report is not null).MaxBy(node => node.Connected)?.Name is { } member)
        {
            Terminal.Note($"Its agents keep running without the portal. To undo this, run \"{AdoptionCommand.For(name, member)}\", "
                + $"and then that file on {member}. Applying the topology again would create a different cluster.");
        }
    }

    /// <summary>Without a node, the result serves all nodes of the cluster.</summary>
    private static Command ForNode(string name, string description, string member)
    {
        var node = OptionalNode();
        return Session.Run(new Command(name, description) { node, Machines, SecretFile }, async session =>
        {
            var status = CliJson.Read<ClusterStatus>(await session.Portal.GetAsync(await session.ClusterAsync() + "/status"));
            var body = Terms(session, status.Cluster.Name, session.Args.GetValue(node), usualMachines: status.Topology.Nodes.Count);
            await CreateAsync(session, "enrollment-tokens", member, body);
        });
    }

    /// <summary>The cluster is named in full, because the portal does not know it yet.</summary>
    private static Command Adoption()
    {
        var cluster = new Argument<string>("name") { Description = "The running cluster's name." };
        var node = OptionalNode();
        const string Description = "Create the shell command that moves a running cluster to this portal.";
        return Session.Run(new Command("adoption-command", Description) { cluster, node, Machines, SecretFile }, session =>
        {
            var terms = Terms(session, session.Args.GetRequiredValue(cluster), session.Args.GetValue(node), Pair);
            return CreateOfKindAsync(session, "adopt", terms);
        });
    }

    private static Command Watching()
    {
        var cluster = new Argument<string>("name") { Description = "A name for the cluster." };
        const string Description = "Create the shell command that lets this portal watch keepalived, heartbeat or Pacemaker.";
        return Session.Run(new Command("watch-command", Description) { cluster, Machines, SecretFile }, session =>
            CreateOfKindAsync(session, "watch", Terms(session, session.Args.GetRequiredValue(cluster), node: null, Pair)));
    }

    private static Argument<string?> OptionalNode() =>
        new("node") { Description = "The only node that may use it. Default: all nodes.", Arity = ArgumentArity.ZeroOrOne };

    private static JsonObject Terms(Session session, string cluster, string? node, int usualMachines)
    {
        var terms = new JsonObject { ["cluster"] = cluster, ["node"] = node };
        var machines = session.Args.GetValue(Machines);
        if (node is null || machines is not null) // without it, the command that adopts one node installs nothing
            terms["machines"] = machines ?? usualMachines;
        return terms;
    }

    private static Task CreateOfKindAsync(Session session, string kind, JsonObject terms)
    {
        terms["kind"] = kind;
        return CreateAsync(session, "enrollment-tokens", "command", terms);
    }

    /// <summary>The file is created first: the portal shows a secret only once.</summary>
    private static async Task CreateAsync(Session session, string path, string member, JsonObject body)
    {
        var target = session.Args.GetRequiredValue(SecretFile);
        if (target == LocalFiles.StandardInput)
        {
            Terminal.Lines(ContentOf(await session.Portal.PostAsync(path, body), member).Split('\n'));
            return;
        }

        JsonNode? created = null;
        await using (var file = LocalFiles.CreatePrivate(target))
        {
            try
            {
                created = await session.Portal.PostAsync(path, body);
                await file.WriteLineAsync(ContentOf(created, member));
            }
            finally
            {
                if (created?[member] is null)
                    File.Delete(target);
            }
        }

        var where = body["machines"] is { } machines ? $"on up to {machines} machines, within an hour" : "on the node as root";
        session.Printer.Print(created["token"] ?? new JsonObject(), () =>
            [member == "command" ? $"The command is in {target}. Run it {where}." : $"The token is in {target}."]);
    }

    private static string ContentOf(JsonNode created, string member)
    {
        var content = created[member == "command" ? "script" : member];
        return (string?)content ?? throw new JsonException($"It has no {member}.");
    }

    private static async Task DeleteAsync(Session session, string path, string query) =>
        await SendDeleteAsync(session, path + query, (await session.Portal.SendAsync(new(HttpMethod.Get, path))).ETag);

    private static async Task SendDeleteAsync(Session session, string path, string? etag = null)
    {
        await session.Portal.SendAsync(new(HttpMethod.Delete, path) { Headers = [("If-Match", etag)] });
        session.Printer.Print(new JsonObject { ["result"] = "deleted" }, () => ["Deleted."]);
    }
}
