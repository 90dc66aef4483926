using System.Text.RegularExpressions;
using System.Xml;
using ClusterPortal.Shared.Formats.Common;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Formats.Pacemaker;

/// <summary>Reads the CIB as XML. It never reads a DTD or anything outside the text.</summary>
internal static partial class CibXml
{
    public const int MaxDepth = 32;

    /// <summary>Outside the status section, which is skipped.</summary>
    public const int MaxElements = 100_000;

    private const int MaxAttributes = 64;

    /// <param name="text">Its line N is <c>lines[N - 1]</c>, with the same columns.</param>
    /// <returns>Null after an error.</returns>
    public static CibElement? Read(string text, IReadOnlyList<SourceLine> lines)
    {
        foreach (var line in lines)
            HideSecrets(line);
        foreach (var (line, bare) in lines.Zip(Comment().Replace(text, Blanked).Split('\n')))
            line.WithoutXmlComments = bare;
        // White space before the XML declaration is common in pasted text, and an error in XML.
        text = Declaration().Replace(text, Blanked);
        var settings = new XmlReaderSettings { DtdProcessing = DtdProcessing.Prohibit, XmlResolver = null, IgnoreWhitespace = true };
        try
        {
            using var reader = XmlReader.Create(new StringReader(text), settings);
            if (Tree(reader, lines) is { } root)
            {
                CibUpgrade.Apply(root);
                foreach (var line in lines.Except(root.Descendants().Prepend(root).SelectMany(e => e.Lines)).Where(l => !l.Said))
                    line.IsComment = true;
                return root;
            }
        }
        catch (XmlException e)
        {
            // The parser's own message may quote a password.
            var doctype = lines.FirstOrDefault(l => l.Text.Contains("<!DOCTYPE", StringComparison.Ordinal));
            if (doctype is not null)
                doctype.Error(1, $"XML with a DOCTYPE is not read. Import the output of \"cibadmin --query\".");
            else
                PlaceOf(lines, e.LineNumber, e.LinePosition).Error($"The XML is not well-formed here. Export the CIB again.");
        }

        foreach (var line in lines.Where(l => !l.Said && l.Text.Trim().Length > 0))
            line.Ignored($"Not imported.");
        return null;
    }

    private static string Blanked(Match match) => string.Concat(match.Value.Select(c => c == '\n' ? c : ' '));

    private static CibElement? Tree(XmlReader reader, IReadOnlyList<SourceLine> lines)
    {
        var position = (IXmlLineInfo)reader;
        Place Here() => PlaceOf(lines, position.LineNumber, position.LinePosition);
        var (open, count) = (new Stack<CibElement>(), 0);
        CibElement? root = null;
        while (reader.Read())
        {
            var inStatus = open.TryPeek(out var parent) && parent.Tag is "status";
            if (reader.Depth > MaxDepth || count > MaxElements || reader.AttributeCount > MaxAttributes)
            {
                Here().Error($"The XML exceeds a limit: {MaxDepth} levels, {MaxElements} elements or {MaxAttributes} attributes in one.");
                return null;
            }

            if (reader.NodeType is XmlNodeType.Element && !inStatus)
            {
                var (element, empty) = (new CibElement(reader.Name, Here()), reader.IsEmptyElement);
                count++;
                while (reader.MoveToNextAttribute())
                {
                    element.Set(reader.Name, reader.Value, Here());
                    element.Lines.Add(Here().Line);
                }

                root ??= element;
                parent?.Add(element);
                if (element.Tag is "nvpair" && Secrets.IsSecret(element.Name) && element.At("value").Line != element.At("name").Line)
                    HideValue(element.At("value"));
                if (!empty)
                    open.Push(element);
            }
            else if (reader is { NodeType: XmlNodeType.Element, Name: "nvpair" } && reader["name"] is { } transient)
                parent!.Set(transient, ""); // all that is kept of the status: the names of the attributes that agents have set
            else if (reader.NodeType is XmlNodeType.EndElement && reader.Depth == open.Count - 1)
            {
                var first = inStatus ? parent!.Place.Line.Number : Here().Line.Number;
                open.Pop().Lines.AddRange(Between(lines, first, Here().Line.Number));
            }
            else if (reader.NodeType is XmlNodeType.Text or XmlNodeType.CDATA && !inStatus)
                Here().Warn($"Text between XML elements has no meaning in a CIB, and is skipped.");
        }

        return root;
    }

    private static IEnumerable<SourceLine> Between(IReadOnlyList<SourceLine> lines, int first, int last) =>
        lines.Skip(first - lines[0].Number).Take(last - first + 1).Where(l => l.Text.Trim().Length > 0);

    private static Place PlaceOf(IReadOnlyList<SourceLine> lines, int line, int column) =>
        new(lines[Math.Clamp(line, 1, lines.Count) - 1], Math.Max(1, column));

    /// <summary>By the text alone, because the report also shows comments and the lines after a syntax error.</summary>
    private static void HideSecrets(SourceLine line)
    {
        foreach (var tag in Pair().Matches(line.Text).Cast<Match>())
        {
            var attributes = Attribute().Matches(tag.Value);
            if (!attributes.Any(a => a.Groups["name"].Value is "name" && Secrets.IsSecret(a.Groups["value"].Value)))
                continue;
            foreach (var value in attributes.Where(a => a.Groups["name"].Value is "value").Select(a => a.Groups["value"]))
                line.Secret(tag.Index + value.Index + 1, value.Length);
        }
    }

    /// <summary>For an nvpair whose name and value are on different lines.</summary>
    private static void HideValue(Place at)
    {
        if (Attribute().Match(at.Line.Text, Math.Min(at.Column - 1, at.Line.Text.Length)).Groups["value"] is { Success: true } value)
            at.Line.Secret(value.Index + 1, value.Length);
    }

    [GeneratedRegex(@"<!--.*?(-->|\z)", RegexOptions.ExplicitCapture | RegexOptions.Singleline, 10_000)]
    private static partial Regex Comment();

    [GeneratedRegex(@"\A\s*<\?xml[^>]{0,200}>", RegexOptions.ExplicitCapture, 10_000)]
    private static partial Regex Declaration();

    [GeneratedRegex("""(?>[^<>"']+|"[^"]*"?|'[^']*'?)+""", RegexOptions.ExplicitCapture, 10_000)]
    private static partial Regex Pair();

    [GeneratedRegex("""\b(?<name>name|value)\s{0,9}=\s{0,9}("(?<value>[^"]*)|'(?<value>[^']*))""", RegexOptions.ExplicitCapture, 10_000)]
    private static partial Regex Attribute();
}
