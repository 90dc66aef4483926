using ClusterPortal.Server.Access;
using ClusterPortal.Server.Data;
using ClusterPortal.Server.Data.Recovery;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.DataProtection.KeyManagement;
using Microsoft.AspNetCore.Identity;
using Microsoft.Extensions.Options;
using Npgsql;

namespace ClusterPortal.Server.Hosting;

/// <summary>The database and all that speaks SQL.</summary>
public static class DataServices
{
    /// <summary>The connection string that is configured, or that of a private PostgreSQL in the data directory.</summary>
    /// <param name="log">Gets the log of a private PostgreSQL.</param>
    public static async Task<(string ConnectionString, PrivatePostgres? Own)> FindAsync(
        IConfiguration configuration, Action<string>? log, CancellationToken cancellationToken)
    {
        if (configuration.GetConnectionString("Portal") is { Length: > 0 } configured)
            return (configured, null);
        if (configuration["DataDirectory"] is not { Length: > 0 } directory)
            throw new InvalidOperationException("No database is configured. Use --DataDirectory DIRECTORY for a private PostgreSQL, or --ConnectionStrings:Portal for an existing one.");
        using var noUpgrade = new DatabaseUpgrade(Path.Combine(directory, "pg")).Exclude();
        var own = await PrivatePostgres.StartAsync(Path.Combine(directory, "pg"),
            durable: !configuration.GetValue("DataDirectory:Volatile", false), log: log, cancellationToken: cancellationToken);
        return (own.ConnectionString, own);
    }

    /// <summary>For a command: a private PostgreSQL that already runs belongs to the portal, and the command must not stop it.</summary>
    public static async Task<(string ConnectionString, PrivatePostgres? Own)> JoinAsync(
        IConfiguration configuration, CancellationToken cancellationToken)
    {
        if (DatabaseUpgrade.PrivateDirectory(configuration) is { } directory)
        {
            using var noUpgrade = new DatabaseUpgrade(directory).Exclude();
            if (await PrivatePostgres.FindRunningAsync(directory, cancellationToken) is { } running)
                return (running, null);
        }

        var found = await FindAsync(configuration, log: null, cancellationToken);
        found.Own?.StopsAdopted = false; // the portal may have started in the meantime
        return found;
    }

    public static void Add(IServiceCollection services, string connectionString, int connectSeconds = 3)
    {
        services.AddSingleton(s =>
            DatabaseAddress.Of(connectionString, s.GetRequiredService<IConfiguration>().GetConnectionString("Direct"), connectSeconds));
        services.AddSingleton(s => new NpgsqlDataSourceBuilder(s.GetRequiredService<DatabaseAddress>().Pooled).Build());
        DatabaseSchema.AddTo(services);
        services.AddDataProtection().SetApplicationName("ClusterPortal");
        services.AddSingleton<SealingKey>();
        services.AddSingleton<DataProtectionKeys>();
        services.AddSingleton<IConfigureOptions<KeyManagementOptions>>(s => s.GetRequiredService<DataProtectionKeys>());
        services.AddSingleton<IPasswordHasher<Account>, PasswordHasher<Account>>();
        services.Configure<PasswordHasherOptions>(o => o.IterationCount = 210_000); // OWASP ASVS 5.0, appendix C: PBKDF2-HMAC-SHA512
        services.AddSingleton<Database>();
        services.AddSingleton<DatabaseFailureLog>();
        services.AddSingleton<Replica>();
        services.AddSingleton<ReplicaStore>();
        services.AddSingleton<RosterStore>();
        services.AddSingleton<OperationStore>();
        services.AddSingleton<ClusterTurns>();
        services.AddSingleton<PictureStore>();
        services.AddSingleton<TrafficStore>();
        services.AddSingleton<AvailabilityStore>().AddSingleton<TimelineStore>().AddSingleton<PrecedingChanges>();
        services.AddSingleton<FirstStartStore>();
        services.AddSingleton<ClusterKeys>();
        services.AddSingleton<ClusterSigner>();
        services.AddSingleton<RevokedAgents>();
        services.AddSingleton<AuditLog>();
        services.AddSingleton<AuditHead>();
        services.AddHostedService(s => s.GetRequiredService<AuditHead>());
        services.AddSingleton<EventStore>();
        services.AddSingleton<AlertStore>();
        services.AddSingleton<SilenceStore>().AddSingleton<AcknowledgementStore>().AddSingleton<AlertSettingsStore>();
        services.AddSingleton<DeliveryStore>();
        services.AddSingleton<MailServerStore>();
        services.AddSingleton<ClusterRecords>();
        services.AddSingleton<RevisionStore>();
        services.AddSingleton<RevisionRecovery>();
        services.AddSingleton<AdoptionStore>();
        services.AddSingleton<AgentStore>().AddSingleton<EnrollmentTokenStore>();
        services.AddSingleton<AccessStore>();
        services.AddSingleton<AccessCache>();
        services.AddSingleton<IdempotencyStore>();
        services.AddSingleton<NotificationListener>();
    }
}
