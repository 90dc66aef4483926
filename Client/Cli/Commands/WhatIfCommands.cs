using System.CommandLine;
using ClusterPortal.Client.Cli.Portal;
using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Client.Shell.Output;
using ClusterPortal.Client.Shell.Verbs;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Cli.Commands;

/// <summary>Faults, predicted (preview) or real (drill).</summary>
internal static class WhatIfCommands
{
    private static readonly Option<string[]> CutOption = new("--cut")
    {
        Description = "Drop the heartbeats between these two nodes. Can be repeated.",
        HelpName = "node,node",
    };

    private static readonly Option<string[]> OneWayOption = new("--cut-one-way")
    {
        Description = "Drop the heartbeats from the first node to the second. Can be repeated.",
        HelpName = "from,to",
    };

    public static Command Drill()
    {
        var preset = new Argument<string?>("preset") { Description = "A drill from \"get drills\".", Arity = ArgumentArity.ZeroOrOne };
        var seconds = Flags.Number("--seconds", "seconds", 300, "How long each step lasts. Default: the preset's time, or 15.");
        var command = new Command(OperationKind.Drill, "Drop real heartbeats for a limited time, and compare the outcome with the prediction.")
        {
            preset, CutOption, OneWayOption, seconds, Session.ReasonOption, Flags.NoWait, Flags.Timeout,
        };
        return Session.Run(command, async session =>
        {
            var (name, cuts) = (session.Args.GetValue(preset), Cuts(session));
            if (name is null == (cuts.Count == 0))
                throw new CliException(ExitCode.Usage, "Name either a preset from \"clusterportal get drills\" or links with --cut.");
            var cluster = await session.ClusterAsync();
            var plan = name is null ? new DrillPlan("custom", [new DrillStep("cut", cuts, 15)])
                : (await session.Portal.GetAsync(cluster + "/drills")).AsArray().Select(CliJson.Read<DrillPlan>)
                    .FirstOrDefault(d => d.Name == name)
                    ?? throw new CliException(ExitCode.NotFound,
                        $"There is no drill \"{name}\". \"clusterportal get drills\" lists them.");
            plan = plan with
            {
                Steps = [.. plan.Steps.Select(step => step with { Seconds = session.Args.GetValue(seconds) ?? step.Seconds })],
                Why = session.Args.GetValue(Session.ReasonOption) ?? "",
            };
            await Operations.FollowAsync(session, cluster,
                await session.Portal.PostAsync(cluster + "/actions/drill", CliJson.Write(plan)));
        });
    }

    public static Command Preview()
    {
        var nodes = new Option<string[]>("--lose") { Description = "A node that loses power. Can be repeated.", HelpName = "node" };
        var servers = new Option<string[]>("--lose-server")
        {
            Description = "A real server that stops answering. Can be repeated.",
            HelpName = "service/address:port",
        };
        var command = new Command("preview", "Predict what a fault would do, without changing anything.")
        {
            nodes, CutOption, OneWayOption, servers,
        };
        return Session.Run(command, async session =>
        {
            var question = new WhatIfQuestion
            {
                NodesLost = session.Args.GetValue(nodes) ?? [],
                Cuts = Cuts(session),
                ServersLost = session.Args.GetValue(servers) ?? [],
            };
            var json = await session.Portal.PostAsync(await session.ClusterAsync() + "/preview", CliJson.Write(question));
            session.Printer.Print(json, () => Lines(CliJson.Read<WhatIfAnswer>(json)));
        });
    }

    private static IEnumerable<string> Lines(WhatIfAnswer answer) =>
    [
        .. answer.Partitions.Select(p => $"Partition {string.Join(", ", p.Members)}: {(p.Quorate ? "with" : "WITHOUT")} quorum"),
        .. Table.Of(["GROUP", "NOW", "THEN", "DOWNTIME"],
            answer.Groups.Select(g =>
                new[] { g.Group, g.Before ?? "nowhere", g.After ?? "nowhere", g.GapMs is { } ms ? $"{ms:0} ms" : null })),
        .. answer.Services.Select(s =>
            $"Service {s.Service} keeps: {string.Join(", ", s.Left.DefaultIfEmpty(s.Fallback ?? "no server"))}"),
        .. answer.Notes.Select(note => "Note: " + note),
    ];

    private static List<LinkCut> Cuts(Session session) => [.. Cuts(session, CutOption), .. Cuts(session, OneWayOption)];

    private static IEnumerable<LinkCut> Cuts(Session session, Option<string[]> option) =>
        (session.Args.GetValue(option) ?? []).Select(cut => cut.Split(',') is [var from, var to]
            ? new LinkCut(from, to, BothWays: option == CutOption)
            : throw new CliException(ExitCode.Usage, $"{option.Name} takes two nodes, such as lb1,lb2, not \"{cut}\"."));
}
