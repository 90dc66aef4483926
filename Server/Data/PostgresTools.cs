using System.Diagnostics;
using System.Globalization;

namespace ClusterPortal.Server.Data;

/// <summary>Finds the installed versions of PostgreSQL's programs.</summary>
internal static class PostgresTools
{
    private const string Debian = "/usr/lib/postgresql";

    public static IEnumerable<string> Folders =>
    [
        Environment.GetEnvironmentVariable("PG_BIN") ?? "",
        .. (Directory.Exists(Debian) ? Directory.GetDirectories(Debian) : []).Select(version => Path.Combine(version, "bin")),
        .. Directory.GetDirectories("/usr", "pgsql-*").Select(version => Path.Combine(version, "bin")),
        .. Environment.GetEnvironmentVariable("PATH")?.Split(':') ?? [],
    ];

    /// <summary>
    /// The server's own major version first, then newer ones. An older tool refuses the server, and a newer one writes archives and
    /// statements that the server's version may not understand.
    /// </summary>
    /// <exception cref="InvalidOperationException">There is none.</exception>
    public static async Task<IReadOnlyList<(string Path, int Major)>> ForAsync(
        string program, int server, IEnumerable<string> folders, CancellationToken cancellationToken)
    {
        var found = (await InstalledAsync(program, folders, cancellationToken)).FindAll(tool => tool.Major >= server);
        return found.Count > 0 ? [.. found.OrderBy(tool => tool.Major)] : throw new InvalidOperationException(
            $"{program} {server} is not installed. Install the client of PostgreSQL {server}, or set PG_BIN to its directory.");
    }

    /// <summary>The major version that has created a private database; null: there is none yet.</summary>
    public static int? VersionIn(string directory)
    {
        var file = Path.Combine(directory, "data", "PG_VERSION");
        return File.Exists(file) && int.TryParse(File.ReadAllText(file), CultureInfo.InvariantCulture, out var major) ? major : null;
    }

    /// <summary>The folder of the server's programs of exactly this version, because no other can read its data.</summary>
    /// <exception cref="InvalidOperationException">It is not installed.</exception>
    public static async Task<string> ServerAsync(int major, CancellationToken cancellationToken)
    {
        var servers = await InstalledAsync("postgres", Folders, cancellationToken);
        return Path.GetDirectoryName(servers.Find(server => server.Major == major).Path) ?? throw new InvalidOperationException(
            $"The portal's database needs PostgreSQL {major}. Install its server package again or set PG_BIN to its directory, and then "
            + "run \"clusterportal-server upgrade-database\". If you cannot get it, restore a backup: see the manual's page \"portal\".");
    }

    /// <summary>The newest installed server, if it is newer than the private database in this directory; otherwise null.</summary>
    public static async Task<(string Bin, int Major)?> SuccessorAsync(string directory, CancellationToken cancellationToken)
    {
        var own = VersionIn(directory);
        var newer = (await InstalledAsync("postgres", Folders, cancellationToken)).FindAll(server => server.Major > own);
        if (newer.Count == 0)
            return null;
        var (path, major) = newer.MaxBy(server => server.Major);
        return (Path.GetDirectoryName(path)!, major);
    }

    /// <summary>Null: it failed.</summary>
    public static async Task<string?> OutputAsync(string path, string[] arguments, CancellationToken cancellationToken)
    {
        using var process = Process.Start(new ProcessStartInfo(path, arguments)
        {
            UseShellExecute = false,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })!;
        var streams = await Task.WhenAll(
            process.StandardOutput.ReadToEndAsync(cancellationToken), process.StandardError.ReadToEndAsync(cancellationToken));
        await process.WaitForExitAsync(cancellationToken);
        return process.ExitCode == 0 ? streams[0] : null;
    }

    private static async Task<List<(string Path, int Major)>> InstalledAsync(
        string program, IEnumerable<string> folders, CancellationToken cancellationToken)
    {
        var found = new List<(string Path, int Major)>();
        foreach (var path in folders.Where(f => f.Length > 0).Select(f => Path.Combine(f, program)).Where(File.Exists))
        {
            // For example "pg_dump (PostgreSQL) 15.18 (Debian 15.18-0+deb12u1)".
            if (await OutputAsync(path, ["--version"], cancellationToken) is { } text && text.Split(' ') is [_, _, var version, ..]
                && int.TryParse(string.Concat(version.TakeWhile(char.IsAsciiDigit)), CultureInfo.InvariantCulture, out var major))
                found.Add((path, major));
        }

        return found;
    }
}
