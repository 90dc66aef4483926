using System.Runtime.InteropServices;
using System.Security.Cryptography;
using ClusterPortal.Server.Access;
using ClusterPortal.Server.Data;
using ClusterPortal.Server.Hosting;
using ClusterPortal.Server.Install;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Cli;

/// <summary>The commands that run beside the portal, or instead of it.</summary>
public static class PortalCommands
{
    private const int Failed = 1;
    private const int TokenDays = 90;

    /// <summary>A command tries only once, and a new process on a busy machine needs seconds for its first connection.</summary>
    private const int ConnectSeconds = 30;

    public static bool Has(string[] args) =>
        args is ["backup" or "restore" or "upgrade-database" or "admin-link" or "admin-token" or "verify-audit", ..];

    /// <returns>The exit code.</returns>
    public static async Task<int> RunAsync(string[] args, CancellationToken cancellationToken)
    {
        var configuration = new ConfigurationBuilder().AddJsonFile("appsettings.json", optional: true).AddEnvironmentVariables().AddCommandLine([.. args.Skip(1).SkipWhile(a => !a.StartsWith("--", StringComparison.Ordinal))]).Build();
        try
        {
            if (args[0] == "upgrade-database")
                return await UpgradeAsync(configuration, cancellationToken);
            var (connectionString, own) = await DataServices.JoinAsync(configuration, cancellationToken);
            await using var postgres = own;
            var services = new ServiceCollection().AddSingleton<IConfiguration>(configuration).AddSingleton(TimeProvider.System).AddLogging();
            DataServices.Add(services, connectionString, ConnectSeconds);
            await using var provider = services.BuildServiceProvider();
            var direct = provider.GetRequiredService<DatabaseAddress>().Direct;
            var name = args is [_, var word, ..] && IsWord(word) ? word : Bootstrap.FirstAdmin;
            return args switch
            {
                ["backup", var file, ..] when IsWord(file) => await DatabaseDump.WriteAsync(direct, file, cancellationToken),
                ["restore", var file, ..] when IsWord(file) => await DatabaseDump.ReadAsync(direct, file, cancellationToken),
                ["admin-link", ..] => await LinkAsync(provider, configuration, name, cancellationToken),
                ["admin-token", ..] => await TokenAsync(provider, configuration, name, cancellationToken),
                ["verify-audit", ..] => await VerifyAsync(provider, cancellationToken),
                _ => await SayAsync($"{args[0]} requires a file name."),
            };
        }
        catch (Exception e) when (e is InvalidOperationException or IOException or CryptographicException or Npgsql.NpgsqlException
            || Database.IsAway(e))
        {
            return await SayAsync(e.Message);
        }
    }

    private static bool IsWord(string argument) => !argument.StartsWith("--", StringComparison.Ordinal);

    private static async Task<int> UpgradeAsync(IConfiguration configuration, CancellationToken cancellationToken)
    {
        if (DatabaseUpgrade.PrivateDirectory(configuration) is not { } directory)
            return await SayAsync("This portal has no private database. Upgrade your own PostgreSQL with its tools.");

        // Both servers have sessions of their own, so only this process can stop them.
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        using var onInterrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, Stop);
        using var onTermination = PosixSignalRegistration.Create(PosixSignal.SIGTERM, Stop);
        using var onHangUp = PosixSignalRegistration.Create(PosixSignal.SIGHUP, Stop);
        try
        {
            await Console.Out.WriteLineAsync(await new DatabaseUpgrade(directory).RunAsync(stop.Token), CancellationToken.None);
            return 0;
        }
        catch (OperationCanceledException)
        {
            return await SayAsync("Interrupted. The old database stays in use.");
        }

        void Stop(PosixSignalContext signal)
        {
            signal.Cancel = true;
            stop.Cancel();
        }
    }

    /// <summary>For the first admin, and for one who has lost the password.</summary>
    private static async Task<int> LinkAsync(ServiceProvider provider, IConfiguration configuration, string name, CancellationToken cancellationToken)
    {
        if (!AccountNames.IsGood(name))
            return await SayAsync(AccountNames.Rule.ToString());
        var secret = await provider.GetRequiredService<AccessStore>().CreateLinkAsync(
            "command line", name, new(Roles.Admin), Bootstrap.LinkLifetime, cancellationToken);
        return await PrintAsync(provider, configuration, address => Bootstrap.LinkOf(address.LinkUrl(), secret));
    }

    private static async Task<int> TokenAsync(
        ServiceProvider provider, IConfiguration configuration, string name, CancellationToken cancellationToken)
    {
        if (!AccountNames.IsGood(name))
            return await SayAsync(AccountNames.Rule.ToString());
        var expiry = provider.GetRequiredService<TimeProvider>().GetUtcNow().AddDays(TokenDays);
        var created = await provider.GetRequiredService<AccessStore>().CreateTokenAsync(
            "command line", name, new(Roles.Admin), expiry, slot: null, replaces: null, cancellationToken);
        return await PrintAsync(provider, configuration, _ => created.Secret);
    }

    private static async Task<int> PrintAsync(ServiceProvider provider, IConfiguration configuration, Func<PublicAddress, string> secret)
    {
        var certificate = ActivatorUtilities.CreateInstance<PortalCertificate>(provider);
        var address = new PublicAddress(configuration, certificate);
        await Console.Out.WriteLineAsync(secret(address));
        if (certificate.Exists && address.Fingerprint is { } fingerprint)
            await Console.Error.WriteLineAsync($"The portal's fingerprint is {fingerprint}"); // scripts read the secret alone from stdout
        return 0;
    }

    private static async Task<int> VerifyAsync(ServiceProvider provider, CancellationToken cancellationToken)
    {
        var (audit, head) = (provider.GetRequiredService<AuditLog>(), provider.GetRequiredService<AuditHead>());
        if (await audit.FirstBrokenAsync(cancellationToken) is { } broken)
            return await SayAsync($"The audit log was changed: its hash chain breaks at entry {broken}.");
        if (head.Read() is not { } seen)
        {
            await Console.Out.WriteLineAsync("The audit log's hash chain is intact. To check that the newest entries were not removed, give the portal's SealingKey or DataDirectory.", cancellationToken);
            return 0;
        }

        if (!await audit.HasAsync(seen, cancellationToken))
            return await SayAsync($"The audit log was changed: entry {seen.Id}, which the portal recorded, is missing or different. This is expected after restoring an older backup; in that case, delete {head.File}.");
        await Console.Out.WriteLineAsync("The audit log is intact.", cancellationToken);
        return 0;
    }

    private static async Task<int> SayAsync(string message)
    {
        await Console.Error.WriteLineAsync(message);
        return Failed;
    }
}
