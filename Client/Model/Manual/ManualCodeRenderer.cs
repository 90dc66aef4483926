using System.Text.RegularExpressions;
using Markdig.Renderers;
using Markdig.Renderers.Html;
using Markdig.Syntax;

namespace ClusterPortal.Client.Model.Manual;

/// <summary>Writes the manual's code blocks. In a terminal session, each command has a button that copies it without its prompt.</summary>
/// <param name="copyLabel">The text of the buttons.</param>
internal sealed partial class ManualCodeRenderer(string copyLabel) : HtmlObjectRenderer<CodeBlock>
{
    private int _buttons;

    protected override void Write(HtmlRenderer renderer, CodeBlock obj)
    {
        var text = obj.Lines.ToString();
        var lines = text.Split('\n');
        // Keyboard users must be able to scroll what is wider than the page.
        renderer.Write("<pre tabindex=\"0\">");
        if (lines.Any(line => Prompt().IsMatch(line) || Action().IsMatch(line)))
            WriteSession(renderer, lines);
        else if (obj is FencedCodeBlock { Info: "text" })
            renderer.Write("<code>").WriteEscape(text).Write("</code>");
        else
            WriteInput(renderer, prompt: "", text);
        renderer.WriteLine("</pre>");
    }

    /// <summary>The hosts before a guide's command, as in <c>lb1,lb2#</c>.</summary>
    [GeneratedRegex("^[a-z][a-z0-9,-]*#(?= )", RegexOptions.None, 10_000)]
    private static partial Regex Prompt();

    /// <summary>What the reader does to a machine, as in <c>(reboot lb1)</c>.</summary>
    [GeneratedRegex(@"^\((?:power off|power on|reboot|unplug|plug in) ", RegexOptions.None, 10_000)]
    private static partial Regex Action();

    [GeneratedRegex(@"(?:\\|\||&&)$", RegexOptions.None, 10_000)]
    private static partial Regex Continuation();

    [GeneratedRegex("""(?<!<)<< ?['"]?(?<end>\w+)""", RegexOptions.None, 10_000)]
    private static partial Regex HereDocument();

    /// <summary>A command ends where the guides' runner ends it, so the reader copies what was tested.</summary>
    private static int LastLineOfCommand(string[] lines, int first)
    {
        var last = first;
        while (last + 1 < lines.Length && Continuation().IsMatch(lines[last]))
            last++;
        var document = HereDocument().Match(string.Join(' ', lines[first..(last + 1)]));
        if (!document.Success)
            return last;
        return Math.Max(last, Array.IndexOf(lines, document.Groups["end"].Value, last));
    }

    private void WriteSession(HtmlRenderer renderer, string[] lines)
    {
        var next = 0;
        while (next < lines.Length)
        {
            var prompt = Prompt().Match(lines[next]);
            if (!prompt.Success)
            {
                var tag = Action().IsMatch(lines[next]) ? "em" : "samp";
                renderer.Write($"<{tag}>").WriteEscape(lines[next]).Write($"\n</{tag}>");
                next++;
                continue;
            }

            var end = LastLineOfCommand(lines, next) + 1;
            var command = string.Join('\n', lines[next..end]);
            WriteInput(renderer, prompt.Value, command[(prompt.Length + 1)..]);
            next = end;
        }
    }

    private void WriteInput(HtmlRenderer renderer, string prompt, string text)
    {
        _buttons++;
        var id = FormattableString.Invariant($"copy_{_buttons}");
        renderer.Write("<span class=\"input\"><span>");
        if (prompt.Length > 0)
            renderer.Write($"<b class=\"prompt\">{prompt}</b> ");
        renderer.Write($"<code id=\"{id}\">").WriteEscape(text).Write("</code></span>");
        renderer.Write($"<button type=\"button\" class=\"link\" data-copies=\"{id}\">").WriteEscape(copyLabel).Write("</button></span>");
    }
}
