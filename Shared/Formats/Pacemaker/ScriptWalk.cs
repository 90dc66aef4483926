using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats.Common;
using ClusterPortal.Shared.Formats.Common.Shell;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Formats.Pacemaker;

/// <summary>Follows a script of crm or pcs commands, and asks for the variables that it uses and does not set.</summary>
/// <param name="listing">The command whose output can be imported instead of the script.</param>
internal sealed class ScriptWalk(ImportContext context, string listing)
{
    private readonly ShellVariables _variables = new(
        n => context.Request.Answers.ContainsKey("variable." + n) ? Ask(context, n) : null, listing)
    {
        // The environment and the arguments are not known.
        Incomplete = true,
    };

    private SourceLine? _exit;

    /// <summary>Without functions and shift, $1 means the same throughout the script.</summary>
    private bool _fixedArguments;

    /// <value>The variables without a value in the current command and its here-document.</value>
    public List<string> Missing => [.. _variables.Missing
        .Where(name => ShellVariables.IsName(name) || (_fixedArguments && name is [>= '1' and <= '9'])).Order(StringComparer.Ordinal)];

    public static string? Ask(ImportContext context, string name) => context.Ask("variable." + name,
        Secrets.IsSecret(name) ? ImportQuestionKind.Secret : ImportQuestionKind.Text,
        $"What is the value of the script's variable {name}?", required: true);

    public void Follow(IReadOnlyList<SourceLine> lines, Func<SourceLine, string>? shown, Func<ShellCall, bool?> call)
    {
        var walk = new ShellWalk(_variables, call, _ => null);
        try
        {
            var words = new ShellLexer(lines, shown).Read();
            _fixedArguments = !words.Exists(word => word.Text is "shift" or "function" or "(" or "--");
            walk.Walk(new ShellParser(words).Script());
            _exit = walk.Exit;
        }
        catch (ShellException e)
        {
            (e.Line ?? walk.Current ?? lines[0]).Error(1, e.Said);
            foreach (var line in lines.Where(l => !l.Said))
                line.Ignored($"Not read, because of the error in this script.");
        }
    }

    /// <summary>Counts text that a loop may have read again and again.</summary>
    public void Spend(string text) => _variables.Spend(10, text.Length);

    public void RefuseUnknown(Place place, IReadOnlyList<string> missing, Sentence otherwise)
    {
        foreach (var name in missing)
            Ask(context, name);
        if (missing.Count > 0)
            context.Postponed.Add(place.Line);
        place.Error(missing.Count == 0 ? otherwise
            : $"The script does not determine the value of {string.Join(", ", missing)}. Give it as an answer.");
    }

    public void RefuseUnreached(SourceLine line) => line.Error(1, _exit is null
        ? (Sentence)$"The import cannot tell whether this command runs. Import only the commands, or the output of \"cibadmin --query\"."
        : $"The exit in {_exit} ends the script without this command. Import only the commands, or the output of \"cibadmin --query\".");
}
