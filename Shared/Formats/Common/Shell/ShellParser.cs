using static ClusterPortal.Shared.Formats.Common.Shell.ShellSyntax;

namespace ClusterPortal.Shared.Formats.Common.Shell;

/// <summary>The grammar of the POSIX shell, with bash's functions, [[ ]] and (( )).</summary>
internal sealed class ShellParser(List<Word> words)
{
    private int _at;
    private int _depth;

    private Word Next => _at < words.Count ? words[_at] : words[^1] with { Text = "", IsOperator = true };

    public ShellSyntax Script()
    {
        var script = Sequence();
        return _at < words.Count ? throw Unexpected() : script;
    }

    private Sequence Sequence()
    {
        var sequence = new Sequence(Next.Line, []);
        while (true)
        {
            while (Take("\n") || Take(";") || Take("&"))
                continue;
            if (Next.Text is "" or ")" or ";;" or "}" or "then" or "elif" or "else" or "fi" or "do" or "done" or "esac")
                return sequence;
            var chain = new Chain(Next.Line, Pipeline(), []);
            for (var joint = Next.Text; Take("&&") || Take("||"); joint = Next.Text)
                chain.Rest.Add((joint == "&&", Pipeline()));
            sequence.Items.Add(chain);
        }
    }

    private Pipeline Pipeline()
    {
        SkipLines();
        var pipeline = new Pipeline(Next.Line, [], Take("!"));
        do
            pipeline.Stages.Add(Stage());
        while (Take("|"));
        return pipeline;
    }

    private ShellSyntax Stage()
    {
        SkipLines();
        if (++_depth > ShellException.Deepest)
            throw ShellException.TooDeep(Next.Line);
        var stage = Compound();
        // Where the output of a whole block goes changes nothing in the table.
        while (stage is not null && IsRedirection(Next))
            _at += 2;
        _depth--;
        return stage ?? Simple();
    }

    private ShellSyntax? Compound()
    {
        var first = Next;
        if (Take("if"))
            return If(first, 0);
        if (Take("for"))
            return For(first);
        if (Take("while") || Take("until"))
            return new Loop(first.Line, Sequence(), first.Text == "until", Body());
        if (Take("case"))
            return Case(first);
        if (Take("{") || Take("("))
            return Until(first.Text == "{" ? "}" : ")");
        if (first.Text is ['(', '(', .. var expression, ')', ')'] && Take(first.Text))
            return new Arithmetic(first.Line, expression);
        if (!Take("function") && !(_at + 2 < words.Count && !first.IsOperator && words[_at + 1].Text == "(" && words[_at + 2].Text == ")"))
            return null;
        var name = Operand().Text;
        if (Take("("))
            Expect(")");
        return new Function(first.Line, name, Stage());
    }

    private Branch If(Word first, int arms)
    {
        if (arms > 4 * ShellException.Deepest)
            throw ShellException.TooDeep(first.Line);
        var (condition, then, next) = (Until("then"), Sequence(), Next);
        if (Take("elif"))
            return new Branch(first.Line, condition, then, If(next, arms + 1));
        var otherwise = Take("else") ? Sequence() : null;
        Expect("fi");
        return new Branch(first.Line, condition, then, otherwise);
    }

    private ShellSyntax For(Word first)
    {
        var variable = Operand();
        if (variable.Text is ['(', '(', .. var inner, ')', ')'] && inner.Split(';') is [var start, var test, var step])
        {
            var loop = new Loop(first.Line, new Arithmetic(first.Line, test), false, Body(), new Arithmetic(first.Line, step));
            return new Sequence(first.Line, [new Arithmetic(first.Line, start), loop]);
        }
        SkipLines();
        List<Word> values = Take("in") ? [] : [variable with { Text = "$@" }];
        while (!Next.IsOperator && (values is not [{ Text: "$@" }] || Next.Text != "do"))
            values.Add(Operand());
        return new ForEach(first.Line, variable.Text, values, Body());
    }

    private Sequence Body()
    {
        Take(";");
        SkipLines();
        if (Take("{"))
            return Until("}");
        Expect("do");
        return Until("done");
    }

    private Choice Case(Word first)
    {
        var choice = new Choice(first.Line, Operand(), []);
        SkipLines();
        Expect("in");
        for (SkipLines(); !Take("esac"); SkipLines())
        {
            Take("(");
            List<Word> patterns = [Operand()];
            while (Take("|"))
                patterns.Add(Operand());
            Expect(")");
            choice.Arms.Add((patterns, Sequence()));
            // Without ;; the next pattern was read as a command, up to its parenthesis.
            if (Next.Text == ")")
                throw new ShellException(Next.Line, $"Shell syntax error: the branch before this line does not end with ;;. Add it.");
            Take(";;");
        }
        return choice;
    }

    private Command Simple()
    {
        var command = new Command(Next.Line, [], []);
        var inTest = Next.Text == "[[";
        while (!Next.IsOperator || IsRedirection(Next) || (inTest && Next.Text is not ("" or "\n")))
        {
            var word = words[_at++];
            if (!inTest && word.IsOperator)
                command.Redirections.Add((word.Text, Operand()));
            else
                command.Words.Add(word);
            inTest &= word.Text != "]]";
        }
        return command.Words.Count + command.Redirections.Count == 0 ? throw Unexpected() : command;
    }

    private static bool IsRedirection(Word word) => word.IsOperator && word.Text.AsSpan().ContainsAny('<', '>');

    private Sequence Until(string end)
    {
        var sequence = Sequence();
        Expect(end);
        return sequence;
    }

    private Word Operand() => Next.IsOperator ? throw Unexpected() : words[_at++];

    private void SkipLines()
    {
        while (Take("\n"))
            continue;
    }

    private bool Take(string text)
    {
        var found = Next.Text == text;
        _at += found ? 1 : 0;
        return found;
    }

    private void Expect(string text)
    {
        if (!Take(text))
            throw new ShellException(Next.Line, $"Shell syntax error: {text} is missing here.");
    }

    private ShellException Unexpected() => new(Next.Line, $"Shell syntax error: a word on this line is unexpected, or one is missing.");
}
