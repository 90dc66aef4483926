using Npgsql;

namespace ClusterPortal.Server.Data;

/// <summary>The portal's connection strings, with its defaults.</summary>
/// <param name="Pooled">For transactions; it may lead through a pooler.</param>
/// <param name="Direct">For what needs a session of its own: LISTEN, backup and restore.</param>
public sealed record DatabaseAddress(string Pooled, string Direct)
{
    internal const string ApplicationName = "ClusterPortal";

    /// <param name="direct">Null or empty: the same as <paramref name="portal"/>.</param>
    public static DatabaseAddress Of(string portal, string? direct, int connectSeconds) => new(
        WithDefaults(portal, connectSeconds, pooling: true),
        WithDefaults(string.IsNullOrEmpty(direct) ? portal : direct, connectSeconds, pooling: false));

    /// <summary>Keeps the passwords out of logs.</summary>
    public override string ToString() => nameof(DatabaseAddress);

    private static string WithDefaults(string connectionString, int connectSeconds, bool pooling)
    {
        var builder = new NpgsqlConnectionStringBuilder(connectionString)
        {
            ApplicationName = ApplicationName,
            NoResetOnClose = true, // pooled connections have no session state, and behind a pooler DISCARD ALL would hit another session
        };
        // Short waits: a request that meets a database that is away says so soon. Keepalive finds a peer that died without a word.
        (string Key, int Value)[] limits =
            [("Timeout", connectSeconds), ("Command Timeout", 15), ("Keepalive", 10), ("Maximum Pool Size", 40)];
        foreach (var (key, value) in limits.Where(limit => !builder.ShouldSerialize(limit.Key)))
            builder[key] = value;
        builder.Pooling &= pooling;
        if (builder.Host?.Contains(',', StringComparison.Ordinal) == true)
            builder.TargetSessionAttributes ??= "primary"; // Npgsql would take the first host, standby or not
        return builder.ConnectionString;
    }
}
