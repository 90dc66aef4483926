using System.Globalization;
using System.Security.Cryptography;

namespace ClusterPortal.Server.Data;

/// <summary>An entry of the audit log that was seen. Its hash says all that came before it.</summary>
public sealed record SeenEntry(long Id, string Hash);

/// <summary>
/// The newest entry of the audit log that was seen, in a file beside the sealing key and sealed with it. A chain of hashes alone does not tell that its
/// end is missing, nor that somebody has made it anew; this does, to whoever may change the database and not this file.
/// </summary>
public sealed partial class AuditHead(AuditLog audit, SealingKey sealing, Database database, TimeProvider time, ILogger<AuditHead> log) : BackgroundService
{
    private static readonly TimeSpan LookEvery = TimeSpan.FromSeconds(1);

    private SeenEntry? _written;
    private bool _told;

    /// <value>Null: no sealing key is configured, and nothing is kept.</value>
    public string? File { get; } = sealing.File is { } key ? Path.Combine(Path.GetDirectoryName(key)!, "audit.head") : null;

    /// <summary>Null: none yet.</summary>
    /// <exception cref="CryptographicException">Another key sealed the file, or it was changed.</exception>
    public SeenEntry? Read()
    {
        if (File is null || !System.IO.File.Exists(File))
            return null;
        var parts = sealing.Open(System.IO.File.ReadAllText(File)).Split(' ');
        return new(long.Parse(parts[0], CultureInfo.InvariantCulture), parts[1]);
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(LookEvery, time);
        while (File is not null && await timer.WaitForNextTickAsync(stoppingToken))
        {
            try
            {
                if (!database.Away)
                    await FollowAsync(stoppingToken);
            }
            catch (Exception e) when (Database.IsAway(e))
            {
                // Looked at again with the next tick.
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException or CryptographicException)
            {
                Tell(e.Message);
            }
        }
    }

    /// <summary>Never back: what is missing once stays told.</summary>
    private async Task FollowAsync(CancellationToken cancellationToken)
    {
        if (await audit.NewestAsync(cancellationToken) is not { } newest || newest == _written)
            return;
        if (Read() is { } seen && !await audit.HasAsync(seen, cancellationToken))
        {
            Tell($"entry {seen.Id} is missing or was changed");
            return;
        }

        Write(newest);
        (_written, _told) = (newest, false);
    }

    private void Write(SeenEntry newest)
    {
        var written = $"{File}.{Guid.NewGuid():N}.new"; // replicas may share the directory
        try
        {
            Write(written, newest);
            System.IO.File.Move(written, File!, overwrite: true);
        }
        finally
        {
            System.IO.File.Delete(written);
        }
    }

    private void Write(string written, SeenEntry newest)
    {
        using (var stream = new FileStream(written, new FileStreamOptions { Mode = FileMode.Create, Access = FileAccess.Write, UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite }))
        {
            stream.Write(System.Text.Encoding.ASCII.GetBytes(sealing.Seal(string.Create(CultureInfo.InvariantCulture, $"{newest.Id} {newest.Hash}"))));
            stream.Flush(flushToDisk: true);
        }
    }

    private void Tell(string trouble)
    {
        if (!_told)
            Broken(log, trouble, File!);
        _told = true;
    }

    [LoggerMessage(LogLevel.Error, "The audit log no longer matches its recorded head: {Trouble}. Run verify-audit. {File} is left unchanged")]
    private static partial void Broken(ILogger log, string trouble, string file);
}
