using System.CommandLine;
using System.Text.Json;
using System.Text.Json.Nodes;
using ClusterPortal.Agent.Host.Cli.Standalone;
using ClusterPortal.Agent.Host.Daemon.Changes;
using ClusterPortal.Agent.Host.Peers.Relay;
using ClusterPortal.Agent.Operations.Planning;
using ClusterPortal.Agent.Operations.Readiness;
using ClusterPortal.Agent.Operations.WhatIf;
using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Client.Shell.Output;
using ClusterPortal.Client.Shell.Verbs;
using ClusterPortal.Client.Shell.Views;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Cli;

/// <summary>The commands that only ask the members.</summary>
internal static class QueryCommands
{
    public static void Get(string list, ParseResult args, Printer printer)
    {
        Action<ParseResult, Printer> print = list switch
        {
            GetVerb.Topology => PrintTopology,
            GetVerb.Failovers => PrintFailovers,
            GetVerb.Readiness => PrintReadiness,
            GetVerb.Revisions => HistoryCommands.PrintRevisions,
            GetVerb.Diff => HistoryCommands.PrintDiff,
            _ => (_, _) => GetVerb.Named(list).Print(new(Status(args), now: null), printer),
        };
        print(args, printer);
    }

    public static IEnumerable<ClusterVip> Vips(ParseResult args)
    {
        var status = Status(args);
        return ClusterJudge.Owners(ClusterView.Of(status)).Select(vip => new ClusterVip(status.Topology.Name, vip.Address, vip.Node));
    }

    private static ClusterStatus Status(ParseResult args) =>
        ActionWatch.Look(args.GetRequiredValue(Flags.StateDirectory), []).View.Status;

    /// <summary>A prediction takes the times of starts and stops from the events.</summary>
    private static ClusterStatus StatusWithEvents(ParseResult args) =>
        Members.ThroughAgent(args.GetRequiredValue(Flags.StateDirectory)).WithEvents(Status(args));

    private static void PrintTopology(ParseResult args, Printer printer)
    {
        var topology = JsonNode.Parse(CanonicalJson.Write(Status(args).Topology))!;
        printer.Print(topology, () => YamlText.Lines(topology));
    }

    private static void PrintFailovers(ParseResult args, Printer printer)
    {
        var status = Status(args);
        FailoverHistory.Read(args.GetRequiredValue(Flags.StateDirectory), status).Print(printer);
        if (ClusterView.Of(status).IsObserved)
            Terminal.Note("Only a portal records the failovers of the previous software.");
    }

    private static void PrintReadiness(ParseResult args, Printer printer)
    {
        var status = StatusWithEvents(args);
        var readiness = ReadinessCheck.Of(status, status.Topology);
        printer.Print(
            JsonSerializer.SerializeToNode(readiness, ContractJson.Default.FailoverReadiness)!, () => FailoverView.Lines(readiness));
    }

    public static void PrintConnections(ParseResult args, Printer printer)
    {
        var status = Status(args);
        var channel = new MemberChannel(Members.ThroughAgent(args.GetRequiredValue(Flags.StateDirectory)), status);
        var answer = new ConnectionQuery(status, channel)
            .ReadAsync(ConnectionsVerb.ServiceOf(args), ConnectionsVerb.FilterOf(args), CancellationToken.None).GetAwaiter().GetResult();
        if (answer.Error is { } error)
            throw new CliException(ExitCodeOf(error), error.Problems is [var mistake, ..] ? mistake.Message : error.Message);
        ConnectionsVerb.Print(answer.Value!, JsonSerializer.SerializeToNode(answer.Value, ContractJson.Default.ConnectionList)!, printer);
    }

    private static ExitCode ExitCodeOf(PortalError error) => error.Code switch
    {
        Codes.Invalid => ExitCode.Invalid,
        Codes.NotFound => ExitCode.NotFound,
        Codes.Conflict => ExitCode.Conflict,
        _ => ExitCode.Unreachable,
    };

    public static void Preview(ParseResult args, Printer printer)
    {
        var (question, status) = (PreviewVerb.Question(args), StatusWithEvents(args));
        if (FaultNames.UnknownNode(status.Topology, question) is { } unknown)
            throw new CliException(ExitCode.Invalid, unknown.Message);
        var answer = new Prediction(status, status.Topology).Answer(question, null);
        printer.Print(JsonSerializer.SerializeToNode(answer, ContractJson.Default.WhatIfAnswer)!, () => PreviewVerb.Lines(answer));
    }
}
