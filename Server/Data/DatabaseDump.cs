using System.Diagnostics;
using Npgsql;

namespace ClusterPortal.Server.Data;

/// <summary>The whole database in one file and back, by PostgreSQL's own pg_dump and pg_restore.</summary>
public static class DatabaseDump
{
    /// <summary>Writes beside the file first: one that is there is replaced by a whole one, or not at all.</summary>
    public static async Task<int> WriteAsync(string connectionString, string file, CancellationToken cancellationToken)
    {
        await using var connection = new NpgsqlConnection(connectionString);
        await connection.OpenAsync(cancellationToken);
        var server = connection.PostgreSqlVersion.Major;
        var (tool, major) = (await PostgresTools.ForAsync("pg_dump", server, PostgresTools.Folders, cancellationToken))[0];
        if (major != server)
        {
            await Console.Error.WriteLineAsync($"Warning: the database is PostgreSQL {server}, but pg_dump is {major}. You may need "
                + $"PostgreSQL {major} to restore this backup. Install the client of PostgreSQL {server}, and back up again.",
                cancellationToken);
        }

        var written = Path.GetFullPath(file) + ".new";
        await using (new FileStream(written, new FileStreamOptions { Mode = FileMode.Create, Access = FileAccess.Write, UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite }))
        {
            // It holds who may do what: for its owner alone from the first byte.
        }

        var exit = await RunAsync(connectionString, tool, ["--format=custom", "--file=" + written], cancellationToken);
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
        var archive = Path.GetFullPath(file);
        return await RunAsync(connectionString, await ReaderOfAsync(archive, connection.PostgreSqlVersion.Major, cancellationToken),
            ["--exit-on-error", "--single-transaction", "--no-owner", "--dbname=" + connection.Database, archive], cancellationToken);
    }

    /// <summary>A newer pg_dump may have written the archive. If no tool reads it, the newest one says why.</summary>
    private static async Task<string> ReaderOfAsync(string archive, int server, CancellationToken cancellationToken)
    {
        var tools = await PostgresTools.ForAsync("pg_restore", server, PostgresTools.Folders, cancellationToken);
        foreach (var (tool, _) in tools)
        {
            if (await PostgresTools.OutputAsync(tool, ["--list", archive], cancellationToken) is not null)
                return tool;
        }

        return tools[^1].Path;
    }

    private static async Task<int> RunAsync(string connectionString, string program, string[] arguments, CancellationToken cancellationToken)
    {
        var start = new ProcessStartInfo(program, arguments) { UseShellExecute = false };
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
}
