using System.Globalization;
using ClusterPortal.Agent.Linux;

namespace ClusterPortal.Agent.Host.Resources.Kinds;

/// <summary>The numbers of routing tables, whose names iproute2 keeps in files.</summary>
internal static class RoutingTables
{
    private static readonly string[] Folders = ["/etc/iproute2", "/usr/share/iproute2"];

    /// <summary>Null: this node does not know the name.</summary>
    public static uint? Number(long? number, string? name)
    {
        if (name is null)
            return (uint)(number ?? NetworkRoute.MainTable);
        return Folders.SelectMany(Lines).Select(line => line.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries))
            .Where(words => words.Length > 1 && words[1] == name).Select(words => Parse(words[0])).FirstOrDefault(id => id is not null);
    }

    private static uint? Parse(string text) =>
        (text.StartsWith("0x", StringComparison.Ordinal)
            ? uint.TryParse(text.AsSpan(2), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var id)
            : uint.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out id)) ? id : null;

    private static List<string> Lines(string folder)
    {
        try
        {
            var more = Directory.Exists(folder + "/rt_tables.d") ? Directory.GetFiles(folder + "/rt_tables.d", "*.conf") : [];
            return [.. more.Prepend(folder + "/rt_tables").Where(File.Exists).SelectMany(File.ReadLines)];
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }
}
