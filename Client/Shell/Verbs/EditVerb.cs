using System.CommandLine;
using ClusterPortal.Client.Shell.Edits;
using ClusterPortal.Client.Shell.Files;
using ClusterPortal.Client.Shell.Output;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Shell.Verbs;

/// <summary>A command that changes parts of the newest topology, without a file.</summary>
internal sealed record EditVerb(Command Command, Func<ParseResult, IEditTarget, Task> RunAsync)
{
    private static readonly Option<string[]> SetField =
        Repeated("--set", "path=value", "Set a field, such as /nodes/lb1/priority=200. Write the value as in a file, or as JSON.");

    private static readonly Option<string[]> AddEntry =
        Repeated("--add", "path=value", "Append to a list, or insert before the entry that the path names.");

    private static readonly Option<string[]> RemovePath =
        Repeated("--remove", "path", "Remove an entry, or return a field to its default.");

    /// <param name="connect">Gives a verb's command its action and the options of a change.</param>
    public static IEnumerable<Command> All(Func<EditVerb, Command> connect)
    {
        return
        [
            Parts("add", "Add a VIP, check, service, server, node, webhook or hook. \"edit\" changes settings such as failback.",
                VipVerbs.Add(), new CheckVerbs().Add(), new ServiceVerbs().Add(), ServerVerbs.Add(), NodeVerbs.Add(), WebhookVerbs.Add(),
                HookVerbs.Add()),
            Parts("remove", "Remove a VIP, check, service, server, node, webhook or hook.",
                VipVerbs.Remove(), new CheckVerbs().Remove(), ServiceVerbs.Remove(), ServerVerbs.Remove(), NodeVerbs.Remove(),
                WebhookVerbs.Remove(), HookVerbs.Remove()),
            connect(Edit()),
            connect(Switch("start", "Start a group that was stopped, and wait until it runs.", stops: false)),
            connect(Switch("stop", "Stop a group on all nodes, and wait until it has stopped. It stays so until start.", stops: true)),
        ];

        Command Parts(string verb, string description, params PartVerb[] parts)
        {
            var command = new Command(verb, description);
            foreach (var part in parts)
                command.Add(connect(new(part.Command, (args, target) => ApplyAsync(part, args, target))));
            return command;
        }
    }

    public static bool OpensEditor(ParseResult args) =>
        args.CommandResult.Command.Options.Contains(SetField) && EditsOf(args) is ([], [], []);

    private static async Task ApplyAsync(PartVerb part, ParseResult args, IEditTarget target)
    {
        List<string> nextSteps = [];
        await target.EditAsync(draft =>
        {
            part.Apply(args, draft);
            nextSteps = draft.NextSteps;
        });
        if (!args.GetValue(Flags.DryRun))
            nextSteps.ForEach(step => Terminal.Note("Next: " + step));
    }

    private static EditVerb Edit()
    {
        const string description = "Change any setting in one revision. Without --set, --add or --remove, it opens the topology in "
            + "$VISUAL or $EDITOR, shows the plan and asks.";
        return new(new Command("edit", description) { SetField, AddEntry, RemovePath }, async (args, target) =>
        {
            if (!OpensEditor(args))
            {
                await target.EditAsync(draft => EditsOf(args).ApplyTo(draft.Document));
                return;
            }

            // A script's variables may name an editor by chance, which would wait for ever.
            var isDryRun = args.GetValue(Flags.DryRun);
            var isUnattended = EditorSession.ChosenEditor is not null && args.GetValue(Flags.Yes);
            if (!Terminal.IsInteractive && !isUnattended)
                throw Draft.Mistake("Name a change with --set, --add or --remove. An editor needs a terminal, or --yes.");
            await EditorSession.RunAsync(await target.DraftAsync(), target.EditAsync, isDryRun);
        });
    }

    private static TopologyEdits EditsOf(ParseResult args) =>
        new(args.GetValue(SetField) ?? [], args.GetValue(AddEntry) ?? [], args.GetValue(RemovePath) ?? []);

    private static EditVerb Switch(string verb, string description, bool stops)
    {
        var group = new Argument<string>("group") { Description = "The group." };
        return new(new Command(verb, description) { group }, (args, target) =>
        {
            var name = args.GetRequiredValue(group);
            var edits = new TopologyEdits([$"{JsonPointer.Append("/groups", name)}/disabled={(stops ? "true" : "false")}"], [], []);
            return target.EditAsync(draft =>
            {
                edits.ApplyTo(draft.Document);
                draft.NamedStop = stops ? new(ImpactKind.Group, name) : null;
                draft.Goal = new(name, Runs: !stops);
            });
        });
    }

    private static Option<string[]> Repeated(string name, string value, string description) =>
        new(name) { HelpName = value, Description = description + " Can be repeated." };
}
