using System.CommandLine;
using System.Text.Json.Nodes;
using ClusterPortal.Client.Cli.Errors;
using ClusterPortal.Client.Cli.Files;
using ClusterPortal.Client.Cli.Output;
using ClusterPortal.Client.Cli.Portal;
using ClusterPortal.Client.Cli.Views;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Cli.Commands;

/// <summary>plan, apply and rollback.</summary>
internal static class TopologyCommands
{
    private static readonly Option<string> FileOption = new("--file", "-f")
    {
        Description = "The topology, in YAML or JSON; - is standard input.",
        Required = true,
    };

    public static Command Plan() =>
        Session.Run(new Command("plan", "Validate a topology file and show what apply would change.") { FileOption }, async session =>
        {
            var change = await PrepareAsync(session);
            session.Printer.Print(change.Json, () => change.Plan.Changes.Count == 0 ? [$"No changes: {change.Cluster} matches the file."]
                : PlanView.Lines(change.Plan).Prepend($"apply would {(change.Current is null ? "create" : "change")} {change.Cluster}:"));
        });

    public static Command Apply()
    {
        var trial = new Option<bool>("--trial") { Description = "Roll the change out node by node, and roll it back if it causes a failure." };
        var command = new Command("apply", "Create or change a cluster from a topology file. An unchanged file changes nothing.")
        {
            FileOption, trial, Session.ReasonOption, Operations.NoWaitOption, Operations.TimeoutOption,
        };
        return Session.Run(command, async session =>
        {
            var change = await PrepareAsync(session);
            if (change.Current is { } same && change.Plan.Changes.Count == 0)
            {
                Report(session, change.Cluster, "unchanged", same.Json["revision"]);
                return;
            }

            var (path, isTrial) = (Session.PathOf(change.Cluster), session.Args.GetValue(trial));
            var target = change.Current is null ? new PortalRequest(HttpMethod.Post, "clusters")
                : new PortalRequest(HttpMethod.Put, $"{path}/topology{(isTrial ? "?trial=true" : "")}");
            var saved = await session.Portal.SendAsync(target with
            {
                File = change.File,
                Headers = [("If-Match", change.Current?.ETag), ("X-Change-Reason", session.Args.GetValue(Session.ReasonOption))],
            });
            if (change.Current is not null && session.Printer.IsTable)
                Terminal.Lines(PlanView.Lines(change.Plan));
            if (change.Current is null)
                Report(session, change.Cluster, "created", saved.Json["revision"]);
            else if (isTrial)
                await Operations.FollowAsync(session, path, saved.Json);
            else
                Report(session, change.Cluster, "changed", saved.Json["number"]);
        });
    }

    public static Command Rollback()
    {
        var revision = new Argument<long>("revision") { Description = "The revision to restore; \"get revisions\" lists them." };
        return Session.Run(new Command("rollback", "Restore an earlier topology as a new revision.") { revision }, async session =>
        {
            var path = await session.ClusterAsync();
            var current = await session.Portal.SendAsync(new(HttpMethod.Get, path));
            var saved = await session.Portal.SendAsync(new(HttpMethod.Post, $"{path}/revisions/{session.Args.GetValue(revision)}/rollback")
            {
                Headers = [("If-Match", current.ETag)],
            });
            Report(session, $"{current.Json["name"]}", saved.ETag == current.ETag ? "unchanged" : "changed", saved.Json["number"]);
        });
    }

    private static void Report(Session session, string cluster, string result, JsonNode? revision) => session.Printer.Print(
        new JsonObject { ["cluster"] = cluster, ["result"] = result, ["revision"] = revision?.DeepClone() },
        () => [$"Cluster {cluster} {result}: revision {revision}."]);

    /// <summary>Reads the ETag before the plan, so that a change made by someone else in between is never overwritten.</summary>
    private static async Task<Change> PrepareAsync(Session session)
    {
        var file = TopologyFile.Read(session.Args.GetRequiredValue(FileOption));
        if (session.NamedCluster is { } named && file.Name is { } declared && named != declared)
        {
            throw new CliException(ExitCode.Invalid,
                $"{file.Path} describes the cluster {declared}, but {named} is chosen. Change the file's name field or the choice.");
        }

        // A file without a usable name is still sent: the portal says what is wrong with it.
        var cluster = file.Name is { } name && name.Any(char.IsAsciiLetterOrDigit) && !name.Any(char.IsControl) ? name : "-";
        var current = await FindAsync(session, cluster);
        var answer = await session.Portal.SendAsync(new(HttpMethod.Put, Session.PathOf(cluster) + "/topology?dryRun=true")
        {
            File = file,
            Headers = [("If-None-Match", current is null ? "*" : null)],
        });
        var plan = CliJson.Read<TopologyPlan>(answer.Json);
        string[] problems = [.. plan.Problems.Select(file.Describe)];
        if (plan.Problems.Any(problem => problem.Severity == "error"))
            throw new CliException(ExitCode.Invalid, $"{file.Path} is not a valid topology. Nothing was changed.") { Details = problems };
        Array.ForEach(problems, Terminal.Note);
        return new Change(file, cluster, current, answer.Json, plan);
    }

    private static async Task<PortalAnswer?> FindAsync(Session session, string cluster)
    {
        try
        {
            return await session.Portal.SendAsync(new(HttpMethod.Get, Session.PathOf(cluster)));
        }
        catch (CliException e) when (e.Code == ExitCode.NotFound)
        {
            return null;
        }
    }

    /// <param name="Current">Null: the cluster does not exist yet.</param>
    private sealed record Change(TopologyFile File, string Cluster, PortalAnswer? Current, JsonNode Json, TopologyPlan Plan);
}
