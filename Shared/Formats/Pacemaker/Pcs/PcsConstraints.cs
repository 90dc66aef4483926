namespace ClusterPortal.Shared.Formats.Pacemaker.Pcs;

/// <summary><c>pcs constraint</c>. Constraints get the ids that pcs gives them, because later commands delete them by id.</summary>
internal sealed class PcsConstraints(PcsCib cib)
{
    /// <value>The constraint that was made last.</value>
    public CibElement? Last { get; private set; }

    public void Run(string[] words)
    {
        switch (words)
        {
            case ["remove" or "delete", ..] or ["location", "remove" or "delete", ..]:
                words.Skip(words[0] is "location" ? 2 : 1).Select(cib.Need).OfType<CibElement>().ToList().ForEach(cib.Delete);
                break;
            case ["colocation", "remove" or "delete", var a, var b]:
                cib.Root.All("rsc_colocation").Where(c => (c["rsc"], c["with-rsc"]) == (a, b) || (c["rsc"], c["with-rsc"]) == (b, a))
                    .ToList().ForEach(cib.Delete);
                break;
            case ["order" or "colocation", "set", ..]:
                Sets(words[0], words[1..]);
                break;
            case ["colocation", "add", .. var rest]:
                Colocation([.. rest.Where(w => !PcsCommand.IsPair(w))], rest.Where(PcsCommand.IsPair));
                break;
            case ["order", .. var rest]:
                Order(rest.Where(w => !PcsCommand.IsPair(w)), rest.Where(PcsCommand.IsPair));
                break;
            case ["location", "add", var id, var resource, var node, var score, .. var options]:
                Location(id, resource, ["node=" + node, PcsCommand.IsPair(score) ? score : "score=" + score, .. options]);
                break;
            case ["location", var resource, "prefers" or "avoids", _, ..]:
                Array.ForEach(words[3..], node => Prefer(resource, node.Split('=', 2), words[2] is "avoids"));
                break;
            case ["location", var resource, "rule", .. var rest]:
                var own = Array.FindAll(rest, w => w.Split('=')[0] is "constraint-id" or "resource-discovery");
                Rule(Location(null, resource, own.Select(w => w.Replace("constraint-id=", "id=", StringComparison.Ordinal))),
                    rest.Where(w => !own.Contains(w, StringComparer.Ordinal)));
                break;
            case ["rule", "add", var id, .. var rest] when cib.Find(id) is { Tag: "rsc_location", Children.Count: > 0 } location:
                Rule(location, rest);
                break;
            case ["ban", var resource, var node] when !PcsCommand.IsPair(node):
                Location($"cli-ban-{resource}-on-{node}", resource, ["node=" + node, "score=-INFINITY"]);
                break;
            case ["move-with-constraint", var resource, var node] when !PcsCommand.IsPair(node):
                Run(["clear", resource, node]);
                Location($"cli-prefer-{resource}", resource, ["node=" + node, "score=INFINITY"]);
                break;
            case ["move", ..]:
                cib.At.Warn($"Before pcs 0.11, a move left a location constraint behind. None is imported.");
                break;
            case ["clear", var resource, .. var nodes]:
                cib.Root.All("rsc_location").Where(l => l.Id.StartsWith("cli-", StringComparison.Ordinal) && l["rsc"] == resource
                    && nodes.All(node => l["node"] == node)).ToList().ForEach(cib.Delete);
                break;
            default:
                cib.Refuse();
                break;
        }
    }

    /// <summary>Without brackets and mixed operators, pcs's rules are crm's, apart from where a type stands.</summary>
    public void Rule(CibElement location, IEnumerable<string> given)
    {
        var words = given.SelectMany(w => w.Split(' ', StringSplitOptions.RemoveEmptyEntries)).ToList();
        var options = words.TakeWhile(PcsCommand.IsPair).ToList();
        var statement = new CrmStatement();
        foreach (var word in words.Skip(options.Count).Prepend("rule").SelectMany(w => w is "date-spec" ? ["date", "spec"] : new[] { w }))
        {
            if (word is "string" or "integer" or "number" or "version" && statement.Words[^1].Is("eq", "ne", "lt", "gt", "lte", "gte"))
                statement.Words[^1] = new CrmWord($"{word}:{statement.Words[^1].Text}", cib.At);
            else
                statement.Words.Add(new CrmWord(word.Trim('"'), cib.At));
        }

        CrmRules.Read(statement, location);
        if (!statement.AtEnd || words.Exists(w => w.AsSpan().ContainsAny('(', ')')))
            cib.Refuse();
        if (options.Exists(o => o.StartsWith("score-attribute=", StringComparison.Ordinal)))
            location.Children[^1].Rename("score", "score-attribute");
        cib.Attributes(location.Children[^1], options);
    }

    public CibElement Location(string? id, string resource, IEnumerable<string> options)
    {
        if (id is not null && cib.Find(id) is { Tag: "rsc_location" } old)
            cib.Delete(old);
        var target = resource.Split('%', 2);
        return Add("location", id ?? "location-" + target[^1],
            [(target is ["regexp", _] ? "rsc-pattern=" : "rsc=") + target[^1], .. options]);
    }

    public CibElement Add(string kind, string id, IEnumerable<string> options)
    {
        Last = cib.Attributes(cib.Add(cib.Root, "rsc_" + kind), options);
        if (Last.Peek("score") is { } score && CibValues.Score(score) is null)
            cib.Refuse();
        var free = id;
        for (var n = 1; cib.Find(free) is not null; n++)
            free = $"{id}-{n}";
        return cib.Declare(Last, Last.Peek("id") ?? free);
    }

    private void Prefer(string resource, string[] node, bool avoids)
    {
        var score = node is [_, var given] ? given : "INFINITY";
        score = !avoids ? score : score.StartsWith('-') ? score[1..] : "-" + score.TrimStart('+');
        cib.Root.All("rsc_location").Where(l => l["rsc"] == resource && l["node"] == node[0]).ToList().ForEach(cib.Delete);
        Location($"location-{resource}-{node[0]}-{score}", resource, ["node=" + node[0], "score=" + score]);
    }

    private void Colocation(List<string> words, IEnumerable<string> options)
    {
        var scored = words.Count > 2 && CibValues.Score(words[^1]) is not null;
        var score = scored ? words[^1] : "INFINITY";
        words = scored ? words[..^1] : words;
        if (words.Count == 2)
            words.Insert(1, "with");
        if (Sides(words, "with", "master slave promoted unpromoted started stopped") is not [var a, var b])
            return;
        static string? Role(List<string> side) =>
            side is [var role, _] ? char.ToUpperInvariant(role[0]) + role[1..].ToLowerInvariant() : null;
        Add("colocation", $"colocation-{a[^1]}-{b[^1]}-{score}", options.Prepend("score=" + score))
            .Set("rsc", a[^1]).Set("with-rsc", b[^1]).Set("rsc-role", Role(a)).Set("with-rsc-role", Role(b));
    }

    private void Order(IEnumerable<string> words, IEnumerable<string> options)
    {
        if (Sides(words, "then", "start stop promote demote") is not [var a, var b])
            return;
        var pairs = options.ToList();
        var kind = pairs.Find(o => o.Split('=')[0] is "kind" or "score")?.Split('=')[1] ?? "mandatory";
        Add("order", $"order-{a[^1]}-{b[^1]}-{kind}", ["first=" + a[^1], "then=" + b[^1],
            "first-action=" + (a.Count > 1 ? a[0] : "start"), "then-action=" + (b.Count > 1 ? b[0] : "start"), .. pairs]);
    }

    /// <summary>The two resources around a keyword, each after an optional role or action.</summary>
    private List<List<string>> Sides(IEnumerable<string> words, string keyword, string prefixes)
    {
        var sides = PcsCommand.Parts(words, w => w == keyword).ConvertAll(p => p.Words);
        if (sides.Count == 2
            && sides.TrueForAll(s => s.Count == 1
                || (s.Count == 2 && prefixes.Split(' ').Contains(s[0], StringComparer.OrdinalIgnoreCase))))
            return sides;
        cib.Refuse();
        return [];
    }

    private void Sets(string kind, string[] words)
    {
        var parts = PcsCommand.Parts(words, w => w is "set" or "setoptions");
        var options = parts.Where(p => p.Keyword is "setoptions").SelectMany(p => p.Words);
        var constraint = Add(kind, kind + "_set", kind is "order" ? options : options.Prepend("score=INFINITY"));
        foreach (var (_, members) in parts.Where(p => p.Keyword is "set"))
        {
            var set = cib.Attributes(cib.Add(constraint, "resource_set"), members.Where(PcsCommand.IsPair));
            members.FindAll(m => !PcsCommand.IsPair(m)).ForEach(member => cib.Add(set, "resource_ref").Set("id", member));
        }
    }
}
