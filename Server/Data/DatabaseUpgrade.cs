namespace ClusterPortal.Server.Data;

/// <summary>
/// Moves a private database to the newest installed PostgreSQL, by a backup and a restore. The new directory gets the old one's name only
/// after their contents were found equal, and the old one is kept.
/// </summary>
/// <param name="directory">Of the private database.</param>
internal sealed class DatabaseUpgrade(string directory)
{
    private string Unverified => directory + ".new";

    private string Verified => directory + ".verified";

    /// <summary>Null: the portal uses another database.</summary>
    public static string? PrivateDirectory(IConfiguration configuration) =>
        string.IsNullOrEmpty(configuration.GetConnectionString("Portal")) && configuration["DataDirectory"] is { Length: > 0 } parent
            ? Path.GetFullPath(Path.Combine(parent, "pg"))
            : null;

    /// <summary>Keeps an upgrade from beginning until the result is disposed. Completes one that was cut off between its renames.</summary>
    /// <exception cref="InvalidOperationException">An upgrade is running, and would lose what is written now.</exception>
    public IDisposable? Exclude()
    {
        if (!Directory.Exists(directory) && Directory.Exists(Verified))
            Directory.Move(Verified, directory);
        return Lock(FileShare.Read);
    }

    /// <returns>What was done, for the operator.</returns>
    /// <exception cref="InvalidOperationException">The old database is unchanged, and still the portal's.</exception>
    public async Task<string> RunAsync(CancellationToken cancellationToken)
    {
        Exclude()?.Dispose();
        var version = PostgresTools.VersionIn(directory) ?? throw new InvalidOperationException($"There is no database in {directory}.");
        if (await PostgresTools.SuccessorAsync(directory, cancellationToken) is not { } successor)
            return FormattableString.Invariant($"The database uses PostgreSQL {version}, and no newer one is installed.");
        var kept = FormattableString.Invariant($"{directory}.{version}");
        if (Path.Exists(kept))
            throw new InvalidOperationException($"{kept} is in the way of the old database. Move or delete it.");

        using var alone = Lock(FileShare.None);
        if (await PrivatePostgres.FindRunningAsync(directory, cancellationToken) is not null)
            throw new InvalidOperationException("The portal's database is running. First run \"systemctl stop clusterportal-server\".");
        await RemoveAttemptAsync();
        try
        {
            await CopyAsync(successor.Bin, cancellationToken);
            Directory.Move(Unverified, Verified);
        }
        finally
        {
            await RemoveAsync(Unverified);
        }

        Directory.Move(directory, kept);
        Directory.Move(Verified, directory);
        return FormattableString.Invariant($"The database now uses PostgreSQL {successor.Major} from {successor.Bin}, with the same rows. ")
            + $"Start the portal. The old database is in {kept}; delete it when you no longer need it.";
    }

    private static async Task RemoveAsync(string attempt)
    {
        if (!Directory.Exists(attempt))
            return;
        // A command that was killed has left its server running. Adopting that is the way to stop it.
        if (await PrivatePostgres.FindRunningAsync(attempt, CancellationToken.None) is not null)
            await (await PrivatePostgres.StartAsync(attempt)).DisposeAsync();
        Directory.Delete(attempt, recursive: true);
    }

    private async Task RemoveAttemptAsync()
    {
        await RemoveAsync(Unverified);
        await RemoveAsync(Verified);
    }

    private async Task CopyAsync(string newBin, CancellationToken cancellationToken)
    {
        // A start that is cancelled would leave its server running.
        await using var old = await PrivatePostgres.StartAsync(directory, cancellationToken: CancellationToken.None);
        await using var next = await PrivatePostgres.StartAsync(Unverified, bin: newBin, cancellationToken: CancellationToken.None);
        var dump = Path.Combine(Unverified, "upgrade.dump");
        if (await DatabaseDump.WriteAsync(old.ConnectionString, dump, cancellationToken) != 0
            || await DatabaseDump.ReadAsync(next.ConnectionString, dump, cancellationToken) != 0)
            throw new InvalidOperationException("The data could not be copied, for the reason above. The old database stays in use.");
        File.Delete(dump);

        var differences = await DatabaseContents.ReadAsync(old.ConnectionString, cancellationToken);
        differences.SymmetricExceptWith(await DatabaseContents.ReadAsync(next.ConnectionString, cancellationToken));
        if (differences.Count > 0)
            throw new InvalidOperationException($"The copy differs, so the old database stays in use: {string.Join("; ", differences)}");
    }

    /// <summary>Every database has this file. Only PostgreSQL reads it, and ignores the lock. Null: there is no database yet.</summary>
    private FileStream? Lock(FileShare share)
    {
        var file = Path.Combine(directory, "data", "postgresql.conf");
        try
        {
            return File.Exists(file) ? new FileStream(file, FileMode.Open, FileAccess.Read, share) : null;
        }
        catch (IOException e)
        {
            throw new InvalidOperationException("The database is being upgraded or started. Try again when that has ended.", e);
        }
    }
}
