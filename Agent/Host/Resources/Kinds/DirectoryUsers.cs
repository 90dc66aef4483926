using System.Globalization;

namespace ClusterPortal.Agent.Host.Resources.Kinds;

/// <summary>A process that keeps a file system busy.</summary>
internal readonly record struct DirectoryUser(int Process, string Name)
{
    public override string ToString() => $"{Name} ({Process})";
}

/// <summary>
/// Who has a file, its working folder or its program below a directory, by the links in /proc (as fuser -m finds them). The directory itself is
/// never touched: behind a dead NFS server that would hang.
/// </summary>
internal static class DirectoryUsers
{
    private static readonly string[] Own = ["/cwd", "/root", "/exe"];

    public static IReadOnlyList<DirectoryUser> Of(string directory)
    {
        var users = new List<DirectoryUser>();
        foreach (var folder in Directory.EnumerateDirectories("/proc"))
        {
            if (!int.TryParse(Path.GetFileName(folder), NumberStyles.None, CultureInfo.InvariantCulture, out var process) || process == Environment.ProcessId)
                continue;
            try
            {
                if (Links(folder).Any(l => IsBelow(l, directory)) || File.ReadLines(folder + "/maps").Any(l => l.IndexOf('/', StringComparison.Ordinal) is >= 0 and var at && IsBelow(l[at..], directory)))
                    users.Add(new DirectoryUser(process, File.ReadAllText(folder + "/comm").Trim()));
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                // It ended while it was looked at.
            }
        }

        return users;
    }

    /// <summary>The names come from fdinfo: to list fd itself, .NET would stat each link's target.</summary>
    private static IEnumerable<string> Links(string folder) =>
        Own.Concat(Directory.EnumerateFiles(folder + "/fdinfo").Select(info => "/fd/" + Path.GetFileName(info)))
            .Select(link => new FileInfo(folder + link).LinkTarget).OfType<string>();

    private static bool IsBelow(string path, string directory) =>
        path.StartsWith(directory, StringComparison.Ordinal) && (path.Length == directory.Length || path[directory.Length] == '/');
}
