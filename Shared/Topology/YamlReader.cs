using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace ClusterPortal.Shared.Topology;

/// <summary>Reads YAML event by event, so that every limit applies before more is read.</summary>
internal sealed class YamlReader(string yaml)
{
    private const int MostNodes = 1_000_000;
    private const int MostDepth = 32;
    private const int LongestTag = 256; // a %TAG prefix is copied into every node that uses it
    private const string OneDocument = "The input must contain exactly one YAML document.";

    private readonly Parser _parser = new(new StringReader(yaml));
    private readonly Dictionary<AnchorName, Anchored> _anchors = [];
    private int _nodes;
    private int _length;

    /// <summary>The deepest level within the value that is being read.</summary>
    private int _deepest;

    public YamlValue Read()
    {
        YamlValue? document = null;
        _parser.Consume<StreamStart>();
        while (_parser.TryConsume<DocumentStart>(out _))
        {
            var value = Value(depth: 0);
            if (value is not YamlScalar { Text: "", Style: ScalarStyle.Plain })
                document = document is null ? value : throw YamlValue.Refusal(value.At, "a second document begins here. " + OneDocument);
            _parser.Consume<DocumentEnd>();
        }

        return document ?? throw new FormatException(OneDocument);
    }

    /// <summary>The common causes that the parser does not name, or reports at the wrong line; null for any other.</summary>
    public FormatException? Explain(YamlException error)
    {
        // A key without its colon and space is read as a plain value that runs on into the next line.
        var first = _parser.Current switch
        {
            null or DocumentStart => 0,
            Scalar { Style: not ScalarStyle.Plain } text => text.End.Line,
            var other => other.Start.Line,
        };
        var last = error.Message.Contains(" tab ", StringComparison.Ordinal) ? long.MaxValue : error.End.Line;
        using var lines = new StringReader(yaml);
        for (var number = 1; number <= last && lines.ReadLine() is { } line; number++)
        {
            if (number >= first && Cause(line) is var (index, why))
                return YamlValue.Refusal(new Mark(0, number, index + 1), "this is not YAML. " + why);
        }

        return null;
    }

    private static (int Index, string Why)? Cause(string line)
    {
        var text = line.TrimStart(' ');
        var odd = line.Split('#', '"', '\'')[0].AsSpan().IndexOfAny("\u00a0\u3000\uff1a");
        return text switch
        {
            ['\t', ..] => (line.Length - text.Length, "The line is indented with a tab; use spaces."),
            ['`', '`', '`', ..] => (line.Length - text.Length, "Remove the lines of the Markdown code fence."),
            _ when odd >= 0 => (odd, "Replace the no-break or full-width character with a plain space or colon."),
            _ => null,
        };
    }

    private YamlValue Value(int depth, int counts = 1)
    {
        if (_parser.TryConsume<AnchorAlias>(out var alias))
        {
            // An anchor is known only once its value has ended, so nothing can contain itself.
            var named = _anchors.GetValueOrDefault(alias.Value)
                ?? throw YamlValue.Refusal(alias.Start, "the alias names no value that ends before it.");
            Count(alias.Start, named.Nodes, depth + named.Height, named.Length);
            return named.Value with { At = alias.Start };
        }

        var (nodes, length, deepest) = (_nodes, _length, _deepest);
        var node = _parser.Consume<NodeEvent>();
        _deepest = depth;
        Count(node.Start, counts, depth, (node as Scalar)?.Value.Length ?? 0);
        if (!node.Tag.IsEmpty && node.Tag.Value.Length > LongestTag)
            throw YamlValue.TooLarge(node.Start, LongestTag, "characters in a tag");
        YamlValue value = node switch
        {
            Scalar scalar => new YamlScalar(node.Start, scalar.Value, scalar.Style),
            MappingStart mapping => new YamlMapping(node.Start, Members(depth + 1), mapping.Style is MappingStyle.Block),
            _ => new YamlSequence(node.Start, Items(depth + 1)),
        };
        if (!node.Anchor.IsEmpty)
            _anchors[node.Anchor] = new Anchored(value, _length - length, Math.Max(1, _nodes - nodes), _deepest - depth);
        _deepest = Math.Max(_deepest, deepest);
        return value;
    }

    private List<YamlValue> Items(int depth)
    {
        var items = new List<YamlValue>();
        while (!_parser.TryConsume<SequenceEnd>(out _))
            items.Add(Value(depth));
        return items;
    }

    private List<(YamlScalar Key, YamlValue Value)> Members(int depth)
    {
        var (members, keys) = (new List<(YamlScalar, YamlValue)>(), new HashSet<string>(StringComparer.Ordinal));
        (int Index, IReadOnlyList<YamlValue> Sources) merge = (0, []);
        while (!_parser.TryConsume<MappingEnd>(out _))
        {
            var at = _parser.Current!;
            if (at is not (Scalar or AnchorAlias) || Value(depth, counts: 0) is not YamlScalar key)
                throw YamlValue.Refusal(at.Start, "a key must be text, not a list or a mapping.");
            if (!keys.Add(key.Text))
                throw YamlValue.Refusal(at.Start, "this is not YAML. The key is given twice.");
            var value = Value(depth);
            if (key is { Text: "<<", Style: ScalarStyle.Plain } && value is not YamlScalar)
                merge = (members.Count, (value as YamlSequence)?.Items ?? [value]);
            else
                members.Add((key, value));
        }

        // The mapping's own keys win, wherever they stand, and then the earlier source.
        members.InsertRange(merge.Index, [.. merge.Sources.SelectMany(Merged).Where(member => keys.Add(member.Key.Text))]);
        return members;
    }

    private static IEnumerable<(YamlScalar Key, YamlValue Value)> Merged(YamlValue source) => source is YamlMapping mapping
        ? mapping.Members.Select(member => (member.Key with { At = source.At }, member.Value))
        : throw YamlValue.Refusal(source.At, "<< takes a mapping or a list of mappings.");

    private void Count(Mark at, int nodes, int depth, int length)
    {
        if ((_deepest = Math.Max(_deepest, depth)) > MostDepth)
            throw YamlValue.TooLarge(at, MostDepth, "levels of nesting");
        if ((_nodes += nodes) > MostNodes)
            throw YamlValue.TooLarge(at, MostNodes, "values");
        if ((_length += length) > CanonicalJson.MaxLength)
            throw YamlValue.TooLarge(at, CanonicalJson.MaxLength, "characters");
    }

    /// <summary>A named value, and what repeating it costs.</summary>
    private sealed record Anchored(YamlValue Value, int Length, int Nodes, int Height);
}
