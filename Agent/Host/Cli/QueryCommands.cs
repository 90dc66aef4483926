using System.CommandLine;
using System.Text.Json;
using System.Text.Json.Nodes;
using ClusterPortal.Agent.Host.Cli.Standalone;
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

/// <summary>The commands of <c>clusterportal</c> that only read a file or ask the members.</summary>
internal static class QueryCommands
{
    public static IEnumerable<Command> All() =>
    [
        .. FileVerbs.All().Select(verb => Run(verb.Command, verb.Run)),
        GetVerb.Build("List nodes, groups, services and more.",
        [
            .. GetVerb.OfStatus.Select(verb =>
                Run(new(verb.Name, verb.Description), (args, printer) => verb.Print(new(Status(args), now: null), printer))),
            Run(GetVerb.Topology(), PrintTopology),
            Run(GetVerb.Failovers(), PrintFailovers),
            Run(GetVerb.Readiness(), PrintReadiness),
        ]),
        Run(PreviewVerb.Build(), Preview),
        Run(ConnectionsVerb.Build(), PrintConnections),
    ];

    private static Command Run(Command command, Action<ParseResult, Printer> action)
    {
        command.Add(Flags.Output);
        command.Add(ChangeSession.StateFolder);
        command.SetAction(args => action(args, new(args.GetRequiredValue(Flags.Output))));
        return command;
    }

    private static ClusterStatus Status(ParseResult args) =>
        ActionWatch.Look(args.GetRequiredValue(ChangeSession.StateFolder), []).View.Status;

    /// <summary>A prediction takes the times of starts and stops from the events.</summary>
    private static ClusterStatus StatusWithEvents(ParseResult args) =>
        Members.ThroughAgent(args.GetRequiredValue(ChangeSession.StateFolder)).WithEvents(Status(args));

    private static void PrintTopology(ParseResult args, Printer printer)
    {
        var topology = JsonNode.Parse(CanonicalJson.Write(Status(args).Topology))!;
        printer.Print(topology, () => YamlText.Lines(topology));
    }

    private static void PrintFailovers(ParseResult args, Printer printer)
    {
        var status = Status(args);
        FailoverHistory.Read(args.GetRequiredValue(ChangeSession.StateFolder), status).Print(printer);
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

    private static void PrintConnections(ParseResult args, Printer printer)
    {
        var status = Status(args);
        var channel = new MemberChannel(Members.ThroughAgent(args.GetRequiredValue(ChangeSession.StateFolder)), status);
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

    private static void Preview(ParseResult args, Printer printer)
    {
        var (question, status) = (PreviewVerb.Question(args), StatusWithEvents(args));
        if (FaultNames.UnknownNode(status.Topology, question) is { } unknown)
            throw new CliException(ExitCode.Invalid, unknown.Message);
        var answer = new Prediction(status, status.Topology).Answer(question, null);
        printer.Print(JsonSerializer.SerializeToNode(answer, ContractJson.Default.WhatIfAnswer)!, () => PreviewVerb.Lines(answer));
    }
}
