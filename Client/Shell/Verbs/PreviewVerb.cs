using System.CommandLine;
using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Client.Shell.Output;
using ClusterPortal.Client.Shell.Portal;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Shell.Verbs;

/// <summary>The faults that <c>preview</c> takes, and how it prints their effect.</summary>
internal static class PreviewVerb
{
    public static readonly Option<string[]> CutOption = new("--cut")
    {
        Description = "Drop the heartbeats between these two nodes. Can be repeated.",
        HelpName = "node,node",
    };

    public static readonly Option<string[]> OneWayOption = new("--cut-one-way")
    {
        Description = "Drop the heartbeats from the first node to the second. Can be repeated.",
        HelpName = "from,to",
    };

    private static readonly Option<string[]> Nodes = new("--lose")
    {
        Description = "A node that loses power. Can be repeated.",
        HelpName = "node",
    };

    private static readonly Option<string[]> Servers = new("--lose-server")
    {
        Description = "A real server that stops answering. Can be repeated.",
        HelpName = "service/address:port",
    };

    private static readonly Option<int?> Switch = Flags.Number("--reboot-switch", "seconds", WhatIfQuestion.MostSwitchRebootSeconds,
        "A switch reboots: every network link of every node is down for this long.");

    public static Command Build() =>
        new("preview", "Predict what a fault would do, without changing anything.") { Nodes, CutOption, OneWayOption, Servers, Switch };

    public static async Task RunAsync(ParseResult args, IClusterReader reader, Printer printer)
    {
        var answer = await reader.PreviewAsync(Question(args));
        printer.Print(answer, () => Lines(CliJson.Read<WhatIfAnswer>(answer)));
    }

    public static List<LinkCut> Cuts(ParseResult args) => [.. Cuts(args, CutOption), .. Cuts(args, OneWayOption)];

    private static WhatIfQuestion Question(ParseResult args) => new()
    {
        NodesLost = args.GetValue(Nodes) ?? [],
        Cuts = Cuts(args),
        ServersLost = args.GetValue(Servers) ?? [],
        SwitchRebootSeconds = args.GetValue(Switch),
    };

    private static IEnumerable<string> Lines(WhatIfAnswer answer) =>
    [
        .. answer.Partitions.Select(p => $"Partition {string.Join(", ", p.Members)}: {(p.Quorate ? "with" : "WITHOUT")} quorum afterwards"),
        .. Table.Of(["GROUP", "NOW", "THEN", "DOWNTIME"],
            answer.Groups.Select(g =>
                new[] { g.Group, g.Before ?? "nowhere", g.After ?? "nowhere", g.GapMs is { } ms ? $"{ms:0} ms" : null })),
        .. answer.Services.Select(s =>
            $"Service {s.Service} keeps: {string.Join(", ", s.Left.DefaultIfEmpty(s.Fallback ?? "no server"))}"),
        .. answer.Notes.Select(note => "Note: " + note),
    ];

    private static IEnumerable<LinkCut> Cuts(ParseResult args, Option<string[]> option) =>
        (args.GetValue(option) ?? []).Select(cut => cut.Split(',') is [var from, var to]
            ? new LinkCut(from, to, BothWays: option == CutOption)
            : throw new CliException(ExitCode.Usage, $"{option.Name} takes two nodes, such as lb1,lb2, not \"{cut}\"."));
}
