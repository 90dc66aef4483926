namespace ClusterPortal.Shared.Formats.Pacemaker.Pcs;

/// <summary>The constraints in the text of <c>pcs config</c>, in the old layout and in the one that quotes names.</summary>
internal sealed class PcsListedConstraints(PcsCib cib)
{
    private readonly PcsConstraints _commands = new(cib);
    private string _resource = "";
    private string[] _ruleOptions = [];
    private CibElement? _current;
    private CibElement? _rule;

    public void Read(string kind, string[] line)
    {
        var words = line.Where(w => w is not "resource").Select(w => w.TrimEnd(',').Trim('\''))
            .Select(w => w is "(non-symmetrical)" ? "symmetrical=false" : w).ToArray();
        switch (kind, words)
        {
            case (not ("location" or "order" or "colocation"), _):
                cib.Refuse();
                break;
            case (_, ["Resource", "Sets:"] or ["Rules:"] or ["Enabled" or "Disabled", "on:"]):
                break;
            case (_, _) when _current is not null && Array.TrueForAll(words, PcsCommand.IsPair):
                cib.Attributes(_current, words);
                break;
            case ("location", _):
                Location(words is ["pattern", var pattern, .. var rest] ? ["regexp%" + pattern, .. rest] : words,
                    line is ["resource", ..]);
                break;
            case (_, ["Set", "Constraint:", ..]):
                _current = _commands.Add(kind, kind + "_set", []);
                break;
            case (_, ["Resource", "Set:", ..]) when _commands.Last is { } constraint:
                _current = cib.Add(constraint, "resource_set");
                break;
            case (_, ["Resources:", .. var ids]) when _current is { Tag: "resource_set" } set:
                Array.ForEach(ids, id => cib.Add(set, "resource_ref").Set("id", id));
                if (ids.Length > 1 && ids.SequenceEqual(ids.Order(StringComparer.Ordinal), StringComparer.Ordinal))
                    cib.At.Warn($"pcs may have sorted this set by name. Check its order against the output of \"pcs cluster cib\".");
                break;
            default:
                _commands.Run(kind is "order" || words is ["set", ..] ? [kind, .. words] : [kind, "add", .. words]);
                _current = _commands.Last;
                break;
        }
    }

    private void Location(string[] words, bool namesResource)
    {
        // The words have no ids, but only its id tells what a move has left behind.
        var id = Array.Find(cib.At.Line.Clean.Split(' ', ':', ')'), Locations.IsLeftover);
        switch (words)
        {
            case ["Resource:", _] or ["Resource", "pattern:", _]:
                _resource = (words.Length > 2 ? "regexp%" : "") + words[^1];
                break;
            case ["Node:", _, ..] or ["Enabled" or "Disabled", "on:", _, ..]:
                var at = words[0] is "Node:" ? 1 : 2;
                _current = _commands.Location(id, _resource, ["node=" + words[at], .. words[(at + 1)..]]);
                break;
            case [var resource, "prefers" or "avoids", "node", var node, "with", "score", var score]:
                _current = _commands.Location(id, resource, ["node=" + node, (words[1] is "avoids" ? "score=-" : "score=") + score]);
                break;
            case [("Started" or "Promoted" or "Unpromoted" or "Master" or "Slave") and var role, _, ..] when words.Length < 10:
                Location(words[1..], namesResource: true);
                _current?.Set("role", role);
                break;
            case [var resource] when namesResource:
                _current = _commands.Location(id, resource, []);
                break;
            case ["Constraint:", _, .. var options]:
                _current = _commands.Location(id, _resource, options);
                break;
            // A nested rule has no score, or 0.
            case ["Rule:", .. var options]
                when Array.Exists(options, o => o is not "score=0" && o.StartsWith("score", StringComparison.Ordinal)):
                (_ruleOptions, _rule) = (options, null);
                break;
            case ["Expression:", .. var expression] when _current is { } location:
                var parsed = new CibElement("rsc_location", cib.At);
                _commands.Rule(parsed, [.. _ruleOptions, .. expression]);
                _rule ??= location.Add(parsed.Children[0]);
                parsed.Children.SelectMany(rule => rule.Children).ToList().ForEach(child => _rule.Add(child));
                break;
            default:
                cib.Refuse();
                break;
        }
    }
}
