using System.Globalization;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using ClusterPortal.Agent.Core.Placement;
using ClusterPortal.Agent.Host.Resources.Databases;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Inspection.Readiness;

/// <summary>Asks a running PostgreSQL copy for settings that leave its replication intact, but would turn clients away.</summary>
internal static class PostgresSetup
{
    private const string ReadOnlyQuery = $"select pg_is_in_recovery() and {PostgresWriteTest.IsReadOnly}";

    /// <summary>The file may hold the key too, so only its first certificate leaves the server.</summary>
    private const string CertificateQuery = """
        select substring(encode(pg_read_binary_file(current_setting('ssl_cert_file'), 0, 1000000, true), 'escape')
          from '-----BEGIN CERTIFICATE-----[^-]*-----END CERTIFICATE-----') where current_setting('ssl') = 'on'
        """;

    /// <summary>Null: no copy on this node shows such a setting.</summary>
    public static PreflightFinding? Of(ClusterTopology topology, string node)
    {
        var clones = EnabledResources.Of(topology).Groups.Where(group => !group.Disabled && Planner.IsCandidate(topology, group, node))
            .SelectMany(group => group.Resources).OfType<OcfResource>().Where(clone => clone is { Coordinated: true, Type: "pgsqlms" });
        var faults = clones.SelectMany(clone => FaultsOf(clone.Name, new PostgresServer(clone), DateTimeOffset.UtcNow)).ToList();
        return faults.Count == 0 ? null : new(PreflightCheck.Database, "bad", Sentence.Text(Sentence.Join(faults)));
    }

    /// <summary>A server that does not answer has none. Its monitor reports that.</summary>
    public static IEnumerable<Sentence> FaultsOf(string clone, PostgresServer server, DateTimeOffset now)
    {
        if (Ask(server, ReadOnlyQuery) == "t")
            yield return $"{clone} would refuse all writes as primary, because default_transaction_read_only is on.";
        if (LifeOf(Ask(server, CertificateQuery)) is not { } life || !life.IsEnding(now))
            yield break;
        var date = life.Ends.UtcDateTime.ToString("yyyy-MM-dd", CultureInfo.InvariantCulture);
        yield return $"The certificate of {clone} is valid only until {date}. Renew its ssl_cert_file, and reload the server.";
    }

    private static string Ask(PostgresServer server, string query) =>
        server.RunQuery(server.Port, query, PostgresServer.QueryTimeout).Output.Trim();

    private static CertificateLife? LifeOf(string pem)
    {
        if (pem is "")
            return null;
        try
        {
            using var certificate = X509Certificate2.CreateFromPem(pem);
            return CertificateLife.Of(certificate);
        }
        catch (CryptographicException)
        {
            return null;
        }
    }
}
