namespace ClusterPortal.Server.Data;

/// <summary>Logs why a request could not use the database. A slow one fails requests while the listener's connection stays up.</summary>
public sealed partial class DatabaseFailureLog(Database database, TimeProvider time, ILogger<DatabaseFailureLog> log)
{
    /// <summary>Between two lines, because an outage fails every request.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(10);

    private readonly Lock _lock = new();
    private long? _logged;

    public void Add(Exception failure)
    {
        database.Failed(failure);
        lock (_lock)
        {
            if (_logged is { } last && time.GetElapsedTime(last) < Pause)
                return;
            _logged = time.GetTimestamp();
        }

        Failed(log, Reason(failure));
    }

    /// <summary>The outer message alone is often just "Exception while reading from stream".</summary>
    internal static string Reason(Exception failure) =>
        failure.Message.TrimEnd('.') + (failure.InnerException is { } inner ? ": " + Reason(inner) : "");

    [LoggerMessage(LogLevel.Warning, "A request could not use the database: {Reason}")]
    private static partial void Failed(ILogger log, string reason);
}
