using ClusterPortal.Shared.Formats.Common;

namespace ClusterPortal.Shared.Formats.Pacemaker;

/// <summary>Carries out crm's commands on an empty configuration. It never runs anything.</summary>
internal sealed class CrmReader(CibElement root)
{
    private static readonly string[] Harmless =
        ("commit verify show end up cd back quit exit bye status cib options ra help ptest simulate refresh save upgrade schema history "
        + "cleanup list restart reprobe failcount get_property get-property graph sleep echo set true crm_mon crm_verify").Split(' ');

    private static readonly string[] Unsupported =
        "edit load rename filter default-timeouts template script cluster corosync maintenance site resource node".Split(' ');

    private readonly Dictionary<string, CibElement> _byId = new(StringComparer.Ordinal);
    private bool _sawPcs;

    public void Read(SourceFile source, ImportContext context)
    {
        foreach (var statement in CrmLexer.Read(source, context).SelectMany(Commands))
        {
            Run(statement);
            if (statement.Failed)
                statement.Lines.Where(l => !l.Said).ToList().ForEach(l => l.Ignored($"Not imported."));
        }
    }

    /// <summary>Puts the members that groups and clones name into them, as in the XML.</summary>
    public void Link()
    {
        foreach (var reference in root.Children.SelectMany(e => e.All("crmsh-ref")).ToList())
        {
            var owner = reference.Parent!;
            reference.Remove();
            if (_byId.GetValueOrDefault(reference.Id) is { } member && member.Parent == root
                && (member.Tag is "primitive" || (member.Tag is "group" && owner.Tag is "clone" or "master")))
                owner.Add(member);
            else
                reference.Place.Error($"{owner.Id} cannot contain {reference.Id}: it is not declared, or is already part of another.");
        }
    }

    /// <summary>The commands of a shell line, each without its redirections.</summary>
    private static IEnumerable<CrmStatement> Commands(CrmStatement line)
    {
        if (!line.ForShell)
            return [line];
        var commands = new List<CrmStatement>();
        var (ended, skipping) = (true, false);
        foreach (var word in line.Words)
        {
            if (word.Is(";", "&&", "||", "|"))
                (ended, skipping) = (true, false);
            else if (skipping || word.Text is ['<' or '>', ..] or ['2' or '&', '>', ..])
                skipping = true;
            else
            {
                if (ended)
                    commands.Add(line.Part());
                commands[^1].Words.Add(word);
                ended = false;
            }
        }

        return commands.Count > 0 ? commands : [line];
    }

    private void Run(CrmStatement statement)
    {
        statement.Skip("sudo");
        var first = statement.Current;
        var isCrm = statement.Skip("crm", "/usr/sbin/crm", "/usr/bin/crm");
        if (first.Is("pcs", "/usr/sbin/pcs"))
            Pcs(statement);
        else if (statement.ForShell && !isCrm)
            Shell(statement);
        else if (statement.Unclosed is { } quote)
            statement.Fail($"This quote is never closed.", quote);
        else if (statement.Unresolved is { } variable)
            statement.Fail($"Only the shell knows this value. Import the output of \"crm configure show\" instead.", variable);
        else
        {
            while (isCrm && statement.Current.Text.StartsWith('-'))
            {
                var option = statement.Next();
                if (option.Text is "-f" or "--file" or "-c" or "--cib" or "-D")
                    statement.Next();
            }

            Command(statement, statement.Skip("configure", "conf", "config"), isCrm);
        }
    }

    private void Pcs(CrmStatement statement)
    {
        if (!_sawPcs)
            statement.Fail($"pcs is not read among crm commands. Import the output of \"pcs cluster cib\" instead.");
        statement.Lines.Where(l => !l.Said).ToList().ForEach(l => l.Ignored($"Not imported."));
        _sawPcs = true;
    }

    private static void Shell(CrmStatement statement)
    {
        if (statement.Current.Is(Harmless) || statement.Current.Is("export", "readonly") || statement.Current.Key.Length > 0)
            NoChange(statement);
        else
            Skipped(statement);
    }

    private void Command(CrmStatement statement, bool configure, bool isCrm)
    {
        var verb = statement.Current;
        if (!configure && verb.Is("resource", "node") && Manage(statement, isCrm))
            return;
        if (CrmSyntax.Parse(statement) is { } element)
            Keep(statement, element);
        else if (statement.Failed)
            return;
        else if (verb.Is("monitor", "modgroup", "delete", "erase", "set"))
            Change(statement);
        else if (statement.AtEnd || verb.Is(Harmless))
            NoChange(statement);
        else if (verb.Is(Unsupported))
            Skipped(statement);
        else
            statement.Fail($"This is not a crm command. If it continues the line above, end that line with a backslash.");
    }

    private void Keep(CrmStatement statement, CibElement element)
    {
        if (statement.Failed)
            return;
        element.Lines.AddRange(statement.Lines);
        var set = element.Tag is "rsc_defaults" or "op_defaults" && element.Children.Count == 1 ? element.Children[0] : element;
        var key = element.Tag is "node" ? "node " + element["uname"] : set.Id;
        if (key.Length == 0 || _byId.TryAdd(key, set))
        {
            root.Add(element);
            return;
        }

        var earlier = _byId[key];
        if (earlier.Tag == set.Tag && set.Tag is "cluster_property_set" or "meta_attributes" or "node")
            Update(earlier, set, statement);
        else if (Text(earlier) == Text(element))
            statement.Lines.ForEach(l => l.Ignored($"{earlier.Place.Line} has the same value."));
        else
            statement.Fail($"{key} is declared differently in {earlier.Place.Line}. Keep one of the two.", element.Place);
    }

    /// <summary>A later command replaces the values that it names.</summary>
    private static void Update(CibElement earlier, CibElement later, CrmStatement statement)
    {
        foreach (var child in later.Children.ToList())
        {
            if (child.Tag is "nvpair")
                Replace(earlier, child);
            else
                earlier.Add(child);
        }

        earlier.Lines.AddRange(statement.Lines);
    }

    private static void Replace(CibElement owner, CibElement pair)
    {
        foreach (var old in owner.All("nvpair").Where(p => p.Name == pair.Name))
            old.Ignore($"{pair.Place.Line} replaces this value.");
        owner.Add(pair);
    }

    private static string Text(CibElement element) =>
        string.Join('\n', [element.Tag,
            .. element.AttributeNames.Select(n => $"{n}={element.Peek(n)}"), .. element.Children.Select(Text)]);

    /// <summary><c>resource stop x</c>, <c>node standby n</c> and their kin.</summary>
    private bool Manage(CrmStatement statement, bool isCrm)
    {
        var words = statement.Ahead;
        var (name, value) = (words[0].Text, words.ElementAtOrDefault(1).Text) switch
        {
            ("resource", "start") => ("target-role", "Started"),
            ("resource", "stop") => ("target-role", "Stopped"),
            ("resource", "manage") => ("is-managed", "true"),
            ("resource", "unmanage") => ("is-managed", "false"),
            ("node", "standby") => ("standby", "on"),
            ("node", "online") => ("standby", "off"),
            _ => ("", ""),
        };
        var node = words[0].Is("node");
        if (name.Length > 0 && words.Count == 3 && _byId.GetValueOrDefault(node ? "node " + words[2].Text : words[2].Text) is { } target)
            Assign(target, node ? "instance_attributes" : "meta_attributes", new CrmWord($"{name}={value}", words[1].Place), statement);
        else if (node && name.Length == 0 && !isCrm)
            return false;
        else if (words.Count == 1 || words[1].Is(Harmless))
            NoChange(statement);
        else
            Skipped(statement);
        return true;
    }

    private static void Assign(CibElement target, string tag, CrmWord pair, CrmStatement statement)
    {
        Replace(target.All(tag).FirstOrDefault() ?? target.Add(new CibElement(tag, pair.Place)), CrmSyntax.Pair(pair));
        target.Lines.AddRange(statement.Lines);
    }

    /// <summary>Commands that change what earlier ones have declared.</summary>
    private void Change(CrmStatement statement)
    {
        var verb = statement.Next();
        var words = statement.Rest().FindAll(w => !w.Text.StartsWith('-'));
        var named = words.Count > 0 ? words[0].Text.Split(':') : [""];
        var target = _byId.GetValueOrDefault(named[0]);
        if (verb.Is("monitor") && target is not null && words.Count == 2)
        {
            var times = words[1].Text.Split(':');
            target.Add(new CibElement("operations", verb.Place)).Add(new CibElement("op", verb.Place)).Set("name", "monitor")
                .Set("role", named.ElementAtOrDefault(1)).Set("interval", times[0]).Set("timeout", times.ElementAtOrDefault(1));
        }
        else if (verb.Is("modgroup") && target is { Tag: "group" } && words is [_, { Text: "add" }, var member])
            target.Add(new CibElement("crmsh-ref", member.Place)).Set("id", member.Text);
        else if (verb.Is("delete"))
            words.ForEach(word => Delete(word.Text, verb.Place));
        else if (verb.Is("erase"))
            _byId.Where(e => e.Value.Tag is not "node").Select(e => e.Key).ToList().ForEach(id => Delete(id, verb.Place));
        else
        {
            Skipped(statement);
            return;
        }

        statement.Lines.ForEach(l => l.Applied($"Changes what was declared above."));
    }

    private void Delete(string id, Place command)
    {
        if (!_byId.Remove(id, out var element))
            return;
        element.Ignore($"{command.Line} deletes it.");
        // Emptied, it stays in the tree for the report. crm also takes a deleted resource out of its group or clone.
        element.Tag = "deleted";
        element.All("crmsh-ref").Concat(root.Children.SelectMany(e => e.All("crmsh-ref")).Where(r => r.Id == id)).ToList()
            .ForEach(reference => reference.Remove());
    }

    private static void NoChange(CrmStatement statement) =>
        statement.Lines.Where(l => !l.Said).ToList().ForEach(l => l.Ignored($"This command does not change the configuration."));

    private static void Skipped(CrmStatement statement) => statement.Lines.ForEach(l => l.Warning(1,
        $"This command is not run. If it affects the cluster, import the output of \"crm configure show\" instead."));
}
