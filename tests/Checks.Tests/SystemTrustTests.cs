using System.Diagnostics;
using System.Reflection;
using System.Security.Cryptography.X509Certificates;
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
    public async Task Unchanged_authorities_are_not_read_again()
    {
        LetMinutesPass(6);
        await nginx.PassesAsync(Verified, "http 200", Nginx.Tls);
        var loaded = Cache("s_nativeCollections");

        LetMinutesPass(6);
        await nginx.PassesAsync(Verified, "http 200", Nginx.Tls);

        Assert.Same(loaded, Cache("s_nativeCollections"));
    }

    [ServerFact("nginx")]
    public async Task A_removed_authority_is_no_longer_trusted_and_an_added_one_is()
    {
        var bundle = Path.Combine(Path.GetTempPath(), $"cpct-{Environment.ProcessId}.pem"); // see Authority.Trust
        LetMinutesPass(1);
        await nginx.PassesAsync(Verified, "http 200", Nginx.Tls);
        var authority = await File.ReadAllTextAsync(bundle);
        try
        {
            // Neither size nor time shows the change: some system images give all files the same time.
            var written = File.GetLastWriteTimeUtc(bundle);
            await File.WriteAllTextAsync(bundle, new string('\n', authority.Length));
            File.SetLastWriteTimeUtc(bundle, written);
            LetMinutesPass(1);
            await nginx.FailsAsync(Verified, "not trusted", Nginx.Tls);
        }
        finally
        {
            await File.WriteAllTextAsync(bundle, authority);
            LetMinutesPass(1);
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
