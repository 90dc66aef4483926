using System.Diagnostics;
using System.Globalization;
using Npgsql;

namespace ClusterPortal.Server.Data;

/// <summary>The whole database in one file and back, by PostgreSQL's own pg_dump and pg_restore.</summary>
public static class DatabaseDump
{
    /// <summary>Writes beside the file first: one that is there is replaced by a whole one, or not at all.</summary>
    public static async Task<int> WriteAsync(string connectionString, string file, CancellationToken cancellationToken)
    {
        var written = Path.GetFullPath(file) + ".new";
        await using (new FileStream(written, new FileStreamOptions { Mode = FileMode.Create, Access = FileAccess.Write, UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite }))
        {
            // It holds who may do what: for its owner alone from the first byte.
        }

        var exit = await RunAsync(connectionString, "pg_dump", ["--format=custom", "--file=" + written], cancellationToken);
        if (exit == 0)
            File.Move(written, file, overwrite: true);
        else
            File.Delete(written);
        return exit;
    }

    /// <summary>Only into a database without clusters: nothing is written over.</summary>
    public static async Task<int> ReadAsync(string connectionString, string file, CancellationToken cancellationToken)
    {
        if (!File.Exists(file))
            throw new InvalidOperationException($"There is no file {file}.");
        await using var connection = new NpgsqlConnection(connectionString);
        await connection.OpenAsync(cancellationToken);
        await using var holds =
            new NpgsqlCommand("SELECT coalesce(to_regclass('clusters'), to_regclass('public.clusters')) IS NOT NULL", connection);
        if ((bool)(await holds.ExecuteScalarAsync(cancellationToken))!)
            throw new InvalidOperationException("This database already contains a portal's data. Restore into an empty one: another DataDirectory, or a new database.");
        return await RunAsync(connectionString, "pg_restore", ["--exit-on-error", "--single-transaction", "--no-owner", "--dbname=" + connection.Database, Path.GetFullPath(file)], cancellationToken);
    }

    private static async Task<int> RunAsync(string connectionString, string program, string[] arguments, CancellationToken cancellationToken)
    {
        var start = new ProcessStartInfo(Find(program), arguments) { UseShellExecute = false };
        var scratch = Directory.CreateTempSubdirectory("clusterportal-");
        try
        {
            foreach (var (name, value) in LibpqEnvironment.Of(connectionString, scratch.FullName))
                start.Environment[name] = value;
            using var process = Process.Start(start) ?? throw new InvalidOperationException($"{program} did not start.");
            await process.WaitForExitAsync(cancellationToken);
            return process.ExitCode;
        }
        finally
        {
            scratch.Delete(recursive: true);
        }
    }

    /// <summary>The newest version first: pg_dump refuses a newer server.</summary>
    private static string Find(string program)
    {
        const string Debian = "/usr/lib/postgresql";
        var versions = (Directory.Exists(Debian) ? Directory.GetDirectories(Debian) : [])
            .OrderByDescending(d => double.TryParse(Path.GetFileName(d), CultureInfo.InvariantCulture, out var version) ? version : 0);
        string?[] folders =
        [
            Environment.GetEnvironmentVariable("PG_BIN"),
            .. versions.Select(d => Path.Combine(d, "bin")),
            .. Environment.GetEnvironmentVariable("PATH")?.Split(':') ?? [],
        ];
        return folders.Where(f => !string.IsNullOrEmpty(f)).Select(f => Path.Combine(f!, program)).FirstOrDefault(File.Exists)
            ?? throw new InvalidOperationException(
            $"{program} is not installed. Install PostgreSQL's client, or set PG_BIN to its directory.");
    }
}
