using System.CommandLine;
using ClusterPortal.Client.Cli.Errors;
using ClusterPortal.Client.Cli.Files;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Cli.Commands;

/// <summary>edit, start and stop: small changes to the newest topology, without a file.</summary>
internal static class EditCommands
{
    public static IEnumerable<Command> All() =>
    [
        Edit(),
        Switch("start", "Start a group that was stopped.", disabled: "false"),
        Switch("stop", "Stop a group on all nodes, until it is started again.", disabled: "true"),
    ];

    private static Command Edit()
    {
        var set = Repeated("--set", "path=value", "Set a field, such as /nodes/lb1/priority=200. A value is JSON, or else text.");
        var add = Repeated("--add", "path=value", "Append to a list, or insert before the entry that the path names.");
        var remove = Repeated("--remove", "path", "Remove an entry, or return a field to its default.");
        return Build(new Command("edit", "Change parts of the topology in one revision.") { set, add, remove }, args =>
            new TopologyEdits(args.GetValue(set) ?? [], args.GetValue(add) ?? [], args.GetValue(remove) ?? []) switch
            {
                ([], [], []) => throw new CliException(ExitCode.Usage, "Name a change with --set, --add or --remove."),
                var edits => edits,
            });
    }

    private static Command Switch(string verb, string description, string disabled)
    {
        var group = new Argument<string>("group") { Description = "The group." };
        return Build(new Command(verb, description) { group },
            args => new([$"{JsonPointer.Append("/groups", args.GetRequiredValue(group))}/disabled={disabled}"], [], []));
    }

    private static Option<string[]> Repeated(string name, string value, string description) =>
        new(name) { HelpName = value, Description = description + " Can be repeated." };

    private static Command Build(Command command, Func<ParseResult, TopologyEdits> edits)
    {
        Option[] options =
        [
            Consent.DryRunOption, TopologyCommands.TrialOption, Session.ReasonOption, Consent.YesOption, Consent.AllowOption,
            Session.AllWarningsOption, Operations.NoWaitOption, Operations.TimeoutOption,
        ];
        Array.ForEach(options, command.Add);
        return Session.Run(command, session => TopologyCommands.EditAsync(session, edits(session.Args)));
    }
}
