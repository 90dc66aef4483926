using System.Globalization;

namespace ClusterPortal.Shared.Formats.Pacemaker;

/// <summary>Turns a declaration in crm's syntax into the CIB element that crm would write.</summary>
internal static class CrmSyntax
{
    private static readonly string[] Sections =
        ["params", "meta", "utilization", "operations", "op", "op_params", "op_meta", "rule", "attributes"];

    private static readonly string[] OperationFields =
        "name interval timeout role on-fail enabled start-delay interval-origin record-pending requires description id".Split(' ');

    /// <returns>Null when the statement is no declaration; nothing of it has been consumed then.</returns>
    public static CibElement? Parse(CrmStatement statement)
    {
        Func<CrmStatement, CrmWord, CibElement?>? parse = statement.Current.Text.ToLowerInvariant() switch
        {
            "node" => Node,
            "primitive" or "rsc_template" => Primitive,
            "group" or "clone" or "ms" or "master" => Collection,
            "location" => CrmConstraints.Location,
            "colocation" or "collocation" or "order" or "rsc_ticket" => CrmConstraints.Relation,
            "property" or "rsc_defaults" or "op_defaults" => Options,
            "fencing_topology" or "fencing-topology" => Levels,
            "tag" => Tag,
            "bundle" or "alert" or "role" or "user" or "acl_target" or "acl_group" => Opaque,
            "xml" => Xml,
            _ => null,
        };
        var element = parse?.Invoke(statement, statement.Next());
        if (element is not null && !statement.AtEnd)
            statement.Fail($"crm does not expect this word here.");
        return element;
    }

    public static CibElement Pair(CrmWord word)
    {
        var pair = new CibElement("nvpair", word.Place);
        if (word.Text.StartsWith('@') && word.Text[1..].Split(':', 2) is var reference)
            return pair.Set("id-ref", reference[0]).Set("name", reference.ElementAtOrDefault(1));
        if (word.Key.StartsWith('$') && word.Key[1..].Split(':', 2) is var named)
            return pair.Set("id", named[0]).Set("name", named[^1]).Set("value", word.Value);
        if (word.Key.Length > 0)
            return pair.Set("name", word.Key).Set("value", word.Value);
        word.Place.Warn($"This word is read as a setting without a value. Check the quotes and backslashes around it.");
        return pair.Set("name", word.Text);
    }

    /// <summary><c>$id=x</c> or <c>$id-ref=x</c>.</summary>
    public static void IdSpec(CrmStatement statement, CibElement element)
    {
        if (statement.Current.Key is "$id" or "$id-ref")
            element.Set(statement.Current.Key[1..], statement.Next().Value);
    }

    private static CibElement Node(CrmStatement statement, CrmWord verb)
    {
        var node = new CibElement("node", verb.Place).Set("id", statement.Label());
        IdSpec(statement, node);
        var name = statement.Name().Text;
        var typed = name.Split(':') is [_, "normal" or "member" or "ping" or "remote"] parts ? parts : [name];
        node.Set("uname", typed[0]).Set("type", typed.ElementAtOrDefault(1));
        return Body(statement, node);
    }

    private static CibElement Primitive(CrmStatement statement, CrmWord verb)
    {
        var element = new CibElement(verb.Is("primitive") ? "primitive" : "template", verb.Place).Set("id", statement.Name().Text);
        var agent = statement.Name().Text;
        var parts = agent.Replace("::", ":", StringComparison.Ordinal).Split(':');
        if (agent.StartsWith('@'))
            element.Set("template", agent[1..]);
        else if (parts is [_] or ["ocf", ..])
            element.Set("class", "ocf").Set("provider", parts.Length > 2 ? parts[1] : null).Set("type", parts[^1]);
        else
            element.Set("class", parts[0]).Set("type", string.Join(':', parts[1..]));
        return Body(statement, element);
    }

    private static CibElement Collection(CrmStatement statement, CrmWord verb)
    {
        var element = new CibElement(verb.Is("ms") ? "master" : verb.Text.ToLowerInvariant(), verb.Place).Set("id", statement.Name().Text);
        do
        {
            var member = statement.Name();
            element.Add(new CibElement("crmsh-ref", member.Place)).Set("id", member.Text);
        }
        while (verb.Is("group") && !statement.AtEnd && statement.Current.Key.Length == 0 && !statement.Current.Is("params", "meta"));
        return Body(statement, element);
    }

    /// <summary>The sections of a node or resource. The word params may be left out before the first.</summary>
    private static CibElement Body(CrmStatement statement, CibElement element)
    {
        if (statement.Current.Key is "description")
            element.Set("description", statement.Next().Value);
        if (!statement.AtEnd && (!statement.Current.Is(Sections) || statement.Current.Is("rule")))
            Fill(statement, element.Add(new CibElement("instance_attributes", statement.Current.Place)));
        while (statement.Current.Is("params", "attributes", "meta", "utilization", "operations", "op"))
        {
            var word = statement.Next();
            var section = element.Add(new CibElement(
                word.Is("params", "attributes") ? "instance_attributes" : word.Is("meta") ? "meta_attributes"
                : word.Is("utilization") ? "utilization" : "operations", word.Place));
            if (word.Is("op"))
                Operation(statement, section.Add(new CibElement("op", word.Place)));
            else if (word.Is("operations"))
            {
                IdSpec(statement, section);
                while (statement.Current.Is("op"))
                    Operation(statement, section.Add(new CibElement("op", statement.Next().Place)));
            }
            else
                Fill(statement, section);
        }

        return element;
    }

    private static void Operation(CrmStatement statement, CibElement operation)
    {
        operation.Set("name", statement.Name().Text);
        while (!statement.AtEnd && !statement.Current.Is(Sections))
        {
            var word = statement.Next();
            if (OperationFields.Contains(word.Key, StringComparer.Ordinal))
                operation.Set(word.Key, word.Value, word.Place);
            else
                operation.Add(new CibElement("instance_attributes", word.Place)).Add(Pair(word));
        }

        while (statement.Current.Is("op_params", "op_meta") && statement.Next() is var section)
            Fill(statement,
                operation.Add(new CibElement(section.Is("op_meta") ? "meta_attributes" : "instance_attributes", section.Place)));
    }

    private static void Fill(CrmStatement statement, CibElement set)
    {
        IdSpec(statement, set);
        set.Set("score", statement.Label());
        CrmRules.Read(statement, set);
        while (!statement.AtEnd && !statement.Current.Is(Sections))
            set.Add(Pair(statement.Next()));
    }

    private static CibElement Options(CrmStatement statement, CrmWord verb)
    {
        var property = verb.Is("property");
        var set = new CibElement(property ? "cluster_property_set" : "meta_attributes", verb.Place);
        set.Set("id", statement.Label() ?? (property ? "cib-bootstrap-options" : verb.Is("op_defaults") ? "op-options" : "rsc-options"));
        Fill(statement, set);
        if (property)
            return set;
        var defaults = new CibElement(verb.Text.ToLowerInvariant(), verb.Place);
        defaults.Add(set);
        return defaults;
    }

    private static CibElement Levels(CrmStatement statement, CrmWord verb)
    {
        var levels = new CibElement("fencing-topology", verb.Place);
        var (target, index) = (new (string, string)[] { ("target-pattern", "") }, 0);
        foreach (var word in statement.Rest())
        {
            if (word.Text.StartsWith("attr:", StringComparison.Ordinal) && word.Key.Length > 0)
                (target, index) = ([("target-attribute", word.Key[5..]), ("target-value", word.Value)], 0);
            else if (word.Text.StartsWith("pattern:", StringComparison.Ordinal) && word.Text.Length > 8)
                (target, index) = ([("target-pattern", word.Text[8..])], 0);
            else if (word.Text.EndsWith(':'))
                (target, index) = ([("target", word.Text[..^1])], 0);
            else
            {
                var level = levels.Add(new CibElement("fencing-level", word.Place)).Set("devices", word.Text)
                    .Set("index", (++index).ToString(CultureInfo.InvariantCulture));
                Array.ForEach(target, attribute => level.Set(attribute.Item1, attribute.Item2));
            }
        }

        return levels;
    }

    private static CibElement Tag(CrmStatement statement, CrmWord verb)
    {
        var tag = new CibElement("tag", verb.Place).Set("id", statement.Name().Text.TrimEnd(':'));
        foreach (var word in statement.Rest())
            tag.Add(new CibElement("obj_ref", word.Place)).Set("id", word.Text);
        return tag;
    }

    /// <summary>What is not imported anyway needs no grammar.</summary>
    private static CibElement Opaque(CrmStatement statement, CrmWord verb)
    {
        var element = new CibElement(verb.Is("bundle", "alert") ? verb.Text.ToLowerInvariant() : "acls", verb.Place);
        var words = statement.Rest();
        if (verb.Is("bundle") && words.Count > 0)
            element.Set("id", words[0].Text);
        if (verb.Is("bundle") && words.FindIndex(w => w.Is("primitive")) is > 0 and var at && at + 1 < words.Count)
            element.Add(new CibElement("crmsh-ref", words[at].Place)).Set("id", words[at + 1].Text);
        return element;
    }

    /// <summary>crm prints as XML what its own syntax cannot express.</summary>
    private static CibElement? Xml(CrmStatement statement, CrmWord verb)
    {
        statement.Rest();
        var lines = statement.Lines.Select(l => l.Text.TrimEnd().TrimEnd('\\')).ToArray();
        var skipped = Math.Min(lines[0].Length, verb.Place.Column + 2);
        lines[0] = new string(' ', skipped) + lines[0][skipped..];
        var element = CibXml.Read(string.Join('\n', lines), statement.Lines);
        if (element is null)
            statement.Fail($"Not imported.", verb.Place);
        return element;
    }
}
