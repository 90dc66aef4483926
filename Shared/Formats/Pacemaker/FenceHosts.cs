namespace ClusterPortal.Shared.Formats.Pacemaker;

/// <summary>Pacemaker's lists and maps of host names.</summary>
internal static class FenceHosts
{
    /// <summary><c>a b,c</c> as a list, or <c>a:1;b=2,3</c> as a map, in whose values a backslash protects a space.</summary>
    public static IEnumerable<(string Node, string Value)> Entries(string? text, bool isMap)
    {
        char[] separators = isMap ? [';', ' ', '\t'] : [';', ',', ' ', '\t'];
        return (text ?? "").Replace("\\ ", "\0", StringComparison.Ordinal).Split(separators, StringSplitOptions.RemoveEmptyEntries)
            .Select(entry => entry.Replace('\0', ' ').Split([':', '='], isMap ? 2 : 1))
            .Where(parts => parts.Length == (isMap ? 2 : 1)).Select(parts => (parts[0], parts[^1]));
    }
}
