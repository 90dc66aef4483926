using System.Collections;
using System.Globalization;
using System.Resources;

namespace ClusterPortal.Shared.Contracts;

/// <summary>
/// The stable key of each <see cref="Sentence"/>, from MessageCatalog.resx. An argument keeps its number there when a rewording moves it:
/// <c>Stop {1} on {0}</c> is the entry for <c>$"Stop {group} on {node}"</c>.
/// </summary>
public static class MessageCatalog
{
    private static readonly Lazy<Dictionary<string, (string Key, int[] Order)>> ByTemplate = new(() =>
        Read(typeof(MessageCatalog), CultureInfo.InvariantCulture)
            .DistinctBy(e => InSourceOrder(e.Value), StringComparer.Ordinal) // a duplicate fails a test, and must not stop reports
            .ToDictionary(e => InSourceOrder(e.Value), e => (e.Key, Placeholders(e.Value)), StringComparer.Ordinal));

    /// <summary>The texts by key that the resources named after a type hold for exactly that culture.</summary>
    public static Dictionary<string, string> Read(Type resources, CultureInfo culture) =>
        (new ResourceManager(resources).GetResourceSet(culture, createIfNotExists: true, tryParents: false)?.Cast<DictionaryEntry>() ?? [])
        .ToDictionary(e => (string)e.Key, e => (string)e.Value!, StringComparer.Ordinal);

    /// <summary>The argument numbers of a wording in the order in which they appear.</summary>
    public static int[] Placeholders(string wording)
    {
        return [.. wording.Split('{').Skip(1).Where(rest => rest is [>= '0' and <= '9', '}', ..]).Select(rest => rest[0] - '0')];
    }

    /// <summary>A wording as <see cref="Sentence.Template"/> has it: with the arguments numbered from left to right.</summary>
    public static string InSourceOrder(string wording)
    {
        var order = Placeholders(wording);
        return Sentence.Fill(wording, [.. order.Select((_, argument) => $"{{{Array.IndexOf(order, argument)}}}")]);
    }

    /// <summary>Null if the catalog does not have that template.</summary>
    internal static KeyedMessage? Find(string template, IEnumerable<KeyedMessage> arguments) =>
        ByTemplate.Value.TryGetValue(template, out var entry)
            ? new()
            {
                Key = entry.Key,
                Args = entry.Order.Length == 0 ? null : [.. arguments.Zip(entry.Order).OrderBy(a => a.Second).Select(a => a.First)],
            }
            : null;
}
