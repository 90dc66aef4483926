using ClusterPortal.Shared.Formats.Common;

namespace ClusterPortal.Shared.Formats.Pacemaker;

/// <summary>Carries out crm's commands on an empty configuration. It never runs anything.</summary>
internal sealed class CrmReader(CibElement root, ImportContext context)
{
    private static readonly string[] Harmless =
        ("commit verify show end up cd back quit exit bye status cib options ra help ptest simulate refresh save upgrade schema history "
        + "cleanup list restart reprobe failcount get_property get-property graph sleep echo set true crm_mon crm_verify").Split(' ');

    private static readonly string[] OtherLevels = "script cluster corosync maintenance site resource node".Split(' ');

    private readonly Dictionary<string, CibElement> _byId = new(StringComparer.Ordinal);
    private bool _sawPcs;

    public void Read(SourceFile source)
    {
        if (CrmScript.Recognises(source))
        {
            new CrmScript(context, Read).Read(source);
            return;
        }

        var statements = CrmLexer.Read(source.Lines, context).SelectMany(Commands).ToList();
        foreach (var (i, statement) in statements.Index())
        {
            // Notes show the editor's whole text after the command, and that begins with the nodes.
            if (statement.Words[^1].Is("edit") && statements.ElementAtOrDefault(i + 1)?.Current.Is("node") is true)
                NoChange(statement);
            else
                Read(statement);
        }

        void Read(CrmStatement statement)
        {
            Run(statement);
            if (statement.Failed)
                statement.Lines.Where(l => !l.Said).ToList().ForEach(l => l.Ignored($"Not imported."));
        }
    }

    /// <summary>Whether a command of the shell, other than crm itself, may change the CIB.</summary>
    public static bool MayConfigure(CrmStatement statement) => WrapsCrm(statement)
        || Path.GetFileName(statement.Current.Text) is "cibadmin" or "crm_attribute" or "crm_resource" or "crm_standby" or "." or "source"
        || (!statement.Current.Is("echo", "printf") && statement.Ahead.Exists(w => w.Text.Split(' ')[0] is "crm" or "cibadmin"));

    public static bool IsQuery(CrmStatement statement) => statement.Words
        .FirstOrDefault(w => !w.Is("crm", "configure", "resource", "node")) is var verb && verb.Is(Harmless) && !verb.Is("set");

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
        {
            statement.Fail($"Only the shell knows this value. Import the output of \"crm configure show\" instead.", variable);
            context.Postponed.Add(variable.Line);
        }
        else
        {
            while (isCrm && statement.Current.Text.StartsWith('-'))
            {
                var option = statement.Next();
                if (option.Text is "-f" or "--file")
                    Load(statement, statement.Next().Text);
                else if (option.Text is "-c" or "--cib" or "-D")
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
        if (WrapsCrm(statement))
            Refuse(statement);
        else if (MayConfigure(statement))
            Skipped(statement);
        else if (statement.Current.Is("params", "op", "meta"))
            statement.Fail($"This is not a crm command. If it continues the line above, end that line with a backslash.");
        else
            NoChange(statement);
    }

    /// <summary>As through ssh, or a variable for crm's path.</summary>
    private static bool WrapsCrm(CrmStatement statement) => !statement.Current.Is("echo", "printf")
        && statement.Ahead.SelectMany(w => w.Text.Split(' ')).SkipWhile(w => w is not "configure").ElementAtOrDefault(1)
            is "primitive" or "group" or "modgroup" or "clone" or "ms" or "location" or "colocation" or "order" or "property" or "load";

    /// <summary>A file that is imported too is read by itself.</summary>
    private void Load(CrmStatement statement, string path)
    {
        var files = context.Each(FormatKind.Crm).Concat(context.Each(FormatKind.Cib));
        if (path is "-" ? statement.Lines[^1].Clean.Contains("<<", StringComparison.Ordinal)
            : files.Any(file => FormatKinds.LastPart(file.Name) == FormatKinds.LastPart(path)))
            statement.Lines.ForEach(l => l.Applied($"Read as a crm command."));
        else
            statement.Fail($"{path} is not among the files. Import it too, or the output of \"cibadmin --query\" instead.");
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
        else if (verb.Is("load"))
            Load(statement, statement.Words[^1].Text);
        else if (statement.AtEnd && isCrm && statement.Lines[^1].Clean.Split('<') is [_, var redirected])
            Load(statement, redirected.Trim().Split(' ')[0].Trim('"', '\''));
        else if (statement.AtEnd || verb.Is(Harmless))
            NoChange(statement);
        else if (configure || verb.Is("edit", "rename", "filter", "default-timeouts", "template"))
            Refuse(statement);
        else if (verb.Is(OtherLevels))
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
        else if (verb.Is("modgroup") && target is { Tag: "group" })
            ChangeGroup(target, words, statement);
        else if (verb.Is("delete"))
            words.ForEach(word => Delete(word.Text, verb.Place));
        else if (verb.Is("erase"))
            _byId.Where(e => e.Value.Tag is not "node").Select(e => e.Key).ToList().ForEach(id => Delete(id, verb.Place));
        else
            Refuse(statement);
        if (!statement.Failed)
            statement.Lines.ForEach(l => l.Applied($"Changes what was declared above."));
    }

    /// <summary><c>modgroup g add x [before|after y]</c> and <c>modgroup g remove x</c>.</summary>
    private static void ChangeGroup(CibElement group, List<CrmWord> words, CrmStatement statement)
    {
        var members = group.All("crmsh-ref").ToList();
        var named = members.FindIndex(member => member.Id == words[^1].Text);
        var texts = words.ConvertAll(word => word.Text);
        if (texts is [_, "remove", _] && named >= 0)
            members[named].Remove();
        else if (texts is [_, "add", _] || (texts is [_, "add", _, "before" or "after", _] && named >= 0))
        {
            members.Insert(texts.Count == 3 ? members.Count : texts[3] is "after" ? named + 1 : named,
                new CibElement("crmsh-ref", words[2].Place).Set("id", texts[2]));
            members.ForEach(member => group.Add(member));
        }
        else
            Refuse(statement);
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

    private static void Refuse(CrmStatement statement) =>
        statement.Fail($"This crm command is not read. Correct it, or import the output of \"cibadmin --query\" instead.");

    private static void NoChange(CrmStatement statement) =>
        statement.Lines.Where(l => !l.Said).ToList().ForEach(l => l.Ignored($"This command does not change the configuration."));

    private static void Skipped(CrmStatement statement) => statement.Lines.ForEach(l => l.Warning(1,
        $"This command is not run. If it affects the cluster, import the output of \"crm configure show\" instead."));
}
