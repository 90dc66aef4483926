using ClusterPortal.Shared.Formats.Common;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Formats.Keepalived;

/// <summary>The track_* and notify* lines of one vrrp_instance or vrrp_sync_group in one node's file.</summary>
/// <param name="type">What the generic notify script is told: INSTANCE or GROUP.</param>
internal sealed class KeepalivedTracking(string type, string name)
{
    public static readonly string[] Keywords =
    [
        "track_script", "track_process", "track_file", "track_interface", "notify", "notify_master",
            "notify_backup", "notify_fault", "notify_stop",
    ];

    /// <summary>keepalived never kills a notify script.</summary>
    private const int HookTimeoutMs = 86_400_000;

    private const int CommitWaitMs = 2_000;

    private static readonly (NotifyEvent On, string State)[] States =
        [(NotifyEvent.Start, "MASTER"), (NotifyEvent.Stop, "BACKUP"), (NotifyEvent.Fault, "FAULT"), (NotifyEvent.Shutdown, "STOP")];

    private readonly List<(string Keyword, Statement Entry)> _tracked = [];
    private readonly List<NotifyHook> _specific = [];
    private readonly List<NotifyHook> _generic = [];
    private readonly HashSet<string> _notified = new(StringComparer.Ordinal);

    /// <value>What changes the priority. Known once <see cref="Conditions"/> has been read.</value>
    public HashSet<(string Name, int Weight, bool Reverse)> Weights { get; } = [];

    /// <summary>False: the line is about something else.</summary>
    public bool Take(Statement statement)
    {
        if (!Keywords.Contains(statement.Name, StringComparer.Ordinal))
            return false;
        if (statement.Name.StartsWith("track_", StringComparison.Ordinal))
        {
            statement.Line.Applied($"Conditions of the group.");
            _tracked.AddRange(statement.Entries().Select(entry => (statement.Name, entry)));
        }
        else if (!_notified.Add(statement.Name))
        {
            statement.Lose($"{statement.Name} is declared twice. The first one applies.");
        }
        else if (KeepalivedCommands.Read(statement, statement.Value) is { } command)
        {
            Notify(statement, command);
        }

        return true;
    }

    /// <summary>The generic script runs after the specific one.</summary>
    public IEnumerable<NotifyHook> Hooks(KeepalivedFile file) =>
        _specific.Concat(_generic).Select(hook => hook with { User = User(hook.User, file) });

    /// <param name="owner">It has priority 255, which no weight changes.</param>
    /// <param name="synced">The instance is in a sync group that does not allow weights.</param>
    /// <param name="position">How many instances stand before this one; null for a sync group.</param>
    public IEnumerable<NodeCondition> Conditions(KeepalivedFile file, bool owner, bool synced, int? position)
    {
        foreach (var (keyword, entry) in _tracked)
        {
            if (Defined(file, keyword, entry, position) is not { } defined)
                continue;
            entry.Line.Applied($"Tracked.");
            if (entry.Words.Count > 1 && entry.Value != "weight")
                entry.Line.Warning(entry.Column, WarningKind.AsBefore,
                    $"Like keepalived, the import reads only the first entry of this line.");
            var condition = KeepalivedTrackers.Weighted(defined, entry);
            if (owner && position is null && condition.Weight != 0)
            {
                condition = condition with { Weight = 0 };
                entry.Line.Warning(entry.Column, $"A member of this sync group has priority 255, so keepalived clears this weight. "
                    + $"A failure takes the group off this node.");
            }

            if ((owner || synced) && position is not null && condition is FileCondition { Weight: 1 })
                condition = condition with { Weight = 0 }; // keepalived drops only the default weight, not the file
            // keepalived logs that it ignores the weight of an interface in a sync group, but applies it.
            if (condition.Weight != 0 && (owner || (synced && condition is not InterfaceCondition)))
            {
                entry.Lose(WarningKind.AsBefore,
                    $"keepalived ignores weighted tracking in an instance that has priority 255 or is in a sync group. "
                    + $"So does the import.");
                continue;
            }

            if (condition.Weight != 0)
                Weights.Add((condition.Name, condition.Weight, condition.Reverse));
            yield return condition is ScriptCondition script ? script with { User = User(script.User, file) } : condition;
        }
    }

    private static NodeCondition? Defined(KeepalivedFile file, string keyword, Statement entry, int? position)
    {
        if (keyword == "track_interface" && KeepalivedValues.IsInterface(entry.Name))
            return KeepalivedTrackers.Link(entry.Name);
        if (!file.Trackers.TryGetValue((keyword, entry.Name), out var tracker))
            entry.Lose(WarningKind.AsBefore, $"{entry.Name} is not defined in this file. Like keepalived, the import skips it.");
        else if (tracker.Position > position)
            entry.Lose(WarningKind.AsBefore,
                $"{entry.Name} is defined after this instance, so keepalived does not track it. Neither does the import.");
        else
            return tracker.Condition;
        return null;
    }

    /// <summary>An empty name stands for root, named explicitly.</summary>
    private static string? User(string? own, KeepalivedFile file) => own is "" ? null : own ?? file.Globals.ScriptUser;

    /// <summary>conntrackd, or the script that comes with it. Any other script may need the VIP, so it must not run before that.</summary>
    private static bool CommitsConnections(IReadOnlyList<string> command) => command.Any(word =>
        word.Contains("conntrackd", StringComparison.Ordinal) || word.EndsWith("primary-backup.sh", StringComparison.Ordinal));

    private void Notify(Statement statement, IReadOnlyList<string> command)
    {
        var user = KeepalivedCommands.User(statement, skip: 2);
        if (user is { Length: > 0 } && statement.Line.Clean.AsSpan(0, statement.Column - 1) is not [.., '"' or '\''])
        {
            statement.Line.Warning(statement.Words[2].Column,
                $"As in keepalived, {user} is the account that runs the script. To pass arguments, quote the whole command.");
        }

        var hook = new NotifyHook { On = NotifyEvent.Start, Command = command, TimeoutMs = HookTimeoutMs, User = user };
        var isAwaited = statement.Name is "notify" or "notify_master" && CommitsConnections(command);
        if (isAwaited)
            statement.Line.Translated($"A hook for conntrackd. It runs before the VIPs start, and they wait up to 2 s for it.");
        else
            statement.Line.Translated($"A notify hook of the group. Failover does not wait for it.");
        foreach (var (on, state) in States)
        {
            hook = hook with { On = on, WaitMs = isAwaited && on == NotifyEvent.Start ? CommitWaitMs : null };
            if (statement.Name.Equals("notify_" + state, StringComparison.OrdinalIgnoreCase))
                _specific.Add(hook);
            else if (statement.Name == "notify")
                _generic.Add(hook with { Command = [.. command, type, name, state, type == "INSTANCE" ? NotifyHook.Score : "0"] });
        }
    }
}
