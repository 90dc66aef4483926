using System.CommandLine;
using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Client.Shell.Files;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Shell.Verbs;

/// <summary>A command that changes parts of the newest topology, without a file.</summary>
internal sealed record EditVerb(Command Command, Func<ParseResult, TopologyEdits> Edits)
{
    public static IEnumerable<EditVerb> All() =>
    [
        Edit(),
        Switch("start", "Start a group that was stopped.", disabled: "false"),
        Switch("stop", "Stop a group on all nodes, until it is started again.", disabled: "true"),
    ];

    private static EditVerb Edit()
    {
        var set = Repeated("--set", "path=value", "Set a field, such as /nodes/lb1/priority=200. A value is JSON, or else text.");
        var add = Repeated("--add", "path=value", "Append to a list, or insert before the entry that the path names.");
        var remove = Repeated("--remove", "path", "Remove an entry, or return a field to its default.");
        return new(new Command("edit", "Change parts of the topology in one revision.") { set, add, remove }, args =>
            new TopologyEdits(args.GetValue(set) ?? [], args.GetValue(add) ?? [], args.GetValue(remove) ?? []) switch
            {
                ([], [], []) => throw new CliException(ExitCode.Usage, "Name a change with --set, --add or --remove."),
                var edits => edits,
            });
    }

    private static EditVerb Switch(string verb, string description, string disabled)
    {
        var group = new Argument<string>("group") { Description = "The group." };
        return new(new Command(verb, description) { group },
            args => new([$"{JsonPointer.Append("/groups", args.GetRequiredValue(group))}/disabled={disabled}"], [], []));
    }

    private static Option<string[]> Repeated(string name, string value, string description) =>
        new(name) { HelpName = value, Description = description + " Can be repeated." };
}
