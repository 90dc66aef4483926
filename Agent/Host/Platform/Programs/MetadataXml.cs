using System.Globalization;
using System.Xml;
using System.Xml.Linq;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Platform.Programs;

/// <summary>Reads the XML in which OCF and fence agents describe themselves (OCF Resource Agent API 1.1; FenceAgentAPI.md).</summary>
public static class MetadataXml
{
    private const int MostEntries = 256;
    private const int LongestText = 200;

    /// <summary>Null if the text is not such a document.</summary>
    public static AgentMetadata? Read(string text)
    {
        try
        {
            // OCF agents name a DTD that is not beside them.
            var settings = new XmlReaderSettings { DtdProcessing = DtdProcessing.Ignore, XmlResolver = null };
            using var reader = XmlReader.Create(new StringReader(text.TrimStart()), settings);
            var root = XElement.Load(reader);
            return root.Name != "resource-agent" ? null : new AgentMetadata(
                Attribute(root, "shortdesc") ?? Summary(root),
                [.. Named(root, "parameter").Select(Parameter).DistinctBy(p => p.Name, StringComparer.Ordinal)],
                [.. Named(root, "action").Select(Action)]);
        }
        catch (XmlException)
        {
            return null;
        }
    }

    private static IEnumerable<XElement> Named(XElement root, string name) =>
        root.Descendants(name).Where(e => Attribute(e, "name") is not null).Take(MostEntries);

    private static AgentParameter Parameter(XElement element)
    {
        var content = element.Element("content");
        var choices = content?.Elements("option").Select(o => Attribute(o, "value")).OfType<string>().Take(MostEntries) ?? [];
        return new(Attribute(element, "name")!, Attribute(content, "type") ?? "string", Summary(element), [.. choices])
        {
            Required = IsSet(element, "required"),
            Default = Attribute(content, "default"),
            Deprecated = IsSet(element, "deprecated") || element.Element("deprecated") is not null,
            Replaces = Attribute(element, "obsoletes"),
        };
    }

    private static AgentAction Action(XElement element) => new(Attribute(element, "name")!, Milliseconds(Attribute(element, "timeout")))
    {
        OnTarget = IsSet(element, "on_target"),
        Automatic = IsSet(element, "automatic"),
    };

    private static int? Milliseconds(string? time)
    {
        var digits = string.Concat((time ?? "").TakeWhile(char.IsAsciiDigit));
        var unit = time?[digits.Length..].Trim() switch
        {
            "ms" or "msec" => 1,
            "" or "s" or "sec" => 1_000,
            "m" or "min" => 60_000,
            "h" or "hr" => 3_600_000,
            _ => 0,
        };
        return unit > 0 && int.TryParse(digits, CultureInfo.InvariantCulture, out var n) && n <= int.MaxValue / unit ? n * unit : null;
    }

    private static string Summary(XElement element)
    {
        var text = string.Concat(element.Element("shortdesc")?.Nodes().OfType<XText>().Select(t => t.Value) ?? []);
        return Shortened(string.Join(' ', text.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries)));
    }

    private static string? Attribute(XElement? element, string name) =>
        element?.Attribute(name)?.Value is { Length: > 0 } value ? Shortened(value) : null;

    private static string Shortened(string text) =>
        text.Length <= LongestText ? text : text[..(char.IsLowSurrogate(text[LongestText]) ? LongestText - 1 : LongestText)] + "…";

    private static bool IsSet(XElement element, string attribute) => Attribute(element, attribute) is "1" or "true";
}
