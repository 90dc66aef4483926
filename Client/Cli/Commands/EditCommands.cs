using System.CommandLine;
using ClusterPortal.Client.Shell.Files;
using ClusterPortal.Client.Shell.Verbs;

namespace ClusterPortal.Client.Cli.Commands;

/// <summary>edit, start and stop: small changes to the newest topology, without a file.</summary>
internal static class EditCommands
{
    public static IEnumerable<Command> All() => EditVerb.All().Select(verb => Build(verb.Command, verb.Edits));

    private static Command Build(Command command, Func<ParseResult, TopologyEdits> edits)
    {
        Option[] options =
        [
            Flags.DryRun, TopologyCommands.TrialOption, Session.ReasonOption, Flags.Yes, Flags.Allow,
            Flags.AllWarnings, Flags.NoWait, Flags.Timeout,
        ];
        Array.ForEach(options, command.Add);
        return Session.Run(command, session => TopologyCommands.EditAsync(session, edits(session.Args)));
    }
}
