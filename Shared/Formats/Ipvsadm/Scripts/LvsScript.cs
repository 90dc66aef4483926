using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats.Common;
using ClusterPortal.Shared.Formats.Common.Shell;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Formats.Ipvsadm.Scripts;

/// <summary>Reads a shell script that sets up LVS for what <c>script start</c> would do. Nothing of it is run.</summary>
internal sealed class LvsScript(IpvsadmReader table, ImportContext context)
{
    private readonly ShellVariables _variables =
        new(name => context.Request.Answers.ContainsKey("variable." + name) ? Ask(context, name) : null, "ipvsadm-save");
    private readonly ScriptCommands _commands = new();
    private readonly Dictionary<SourceFile, ShellSyntax> _parsed = [];
    private bool _declares;

    private StartedServices Started => field ??= new(_variables);

    /// <returns>The addresses that the script adds on a director.</returns>
    public static IReadOnlyList<IpResource> Read(SourceFile file, IpvsadmReader table, ImportContext context) =>
        new LvsScript(table, context).Read(file);

    private static string? Ask(ImportContext context, string name) =>
        context.Ask("variable." + name, ImportQuestionKind.Text, $"What is the value of the script's variable {name}?", required: true);

    private List<IpResource> Read(SourceFile file)
    {
        var walk = new ShellWalk(_variables, Call, Source);
        _variables.Arguments =
            file.Statements.Any(s => s.Contains("start", StringComparison.Ordinal) || s.Contains("stop", StringComparison.Ordinal))
            ? ["start"] : [];
        var complete = false;
        try
        {
            walk.Walk(Parse(file));
            complete = true;
        }
        catch (ShellException e)
        {
            var outcome = _declares || MayDeclare(file) ? ImportOutcome.Error : ImportOutcome.Warning;
            (e.Line ?? walk.Current ?? file.Lines[0]).Say(outcome, e.Said);
        }
        var addresses = _commands.Finish(isDirector: _declares);
        foreach (var line in _parsed.Keys.Append(file).SelectMany(f => f.Lines).Where(l => !l.Said && Token.Split(l.Clean).Count > 0))
        {
            if (!complete)
                line.Ignored($"Not read, because of the error in this script.");
            else if (walk.Visited.Contains(line))
                line.Applied($"Followed to find what the script does on start.");
            else if (line.Clean.Contains(" -A", StringComparison.Ordinal)
                && line.Clean.Contains("ipvs", StringComparison.OrdinalIgnoreCase) && !Started.AreRepeatedBy(line.Clean))
                line.Say(_declares ? ImportOutcome.Warning
                    : ImportOutcome.Error, $"The script does not reach this line on start, so its service is not imported.");
            else
                line.Ignored($"Configures nothing on start.");
        }
        return addresses;
    }

    /// <summary>A real server's script declares no service, so the import does not need it.</summary>
    private static bool MayDeclare(SourceFile file) => file.Statements.Any(statement =>
        statement.Contains("ipvs", StringComparison.OrdinalIgnoreCase) || statement.Contains(" -A", StringComparison.Ordinal));

    private ShellSyntax Parse(SourceFile file) =>
        _parsed.TryGetValue(file, out var known) ? known : _parsed[file] = new ShellParser(new ShellLexer(file.Lines).Read()).Script();

    private ShellSyntax? Source(string path)
    {
        var name = path[(path.LastIndexOf('/') + 1)..];
        if (name.Contains("functions", StringComparison.Ordinal) || name is "shellfuncs" or "rc.status" or "profile" or "network")
            return null;
        var file = context.Each(FormatKind.Unknown).Concat(context.Each(FormatKind.Script)).FirstOrDefault(f => f.Path[^1] == name);
        _variables.Incomplete |= file is null;
        if (file is null)
            return null;
        file.WasIncluded = true;
        return Parse(file);
    }

    private bool? Call(ShellCall call)
    {
        // A program that a variable names, or an unknown one, is told by its arguments.
        var isRule = call.Program is "ipvsadm" or "ipvsadm-restore"
            || (ShellVariables.IsUnknown(call.Program) && call.Arguments is ["-A" or "-a" or "-At" or "-at", ..]);
        if (call.Words[0].Text.StartsWith('-'))
            return Rule(call, call.Line, call.Words);
        if (!isRule)
            return _commands.Take(call);
        if (call.Program is not "ipvsadm-restore" && call.Arguments is not ["-R" or "--restore", ..])
            return Rule(call, call.Line, call.Words[1..]);
        if (call.Input is null)
            call.Line.Warning(1, $"The rules that this line restores are not in the script. Import their file too.");
        foreach (var (line, text) in call.Input ?? [])
        {
            _variables.Spend(1);
            if (Token.Split(text) is { Count: > 0 } words)
                Rule(call, line, words);
        }
        return true;
    }

    private bool? Rule(ShellCall call, SourceLine line, List<Token> words)
    {
        var removes = words.Exists(w => w.Text is ['-', 'C' or 'D' or 'd', ..] or "--clear" or "--delete-service" or "--delete-server");
        var adds =
            words.Exists(w => w.Text is ['-', 'A' or 'a' or 'E' or 'e', ..] || w.Text.StartsWith("--add", StringComparison.Ordinal));
        _declares |= adds;
        if (!adds && (removes && call.Uncertain || words.Exists(w => ShellVariables.IsUnknown(w.Text)))
            || words.Count == 0 || words[0].Text is "-v" or "--version")
        {
            line.Ignored($"Configures nothing on start.");
            return null;
        }
        var blank = words.Exists(w => w.Text is "" or [':', not ':', ..] or [.., not ':', ':'])
            || words.Zip(words.Skip(1).Append(new Token("-", 0)))
            .Any(p => p.First.Text is "-t" or "-u" or "-r" or "-s" or "-w" && p.Second.Text[..Math.Min(1, p.Second.Text.Length)] == "-");
        if (words.Exists(w => ShellVariables.IsUnknown(w.Text)) || (blank && call.Missing.Count > 0))
        {
            foreach (var name in call.Missing)
                Ask(context, name);
            // Other lines build on a service. None depends on a real server, so their verdicts hold without it.
            if (call.Missing.Count > 0 && words.Exists(w => w.Text is ['-', 'A', ..] or "--add-service"))
                context.Postponed.Add(line);
            line.Error(1, call.Missing.Count > 0
                ? (Sentence)$"The script does not determine the value of {string.Join(", ", call.Missing)}. Give it as an answer."
                : $"This line uses the output of a program, which is never run. Write the value, or import the output of ipvsadm-save.");
            return true;
        }
        if (adds && call.Uncertain)
            line.Warning(1, $"This line depends on a condition that only the node can decide. It is imported as if the condition held.");
        if (adds)
            Started.Add(words);
        table.Take(line, words);
        return adds || removes ? true : null;
    }
}
