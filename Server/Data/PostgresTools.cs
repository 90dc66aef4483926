using System.Diagnostics;
using System.Globalization;

namespace ClusterPortal.Server.Data;

/// <summary>Finds the installed versions of pg_dump or pg_restore that can talk to a server.</summary>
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
        var found = new List<(string Path, int Major)>();
        foreach (var path in folders.Where(f => f.Length > 0).Select(f => Path.Combine(f, program)).Where(File.Exists))
        {
            // For example "pg_dump (PostgreSQL) 15.18 (Debian 15.18-0+deb12u1)".
            if (await OutputAsync(path, ["--version"], cancellationToken) is { } text && text.Split(' ') is [_, _, var version, ..]
                && int.TryParse(string.Concat(version.TakeWhile(char.IsAsciiDigit)), CultureInfo.InvariantCulture, out var major)
                && major >= server)
                found.Add((path, major));
        }

        return found.Count > 0 ? [.. found.OrderBy(tool => tool.Major)] : throw new InvalidOperationException(
            $"{program} {server} is not installed. Install the client of PostgreSQL {server}, or set PG_BIN to its directory.");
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
}
