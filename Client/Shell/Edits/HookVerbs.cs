using System.CommandLine;
using System.Text.Json.Nodes;
using ClusterPortal.Shared.Editing;

namespace ClusterPortal.Client.Shell.Edits;

/// <summary><c>add hook</c> and <c>remove hook</c>: the entries of a group's notify.</summary>
internal static class HookVerbs
{
    public static PartVerb Add()
    {
        var line = PartVerb.Subject("command", "A program with its arguments, in quotes. No shell is involved.");
        var on = OnOption("The group has started or stopped on the node, the node is ruled out, or its agent ends. Default: start.");
        var group = PartVerb.GroupOption();
        var command = new Command("hook", "Run a script on a node when it gets or loses a group.") { line, on, group };
        return new(command, (args, draft) =>
        {
            var hook = new JsonObject { ["on"] = args.GetValue(on) ?? "start", ["command"] = Words(args.GetRequiredValue(line)) };
            var owner = draft.MovableGroup(args.GetValue(group));
            if (!owner.All("notify").Any(other => hook.All(field => JsonNode.DeepEquals(field.Value, other[field.Key]))))
                owner.AddCopy("notify", hook);
        });
    }

    public static PartVerb Remove()
    {
        var line = new Argument<string?>("command") { Description = "Or only its program. Default: any.", Arity = ArgumentArity.ZeroOrOne };
        var on = OnOption("The event, if the command alone does not tell which hook is meant.");
        var group = PartVerb.GroupOption();
        var command = new Command("hook", "Remove a group's hook.") { line, on, group };
        return new(command, (args, draft) =>
        {
            var hooks = draft.MovableGroup(args.GetValue(group)).All("notify").ToList();
            var meant = hooks.FindAll(hook => Runs(hook, args.GetValue(line)) && (args.GetValue(on) ?? hook.Text("on")) == hook.Text("on"));
            var listed = Draft.Listed(hooks.Select(hook => $"'{string.Join(' ', hook["command"]!.AsArray())}' --on {hook["on"]}"));
            if (meant is not [var only])
                throw Draft.Refusal($"Name exactly one hook. The group has: {listed}.");
            only.Detach();
        });
    }

    private static Option<string?> OnOption(string description) =>
        new Option<string?>("--on") { Description = description }.AcceptOnlyFromAmong("start", "stop", "fault", "shutdown");

    private static JsonArray Words(string line) => new([.. CheckText.Command(line).Select(word => (JsonNode)word)]);

    private static bool Runs(JsonObject hook, string? line) =>
        line is null || hook["command"]![0]!.ToString() == line || JsonNode.DeepEquals(hook["command"], Words(line));
}
