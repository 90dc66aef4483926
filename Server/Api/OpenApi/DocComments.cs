using System.Reflection;
using System.Text.Json;
using System.Xml.Linq;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Api.OpenApi;

/// <summary>The XML comments of the contracts as Markdown, with the names and words that the JSON has.</summary>
internal static class DocComments
{
    private static readonly Assembly Contracts = typeof(ClusterStatus).Assembly;

    private static readonly ILookup<string, XElement> Members = new[] { Contracts, typeof(DocComments).Assembly }
        .Select(assembly => Path.Combine(AppContext.BaseDirectory, assembly.GetName().Name + ".xml")).Where(File.Exists)
        .SelectMany(file => XDocument.Load(file, LoadOptions.PreserveWhitespace).Descendants("member"))
        .ToLookup(member => member.Attribute("name")!.Value, StringComparer.Ordinal);

    /// <param name="member">The compiler copies the comment of a record's parameter to its property.</param>
    public static string? Of(MemberInfo member)
    {
        var comment = Parts(member).FirstOrDefault(part => part.Name.LocalName is "summary" or "value");
        return comment is null ? null : string.Join(' ', Content(comment).Split([' ', '\n'], StringSplitOptions.RemoveEmptyEntries));
    }

    public static IEnumerable<XElement> Parts(MemberInfo member)
    {
        var id = member is Type type ? $"T:{type.FullName}"
            : $"{(member is FieldInfo ? 'F' : 'P')}:{member.DeclaringType!.FullName}.{member.Name}";
        return Members[id.Replace('+', '.')].Elements();
    }

    private static string Content(XElement element) => string.Concat(element.Nodes().Select(Text));

    private static string Text(XNode node) => node switch
    {
        XText text => text.Value,
        XElement link when (link.Attribute("cref") ?? link.Attribute("name")) is { } target => Named(target.Value),
        XElement link when link.Attribute("href") is { } page => $"[{Content(link)}]({page.Value})",
        XElement code => $"`{code.Value}`",
        _ => "",
    };

    /// <summary>A class of constants stands for its words.</summary>
    private static string Named(string target)
    {
        var name = target.Split('(')[0].Split('.')[^1];
        if (!target.StartsWith("T:", StringComparison.Ordinal))
            return $"`{JsonNamingPolicy.CamelCase.ConvertName(name)}`";
        return Contracts.GetType(target[2..]) is { IsAbstract: true, IsSealed: true } words
            ? string.Join(", ", words.GetFields().Where(f => f.IsLiteral).Select(f => f.GetRawConstantValue()).OfType<string>())
            : name;
    }
}
