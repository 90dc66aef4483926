using ClusterPortal.Shared.Formats.Common;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Formats.Keepalived;

/// <summary>Conditions and notify hooks of one group, as one node's keepalived.conf has them.</summary>
/// <param name="device">The instance's own interface, which keepalived tracks anyway and refuses to track again.</param>
internal sealed class KeepalivedTrackingExport(FileWriter file, Group group, Node node, string device)
{
    private readonly List<NodeCondition> _conditions =
        [.. GroupConditions.Of(group).Where(condition => ConditionCheck.Of(condition) is null && Holds(condition.Nodes, node))];

    /// <summary>The top-level blocks, which keepalived wants before the instance.</summary>
    public void Definitions()
    {
        foreach (var condition in _conditions.Where(condition => condition is not InterfaceCondition))
        {
            var (keyword, lines) = condition switch
            {
                ScriptCondition script => ("vrrp_script", Script(script, script.Command, script.User)),
                SystemdCondition unit => ("vrrp_script", Script(unit, ["/bin/systemctl", "is-active", "--quiet", unit.Unit], user: null)),
                ProcessCondition process => ("vrrp_track_process", Process(process)),
                _ => ("track_file", [$"file {file.Word(((FileCondition)condition).Path)}"]),
            };
            file.Line($"\n{keyword} {Name(condition)} {{");
            foreach (var line in lines.OfType<string>())
                file.Line("    " + line);
            file.Line("}");
        }

        file.UnsaidWhen(_conditions.Exists(c => c is InterfaceCondition or FileCondition && (c.Rise > 1 || c.Fall > 1)),
            $"Rise and fall of the interfaces and files that {group.Name} tracks: keepalived follows them at once.");
        file.UnsaidWhen(GroupConditions.Of(group).Any(condition => ConditionCheck.Of(condition) is not null),
            $"The tcp, http and check conditions of {group.Name} are left out. Write a vrrp_script for each.");
        file.UnsaidWhen(_conditions.Exists(c => Math.Abs(c.Weight) > 253), $"Weights beyond 253 in {group.Name} are cut to 253.");
    }

    public void InInstance(Action<string, IEnumerable<string>> block, int priority)
    {
        block("track_script", Entries(condition => condition is ScriptCondition or SystemdCondition));
        block("track_process", Entries(condition => condition is ProcessCondition));
        block("track_file", Entries(condition => condition is FileCondition));
        block("track_interface", Entries(condition => condition is InterfaceCondition link && link.Interface != device));
        var hooks = (group.Notify ?? []).Where(hook => Holds(hook.Nodes, node)).ToList();
        file.UnsaidWhen(hooks.Exists(hook => hook.WaitMs is not null), $"keepalived does not wait for the hooks of {group.Name}.");
        if (hooks.Find(IsGeneric) is { } generic)
            file.Line($"    notify {Command([.. generic.Command.SkipLast(4)])}{Account(generic.User)}");
        foreach (var same in hooks.Where(hook => !IsGeneric(hook)).GroupBy(hook => hook.On))
        {
            var keyword =
                same.Key switch { NotifyEvent.Start => "master", NotifyEvent.Stop => "backup", NotifyEvent.Fault => "fault", _ => "stop" };
            var command = same.First()
                .Command.Select(word => word == NotifyHook.Score ? FormattableString.Invariant($"{priority}") : word);
            file.Line($"    notify_{keyword} {Command([.. command])}{Account(same.First().User)}");
            file.UnsaidWhen(same.Skip(1).Any(),
                $"keepalived runs one notify_{keyword} script; the other hooks of {group.Name} are left out.");
        }
    }

    private static bool Holds(IReadOnlyList<string> nodes, Node node) =>
        nodes.Count == 0 || nodes.Contains(node.Name, StringComparer.Ordinal);

    /// <summary>What the import makes of the keyword notify.</summary>
    private static bool IsGeneric(NotifyHook hook) => hook.Command is [_, .., "INSTANCE", _, _, NotifyHook.Score];

    private string?[] Script(NodeCondition condition, IReadOnlyList<string> command, string? user) =>
    [
        $"script {Command(command)}",
        FormattableString.Invariant($"interval {(condition.IntervalMs + 999) / 1_000}"),
        condition.TimeoutMs is { } timeout ? FormattableString.Invariant($"timeout {(timeout + 999) / 1_000}") : null,
        condition.Rise > 1 ? FormattableString.Invariant($"rise {condition.Rise}") : null,
        condition.Fall > 1 ? FormattableString.Invariant($"fall {condition.Fall}") : null,
        user is null ? null : "user" + Account(user),
        condition.InitFail ? "init_fail" : null,
    ];

    private string?[] Process(ProcessCondition process) =>
    [
        $"process {string.Join(' ', process.Arguments.Prepend(process.Process).Select(file.Word))}",
        process.FullCommand ? "full_command" : null,
        process.Match switch
        {
            ArgumentMatch.Initial => "param_match initial",
            ArgumentMatch.Partial => "param_match partial",
            null => null,
            _ => "param_match",
        },
        process.Minimum > 1 ? FormattableString.Invariant($"quorum {process.Minimum}") : null,
        process.Maximum is { } maximum ? FormattableString.Invariant($"quorum_max {maximum}") : null,
        process.Rise > 1 ? $"fork_delay {KeepalivedServersExport.Seconds((process.Rise - 1) * process.IntervalMs)}" : null,
        process.Fall > 1 ? $"terminate_delay {KeepalivedServersExport.Seconds((process.Fall - 1) * process.IntervalMs)}" : null,
    ];

    private string Account(string? user) => user is null ? "" : " " + string.Join(' ', user.Split(':').Select(file.Word));

    private static string Command(IReadOnlyList<string> command) => KeepalivedQuoting.Command(command);

    private string Name(NodeCondition condition) =>
        condition is InterfaceCondition link ? file.Word(link.Interface) : $"{group.Name}-{condition.Name}";

    private IEnumerable<string> Entries(Func<NodeCondition, bool> kind) => _conditions.Where(kind).Select(condition =>
        Name(condition) + (condition is { Weight: 0, Reverse: false } and not FileCondition
            ? ""
            : FormattableString.Invariant($" weight {Math.Clamp(condition.Weight, -253, 253)}{(condition.Reverse ? " reverse" : "")}")));
}
