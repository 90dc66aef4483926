using System.CommandLine;
using System.Text.Json.Nodes;
using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Client.Shell.Files;
using ClusterPortal.Client.Shell.Output;
using ClusterPortal.Client.Shell.Portal;
using ClusterPortal.Client.Shell.Verbs;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Shell.PortalCommands;

/// <summary>create user, and the options that users and tokens share.</summary>
internal static class UserCommands
{
    private const int MaxPasswordBytes = 4096;

    public static readonly Option<string> Role = new Option<string>("--role") { Description = "The role. Default: viewer." }
        .AcceptOnlyFromAmong(Roles.Viewer, Roles.Operator, Roles.Admin);

    public static readonly Option<string> Clusters = new("--clusters")
    {
        Description = "Limit the role to these clusters, separated by commas. Default, or '*': the whole portal.",
        HelpName = "names",
    };

    public static string PathOf(string user) => "users/" + PortalRequest.Segment(user);

    /// <summary>Null: none were given. A limit may name a future cluster, so an unknown name is only a warning.</summary>
    public static async Task<JsonArray?> ClustersOfAsync(Session session)
    {
        if (session.Args.GetValue(Clusters)?.Split(',', StringSplitOptions.TrimEntries) is not { } names)
        {
            return session.Args.GetValue(Flags.Cluster) is null ? null : throw new CliException(
                ExitCode.Usage, "--cluster does not limit access. Use --clusters NAME, or --clusters '*' for all.");
        }

        var known = (await session.Portal.GetAsync("clusters")).AsArray().Select(summary => $"{summary?["cluster"]?["name"]}");
        foreach (var name in names.Except([.. known, Grant.AllClusters, ""], StringComparer.Ordinal))
            Terminal.Note($"warning: There is no cluster \"{name}\". Check the spelling; the role applies once it exists.");
        return new([.. names.Select(name => JsonValue.Create(name))]);
    }

    public static Command Create()
    {
        var name = new Argument<string>("name") { Description = "The name to sign in with." };
        var password = new Option<string>("--password-file")
        {
            Description = "Read the password from this file; - is standard input. A new user needs one.",
            HelpName = "file",
        };
        var update = new Option<bool>("--update") { Description = "Change an existing user. What you leave out stays as it is." };
        return Session.Run(new Command("user", "Create or change a user.") { name, Role, Clusters, password, update }, async session =>
        {
            var path = PathOf(session.Args.GetRequiredValue(name));
            var before = session.Args.GetValue(update) ? await session.Portal.SendAsync(new(HttpMethod.Get, path)) : null;
            var saved = await session.Portal.SendAsync(new(HttpMethod.Put, path)
            {
                Headers = [before is null ? ("If-None-Match", "*") : ("If-Match", before.ETag)],
                Json = new JsonObject
                {
                    ["role"] = session.Args.GetValue(Role) ?? (string?)before?.Json["role"] ?? Roles.Viewer,
                    ["clusters"] = await ClustersOfAsync(session),
                    ["password"] = session.Args.GetValue(password) is { } file ? ReadPassword(file) : null,
                },
            });
            var where = saved.Json["clusters"] is JsonArray names ? string.Join(", ", names) : "all clusters";
            session.Printer.Print(saved.Json, () => [$"{saved.Json["name"]} has the role {saved.Json["role"]} in {where}."]);
        });
    }

    /// <summary>Nobody could type a second line when signing in, and nobody sees a blank at the end.</summary>
    internal static string ReadPassword(string file)
    {
        var password = LocalFiles.ReadValue(file, MaxPasswordBytes);
        if (password.AsSpan().ContainsAny('\r', '\n') || password is [.., ' ' or '\t'])
        {
            throw new CliException(ExitCode.Invalid,
                $"{LocalFiles.NameOf(file)} has a second line, or blanks after the password. Remove them.");
        }

        return password;
    }
}
