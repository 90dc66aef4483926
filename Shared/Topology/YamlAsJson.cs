using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace ClusterPortal.Shared.Topology;

/// <summary>Writes a YAML document as JSON text.</summary>
internal sealed class YamlAsJson(bool keepLines)
{
    private static readonly JsonSerializerOptions Unescaped = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    private readonly StringBuilder _json = new();
    private long _line = 1;
    private int _lineStart;

    public string Write(YamlValue document)
    {
        Value(document);
        return _json.ToString();
    }

    private void Value(YamlValue value)
    {
        Align(value);
        switch (value)
        {
            case YamlScalar scalar:
                Scalar(scalar, Yaml.Literal(scalar.Text, scalar.Style));
                break;
            case YamlSequence sequence:
                List('[', sequence.Items, Value, ']');
                break;
            case YamlMapping mapping:
                List('{', mapping.Members, Member, '}');
                break;
        }
    }

    private void List<T>(char open, IReadOnlyList<T> entries, Action<T> write, char close)
    {
        _json.Append(open);
        for (var i = 0; i < entries.Count; i++)
        {
            if (i > 0)
                _json.Append(',');
            write(entries[i]);
        }

        _json.Append(close);
    }

    private void Member((YamlScalar Key, YamlValue Value) member)
    {
        Align(member.Key);
        Scalar(member.Key, literal: null);
        _json.Append(':');
        Value(member.Value);
    }

    /// <param name="literal">Null: it is text.</param>
    private void Scalar(YamlScalar typed, string? literal)
    {
        var text = typed.Text;
        if (literal is not null)
            _json.Append(literal);
        else if (text.AsSpan().ContainsAnyExceptInRange(' ', '~') || text.AsSpan().ContainsAny('"', '\\'))
            _json.Append(JsonValue.Create(text).ToJsonString(Unescaped));
        else
            _json.Append('"').Append(text).Append('"');
        if (_json.Length > CanonicalJson.MaxLength)
            throw YamlValue.TooLarge(typed.At, CanonicalJson.MaxLength, "characters");
    }

    /// <summary>What an alias repeats was typed on an earlier line, and stays on the line of the alias.</summary>
    private void Align(YamlValue value)
    {
        if (!keepLines || value.At.Line < _line)
            return;
        for (; _line < value.At.Line; _line++)
            _lineStart = _json.Append('\n').Length;

        // A block has no bracket in YAML, so the one of JSON goes before its column.
        var column = (int)value.At.Column - (value is YamlMapping { IsBlock: true } ? 2 : 1);
        _json.Append(' ', Math.Max(0, column - (_json.Length - _lineStart)));
    }
}
