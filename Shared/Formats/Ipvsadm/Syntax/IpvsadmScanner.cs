using ClusterPortal.Shared.Formats.Common;
using ClusterPortal.Shared.Ipvs;

namespace ClusterPortal.Shared.Formats.Ipvsadm.Syntax;

/// <summary>An option with its value, and where it stands.</summary>
/// <param name="Index">Its position among the line's options and operands.</param>
/// <param name="Word">The last word that was read for it.</param>
internal sealed record IpvsadmOption(OptionSpec Spec, int Index, string Word, int Column, string? Value, int ValueColumn)
{
    public string Name => Spec.Name;

    public bool IsOperand => ReferenceEquals(Spec, IpvsadmTable.Operand);
}

/// <summary>Splits a line into options.</summary>
/// <param name="exact">As popt(3) does, up to the first fault. Otherwise it repairs what typing and typesetting do to options.</param>
internal sealed class IpvsadmScanner(IReadOnlyList<Token> tokens, List<IpvsadmFault> faults, bool exact)
{
    private readonly List<IpvsadmOption> _options = [];
    private int _next;

    public List<IpvsadmOption> Scan()
    {
        var optionsEnded = false;
        while (_next < tokens.Count && !(exact && faults.Count > 0))
        {
            var token = exact ? tokens[_next++] : Repaired(tokens[_next++]);
            if (optionsEnded || !token.Text.StartsWith('-') || (exact && token.Text == "-"))
                _options.Add(At(token) with { Value = token.Text });
            else if (exact && token.Text == "--")
                optionsEnded = true;
            else if (token.Text.StartsWith("--", StringComparison.Ordinal))
                Long(token);
            else
                Short(token);
        }

        return _options;
    }

    private IpvsadmOption At(Token token, OptionSpec? spec = null) =>
        new(spec ?? IpvsadmTable.Operand, _options.Count, token.Text, token.Column, Value: null, token.Column);

    /// <summary>A lone hyphen: <c>- rr</c> for -s rr, <c>- t</c> for -t; and a long option that lost a hyphen.</summary>
    private Token Repaired(Token token)
    {
        var next = token.Text == "-" && _next < tokens.Count ? tokens[_next].Text : "";
        if (IpvsSchedulers.Names.Contains(next, StringComparer.Ordinal))
        {
            faults.Add(new(FaultKind.SpacedScheduler, At(token), next));
            return token with { Text = "-s" };
        }

        if (next is [var letter] && char.IsAsciiLetterOrDigit(letter))
        {
            _next++;
            faults.Add(new(FaultKind.SpacedOption, At(token), next));
            return token with { Text = "-" + next };
        }

        if (token.Text is not ['-', not '-', _, ..] || IpvsadmTable.Long(token.Text[1..].Split('=')[0]) is null)
            return token;
        faults.Add(new(FaultKind.MissingHyphen, At(token)));
        return token with { Text = "-" + token.Text };
    }

    private void Long(Token token)
    {
        var parts = token.Text[2..].Split('=', 2);
        if (IpvsadmTable.Long(parts[0]) is not { } spec)
            faults.Add(new(FaultKind.UnknownLong, At(token)));
        else if (parts.Length == 1)
            TakeValue(token, spec);
        else if (exact && spec.Takes is Takes.Nothing)
            faults.Add(new(FaultKind.UnwantedValue, At(token)));
        else
            Attached(token, spec, parts[0].Length + 3);
    }

    private void Short(Token token)
    {
        if (token.Text.Length == 1)
            faults.Add(new(FaultKind.LoneHyphen, At(token)));
        for (var c = 1; c < token.Text.Length; c++)
        {
            if (IpvsadmTable.Short(token.Text[c]) is not { } spec)
            {
                faults.Add(new(FaultKind.UnknownShort, At(token) with { Column = token.Column + c }, token.Text[c..(c + 1)]));
                return;
            }

            if (spec.Takes is not Takes.Nothing && c + 1 < token.Text.Length)
            {
                Attached(token, spec, token.Text[c + 1] == '=' ? c + 2 : c + 1);
                return;
            }

            TakeValue(token, spec);
        }
    }

    private void Attached(Token token, OptionSpec spec, int offset) =>
        _options.Add(At(token, spec) with { Value = token.Text[offset..], ValueColumn = token.Column + offset });

    private void TakeValue(Token token, OptionSpec spec)
    {
        var (option, next) = (At(token, spec), _next < tokens.Count ? tokens[_next].Text : null);
        if (spec.Takes is Takes.Nothing
            || (spec.Takes is Takes.Optional && (next is null || (exact ? next.StartsWith('-') : !next.All(char.IsAsciiDigit)))))
        {
            _options.Add(option);
        }
        else if (next is not null)
        {
            _options.Add(option with { Word = next, Value = next, ValueColumn = tokens[_next++].Column });
        }
        else
        {
            faults.Add(new(FaultKind.MissingValue, option));
            if (!exact)
                _options.Add(option); // so that its other faults are found too
        }
    }
}
