namespace ClusterPortal.Shared.Formats.Pacemaker;

/// <summary>Constraints and resource sets in crm's syntax.</summary>
internal static class CrmConstraints
{
    public static CibElement Location(CrmStatement statement, CrmWord verb)
    {
        var location = new CibElement("rsc_location", verb.Place).Set("id", statement.Name().Text);
        if (statement.Skip("{"))
        {
            var words = new List<CrmWord>();
            while (!statement.AtEnd && !statement.Skip("}"))
                words.Add(statement.Next());
            Sets(statement, location, words, "role");
        }
        else if (statement.Current.Text is ['/', _, .., '/'])
            location.Set("rsc-pattern", statement.Next().Text[1..^1]);
        else
            location.Set("rsc", statement.Name().Text);
        Attributes(statement, location);
        if (statement.Label() is { } score)
        {
            location.Set("score", score).Set("node", statement.Name().Text);
            Attributes(statement, location);
        }
        else if (statement.Current.Is("rule"))
            CrmRules.Read(statement, location);
        else
            statement.Fail($"A location needs a score and a node, such as \"100: node1\", or a rule.");
        return location;
    }

    /// <summary>A colocation, an order or a ticket.</summary>
    public static CibElement Relation(CrmStatement statement, CrmWord verb)
    {
        var order = verb.Is("order");
        var element = new CibElement(order ? "rsc_order" : verb.Is("rsc_ticket") ? "rsc_ticket" : "rsc_colocation", verb.Place)
            .Set("id", statement.Name().Text);
        var label = statement.Label();
        if (label is null && !order)
            statement.Fail($"A score is missing here, such as \"inf:\".");
        element.Set(verb.Is("rsc_ticket") ? "ticket" : order && CibValues.Score(label) is null ? "kind" : "score", label);
        var words = statement.Rest();
        while (words is [.., { Key: not ("" or "sequential" or "require-all") } last])
        {
            element.Set(last.Key, last.Value, last.Place);
            words.RemoveAt(words.Count - 1);
        }

        if (words.Count != 2 || verb.Is("rsc_ticket") || words.Exists(w => w.Text.AsSpan().ContainsAny("()[]=")))
        {
            Sets(statement, element, words, order ? "action" : "role");
            return element;
        }

        // Two resources are not a set of two: in a colocation the direction differs.
        foreach (var (word, name) in words.Zip<CrmWord, string>(order ? ["first", "then"] : ["rsc", "with-rsc"]))
        {
            var parts = word.Text.Split(':', 2);
            element.Set(name, parts[0], word.Place).Set(name + (order ? "-action" : "-role"), parts.ElementAtOrDefault(1), word.Place);
        }

        return element;
    }

    private static void Attributes(CrmStatement statement, CibElement element)
    {
        while (statement.Current.Key.Length > 0 && statement.Next() is var word)
            element.Set(word.Key.TrimStart('$'), word.Value, word.Place);
    }

    /// <summary>Brackets make a set, and so does each change of role or action.</summary>
    private static void Sets(CrmStatement statement, CibElement owner, List<CrmWord> words, string qualifier)
    {
        CibElement? set = null;
        var (bracket, options) = ("", new Dictionary<string, string>(StringComparer.Ordinal));
        foreach (var word in words.SelectMany(SplitBrackets).Where(w => !w.Is("_rsc_set_")))
        {
            if (word.Is("(", "[", ")", "]"))
            {
                if (bracket != word.Text switch { ")" => "(", "]" => "[", _ => "" })
                    statement.Fail($"The brackets of this resource set do not match.", word.Place);
                (set, bracket) = (null, word.Is("(", "[") ? word.Text : "");
                options.Clear();
                if (bracket.Length > 0)
                    options["sequential"] = "false";
                if (bracket is "[")
                    options["require-all"] = "false";
            }
            else if (word.Key.Length > 0)
                set?.Set(word.Key, word.Value, word.Place);
            else
            {
                var parts = word.Text.Split(':', 2);
                if (set is null || set.Peek(qualifier) != parts.ElementAtOrDefault(1))
                {
                    set = owner.Add(new CibElement("resource_set", word.Place)).Set(qualifier, parts.ElementAtOrDefault(1));
                    foreach (var (name, value) in options)
                        set.Set(name, value);
                }

                set.Add(new CibElement("resource_ref", word.Place)).Set("id", parts[0]);
            }

            if (word.Key is "sequential" or "require-all")
                options[word.Key] = word.Value;
        }

        if (bracket.Length > 0)
            statement.Fail($"The brackets of this resource set do not match.");
        else if (set is null && owner.Children.Count == 0)
            statement.Fail($"A name is missing here.");
    }

    private static IEnumerable<CrmWord> SplitBrackets(CrmWord word)
    {
        var text = word.Text;
        var (from, to) = (text is ['(' or '[', _, ..] ? 1 : 0, text is [_, .., ')' or ']'] ? text.Length - 1 : text.Length);
        return new[] { text[..from], text[from..to], text[to..] }.Where(t => t.Length > 0).Select(t => word with { Text = t });
    }
}
