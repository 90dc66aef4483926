using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Shared.Formats.Pacemaker.Pcs;

/// <summary>The operations that pcs commands name, and those that pcs adds from an agent's metadata.</summary>
internal sealed class PcsOperations(PcsCib cib)
{
    /// <summary>In seconds, as resource-agents 4.12 advises them.</summary>
    private static readonly Dictionary<string, (int Start, int Stop, int Monitor, int Interval)> Advised = new(StringComparer.Ordinal)
    {
        ["IPaddr2"] = (20, 20, 20, 10),
        ["Route"] = (20, 20, 20, 10),
        ["Dummy"] = (20, 20, 20, 10),
        ["Filesystem"] = (60, 60, 40, 20),
        ["LVM"] = (30, 30, 30, 10),
        ["LVM-activate"] = (90, 90, 90, 30),
        ["VirtualDomain"] = (90, 90, 30, 10),
        ["apache"] = (40, 60, 20, 10),
        ["nginx"] = (40, 60, 30, 10),
        ["mysql"] = (120, 120, 30, 20),
        ["pgsql"] = (120, 120, 30, 30),
        ["exportfs"] = (40, 120, 20, 10),
        ["nfsserver"] = (40, 20, 20, 10),
    };

    /// <summary>The added operations that count only if a command, which may come later, makes the resource promotable.</summary>
    private readonly List<(CibElement Resource, CibElement Operation, Sentence? Guess)> _ofRoles = [];

    /// <summary>pcs finds an agent without regard to case.</summary>
    public static string Spelled(string type) =>
        Advised.Keys.FirstOrDefault(known => known.Equals(type, StringComparison.OrdinalIgnoreCase)) ?? type;

    /// <summary>One <c>op</c> may be followed by several operations.</summary>
    public void Read(CibElement resource, string verb, List<string> words)
    {
        var parts = PcsCommand.Parts(words, w => !PcsCommand.IsPair(w));
        if (parts[0].Words.Count > 0 || parts.Skip(1).Any(p => p.Words.Count == 0))
            cib.Refuse();
        foreach (var (name, pairs) in parts.Skip(1))
            Change(resource, verb, name, pairs);
    }

    public void Change(CibElement resource, string verb, string name, List<string> pairs)
    {
        var (all, given) = (cib.Child(resource, "operations"), cib.Attributes(new CibElement("op", cib.At).Set("name", name), pairs));
        if (verb is "remove" or "delete")
        {
            all.Children.Where(op => given.AttributeNames.All(n => n is "role" ? Role(op) == Role(given) : op.Peek(n) == given.Peek(n)))
                .ToList().ForEach(op => op.Remove());
            return;
        }

        if (verb is "update")
            all.Children.FirstOrDefault(op => op.Name == name && Role(op) == Role(given))?.Remove();
        all.Add(given.Set("interval", given.Peek("interval") ?? (name is "monitor" ? "60s" : "0s")));
    }

    public void AddDefaults(CibElement resource, bool onlyMonitor)
    {
        var agent = CibAgent.Of(resource);
        (int Start, int Stop, int Monitor, int Interval)? known = agent.Class is "systemd" or "service" ? (100, 100, 100, 60)
            : agent.Class is "lsb" ? (15, 15, 15, 15) : Advised.TryGetValue(agent.Type, out var advised) ? advised : null;
        var (start, stop, monitor, interval) = known ?? (240, 240, 60, 20);
        var guess = known is not null ? null
            : (Sentence)($"pcs takes the operations that a command omits from the agent on the node. Here they get {start} s, "
            + $"and a monitor runs every {interval} s. For the real values, import the output of \"pcs config\".");
        string[] notify = Topology.AgentSupport.NeedsOnlyScore(agent.Type) ? [] : ["notify"];
        string[] actions = agent.Class is "stonith" ? [] : onlyMonitor ? ["monitor"]
            : agent.Type is "VirtualDomain" ? ["monitor", "start", "stop", "migrate_to"]
            : ["monitor", "start", "stop", "promote", "demote", .. notify];
        var all = cib.Child(resource, "operations");
        foreach (var name in actions.Except(all.Children.Select(op => op.Name), StringComparer.Ordinal).ToList())
        {
            var timeout = name switch { "monitor" => monitor, "stop" => stop, "migrate_to" => 120, _ => start };
            Change(resource, "add", name, [$"timeout={timeout}s", $"interval={(name is "monitor" ? interval : 0)}s"]);
            if (name is "monitor")
            {
                var ofPrimary = agent.Type switch { "mysql" => 10, "pgsql" => 29, _ => interval };
                Change(resource, "add", name, [$"timeout={timeout}s", $"interval={ofPrimary}s", "role=Promoted"]);
            }

            if (name is "monitor" or "promote" or "demote" or "notify")
                _ofRoles.Add((resource, all.Children[^1], guess));
            if (guess is not null && name is "monitor" or "start" or "stop")
                cib.At.Warn(guess);
        }
    }

    /// <summary>After the last command.</summary>
    public void Close()
    {
        foreach (var (resource, operation, guess) in _ofRoles.Where(added => added.Operation.Parent is not null))
        {
            if (!IsPromotable(resource))
                operation.Remove();
            else if (guess is not null)
                operation.Place.Warn(guess);
        }
    }

    private static bool IsPromotable(CibElement? resource) => resource is not null && (resource.Tag is "master"
        || resource.All(PcsCib.Meta).SelectMany(set => set.Children).Any(p => p.Name is "promotable") || IsPromotable(resource.Parent));

    private static string? Role(CibElement operation) =>
        operation.Peek("role") switch { "Master" => "Promoted", "Slave" => "Unpromoted", var role => role };
}
