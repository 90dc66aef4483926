namespace ClusterPortal.Agent.Host.Directing;

/// <summary>What the administrator has configured in sysctl.d(5) and sysctl.conf(5).</summary>
internal sealed class SysctlFiles(string root = "/")
{
    /// <summary>Of files with the same name, the first folder's counts.</summary>
    private static readonly string[] Folders =
        ["etc/sysctl.d", "run/sysctl.d", "usr/local/lib/sysctl.d", "usr/lib/sysctl.d", "lib/sysctl.d"];

    /// <summary>The value that <c>sysctl --system</c> would leave; null: no readable file has the setting.</summary>
    /// <param name="name">With slashes.</param>
    public string? Find(string name) => Folders
        .SelectMany(folder => Readable(() => Directory.GetFiles(Path.Combine(root, folder), "*.conf")))
        .DistinctBy(Path.GetFileName, StringComparer.Ordinal)
        .OrderBy(Path.GetFileName, StringComparer.Ordinal)
        .Append(Path.Combine(root, "etc/sysctl.conf"))
        .SelectMany(file => Readable(() => File.ReadAllLines(file)))
        .Select(line => line.Split('=', 2, StringSplitOptions.TrimEntries))
        .LastOrDefault(parts => parts is [var key, _] && key.TrimStart('-', '/').Replace('.', '/') == name)?[1];

    private static string[] Readable(Func<string[]> read)
    {
        try
        {
            return read();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }
}
