using System.Diagnostics;
using System.Reflection;
using System.Security.Cryptography.X509Certificates;
using ClusterPortal.Agent.Host.Health.Checks.Protocols;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Checks.Tests.Servers;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Checks.Tests;

[CollectionDefinition(nameof(ChangesTrust), DisableParallelization = true)]
public sealed class ChangesTrust;

[Collection(nameof(ChangesTrust))]
public sealed class SystemTrustTests(Nginx nginx) : IClassFixture<Nginx>
{
    private static readonly HealthCheck Verified =
        new() { Service = "https", Request = "lvs_testpage.html", VirtualHost = Authority.Name, VerifyCertificate = true };

    [ServerFact("nginx")]
    public async Task A_replaced_copy_of_the_authorities_is_freed()
    {
        await nginx.PassesAsync(Verified, "http 200", Nginx.Tls);
        var replaced = await Task.Run(() => new WeakReference(Cache("s_nativeCollections")));
        GC.Collect(); // two collections make it as old as in a running agent
        GC.Collect();

        LetMinutesPass(6);
        SystemTrust.Refresh(LeaseClock.Now + TimeSpan.FromMinutes(6));

        Assert.False(replaced.IsAlive);
    }

    [ServerFact("nginx")]
    public async Task A_removed_authority_is_no_longer_trusted_and_an_added_one_is()
    {
        var bundle = Path.Combine(Path.GetTempPath(), $"cpct-{Environment.ProcessId}.pem"); // see Authority.Trust
        LetMinutesPass(6);
        await nginx.PassesAsync(Verified, "http 200", Nginx.Tls);
        var authority = await File.ReadAllTextAsync(bundle);
        try
        {
            // Neither size nor time shows the change: some system images give all files the same time.
            var written = File.GetLastWriteTimeUtc(bundle);
            await File.WriteAllTextAsync(bundle, new string('\n', authority.Length));
            File.SetLastWriteTimeUtc(bundle, written);
            LetMinutesPass(6);
            await nginx.FailsAsync(Verified, "not trusted", Nginx.Tls);
        }
        finally
        {
            await File.WriteAllTextAsync(bundle, authority);
            LetMinutesPass(6);
        }

        await nginx.PassesAsync(Verified, "http 200", Nginx.Tls);
    }

    private static object? Cache(string field) => typeof(X509Store).Assembly
        .GetType($"{typeof(X509Store).Namespace}.OpenSslCachedSystemStoreProvider", throwOnError: true)!
        .GetField(field, BindingFlags.NonPublic | BindingFlags.Static)!.GetValue(null);

    private static void LetMinutesPass(int minutes) =>
        typeof(Stopwatch).GetField("_elapsed", BindingFlags.NonPublic | BindingFlags.Instance)!
            .SetValue(Cache("s_recheckStopwatch"), minutes * 60 * Stopwatch.Frequency);
}
