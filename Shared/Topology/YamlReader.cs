using System.Globalization;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace ClusterPortal.Shared.Topology;

/// <summary>Turns YAML into JSON text event by event, so that every limit applies before more is read.</summary>
internal sealed class YamlReader(string yaml, bool keepLines)
{
    private const int MostNodes = 1_000_000;
    private const int MostDepth = 32;
    private const int LongestTag = 256; // a %TAG prefix is copied into every node that uses it

    private static readonly JsonSerializerOptions Unescaped = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    private readonly Parser _parser = new(new StringReader(yaml));
    private readonly List<char> _json = [];
    private readonly Dictionary<AnchorName, Anchored> _anchors = [];
    private int _nodes;
    private long _line = 1;
    private int _lineStart;

    public string Read()
    {
        _parser.Consume<StreamStart>();
        if (_parser.TryConsume<DocumentStart>(out _))
        {
            Value(depth: 0);
            _parser.Consume<DocumentEnd>();
            if (_parser.Accept<StreamEnd>(out _))
                return new string([.. _json]);
        }

        throw new FormatException("The input must contain exactly one YAML document.");
    }

    /// <summary>Writes the next value; returns how many levels lie below it.</summary>
    private int Value(int depth)
    {
        Align(_parser.Current);
        if (_parser.TryConsume<AnchorAlias>(out var alias))
        {
            var named = Find(alias);
            Count(alias, named.Nodes, depth + named.Height, named.Length);
            _json.AddRange(_json.GetRange(named.Start, named.Length).Where(c => c != '\n'));
            return named.Height;
        }

        var (start, nodes) = (_json.Count, _nodes);
        var node = Node(depth);
        var height = 0;
        if (node is Scalar scalar)
            Write(scalar, Yaml.Scalar(scalar.Value, scalar.Style));
        else
            height = node is SequenceStart ? Items(depth + 1) : Members(depth + 1);
        if (!node.Anchor.IsEmpty)
            _anchors[node.Anchor] = new Anchored(start, _json.Count - start, _nodes - nodes, height, (node as Scalar)?.Value);
        return height;
    }

    private int Items(int depth)
    {
        var height = 0;
        _json.Add('[');
        while (!_parser.TryConsume<SequenceEnd>(out _))
        {
            if (height > 0)
                _json.Add(',');
            height = Math.Max(height, Value(depth) + 1);
        }

        _json.Add(']');
        return height;
    }

    private int Members(int depth)
    {
        var (height, keys) = (0, new HashSet<string>(StringComparer.Ordinal));
        _json.Add('{');
        while (!_parser.Accept<MappingEnd>(out _))
        {
            if (height > 0)
                _json.Add(',');
            var at = _parser.Current!;
            if (!keys.Add(Key(depth)))
                throw Refusal(at, "this is not YAML. The key is given twice.");
            _json.Add(':');
            height = Math.Max(height, Value(depth) + 1);
        }

        _parser.MoveNext();
        _json.Add('}');
        return height;
    }

    private string Key(int depth)
    {
        Align(_parser.Current);
        var (at, start) = (_parser.Current!, _json.Count);
        var key = (_parser.TryConsume<AnchorAlias>(out var alias) ? Find(alias).Text : (Node(depth, nodes: 0) as Scalar)?.Value)
            ?? throw Refusal(at, "a key must be text, not a list or a mapping.");
        Write(at, JsonValue.Create(key));
        if (at is Scalar { Anchor.IsEmpty: false } anchored)
            _anchors[anchored.Anchor] = new Anchored(start, _json.Count - start, 1, 0, key);
        return key;
    }

    private void Align(ParsingEvent? at)
    {
        if (!keepLines || at is null)
            return;
        for (; _line < at.Start.Line; _line++)
        {
            _json.Add('\n');
            _lineStart = _json.Count;
        }

        // A block has no bracket in YAML, so the one of JSON goes before its column.
        var column = at.Start.Column - (at is MappingStart { Style: MappingStyle.Block } ? 2 : 1);
        while (_json.Count - _lineStart < column)
            _json.Add(' ');
    }

    private NodeEvent Node(int depth, int nodes = 1)
    {
        var node = _parser.Consume<NodeEvent>();
        Count(node, nodes, depth, length: 0);
        return node.Tag.IsEmpty || node.Tag.Value.Length <= LongestTag ? node : throw TooLarge(node, LongestTag, "characters in a tag");
    }

    /// <summary>An anchor is known only once its value has ended, so nothing can contain itself.</summary>
    private Anchored Find(AnchorAlias alias) =>
        _anchors.GetValueOrDefault(alias.Value) ?? throw Refusal(alias, "the alias names no value that ends before it.");

    private void Write(ParsingEvent at, JsonValue? value)
    {
        var text = value?.ToJsonString(Unescaped) ?? "null";
        Count(at, nodes: 0, depth: 0, text.Length);
        _json.AddRange(text.AsSpan());
    }

    private void Count(ParsingEvent at, int nodes, int depth, int length)
    {
        if (depth > MostDepth)
            throw TooLarge(at, MostDepth, "levels of nesting");
        if ((_nodes += nodes) > MostNodes)
            throw TooLarge(at, MostNodes, "values");
        if (_json.Count + length > CanonicalJson.MaxLength)
            throw TooLarge(at, CanonicalJson.MaxLength, "characters");
    }

    private static FormatException TooLarge(ParsingEvent at, int most, string what) =>
        Refusal(at, string.Create(CultureInfo.InvariantCulture,
            $"the YAML document is too large. At most {most} {what} are read, aliases expanded."));

    private static FormatException Refusal(ParsingEvent at, string why) =>
        new(string.Create(CultureInfo.InvariantCulture, $"Line {at.Start.Line}, column {at.Start.Column}: {why}"));

    /// <summary>Where a named value stands in the output, and what repeating it costs.</summary>
    private sealed record Anchored(int Start, int Length, int Nodes, int Height, string? Text);
}
