using System.Globalization;
using System.Security.Cryptography.X509Certificates;
using Npgsql;

namespace ClusterPortal.Server.Data;

/// <summary>
/// Translates a connection string for PostgreSQL's own programs. The environment keeps passwords out of the process list.
/// </summary>
public static class LibpqEnvironment
{
    private static readonly string[] SystemAuthorities = ["/etc/ssl/certs/ca-certificates.crt", "/etc/pki/tls/certs/ca-bundle.crt"];

    /// <param name="scratch">A private folder for a client certificate that libpq cannot read as it is.</param>
    public static IEnumerable<KeyValuePair<string, string?>> Of(string connectionString, string scratch)
    {
        var to = new NpgsqlConnectionStringBuilder(connectionString);
        var hosts = (to.Host ?? "").Split(',', StringSplitOptions.TrimEntries).Select(h => Split(h, to.Port)).ToList();
        var (certificate, key) = ClientCertificate(to, scratch);
        return new Dictionary<string, string?>(StringComparer.Ordinal)
        {
            ["PGHOST"] = string.Join(',', hosts.Select(h => h.Host)),
            ["PGPORT"] = string.Join(',', hosts.Select(h => h.Port)),
            ["PGUSER"] = to.Username,
            ["PGPASSWORD"] = to.Password,
            ["PGPASSFILE"] = to.Passfile,
            ["PGDATABASE"] = to.Database,
            ["PGOPTIONS"] = to.Options,
            ["PGCONNECT_TIMEOUT"] = to.Timeout.ToString(CultureInfo.InvariantCulture),
            ["PGTARGETSESSIONATTRS"] = to.TargetSessionAttributes is "prefer-primary" ? "primary" : to.TargetSessionAttributes,
            ["PGKRBSRVNAME"] = to.KerberosServiceName,
            ["PGCHANNELBINDING"] =
                to.ChannelBinding switch { ChannelBinding.Require => "require", ChannelBinding.Disable => "disable", _ => null },
            ["PGSSLMODE"] = Mode(to.SslMode),
            ["PGSSLROOTCERT"] = to.SslMode is SslMode.VerifyCA or SslMode.VerifyFull ? to.RootCertificate ?? DefaultAuthorities() : null,
            ["PGSSLCERT"] = certificate,
            ["PGSSLKEY"] = key,
        }.Where(v => !string.IsNullOrEmpty(v.Value));
    }

    /// <summary>host, host:port, an IPv6 address, [IPv6]:port, or the folder of a Unix socket.</summary>
    private static (string Host, string Port) Split(string host, int defaultPort)
    {
        var colon = host.LastIndexOf(':');
        var hasPort = colon > 0 && !host.StartsWith('/')
            && (host[colon - 1] == ']' || host.IndexOf(':', StringComparison.Ordinal) == colon);
        return hasPort
            ? (host[..colon].Trim('[', ']'), host[(colon + 1)..])
            : (host.Trim('[', ']'), defaultPort.ToString(CultureInfo.InvariantCulture));
    }

    private static string Mode(SslMode mode) => mode switch
    {
        SslMode.Disable => "disable",
        SslMode.Allow => "allow",
        SslMode.Require => "require",
        SslMode.VerifyCA => "verify-ca",
        SslMode.VerifyFull => "verify-full",
        _ => "prefer",
    };

    /// <summary>Npgsql falls back on the system's CAs, and libpq does not.</summary>
    private static string? DefaultAuthorities() => Environment.GetEnvironmentVariable("PGSSLROOTCERT") ?? ((string?[])
    [
        Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".postgresql", "root.crt"),
        Environment.GetEnvironmentVariable("SSL_CERT_FILE"),
        .. SystemAuthorities,
    ]).FirstOrDefault(File.Exists);

    /// <summary>libpq reads no PKCS #12, and takes a key's password only on the command line.</summary>
    private static (string? Certificate, string? Key) ClientCertificate(NpgsqlConnectionStringBuilder to, string scratch)
    {
        if (to.SslCertificate is not { Length: > 0 } file)
            return (null, to.SslKey);
        var isPem = Path.GetExtension(file).ToUpperInvariant() is not (".PFX" or ".P12");
        using var loaded = !isPem ? X509CertificateLoader.LoadPkcs12FromFile(file, to.SslPassword, X509KeyStorageFlags.Exportable)
            : to.SslPassword is { Length: > 0 } password ? X509Certificate2.CreateFromEncryptedPemFile(file, password, to.SslKey)
            : X509Certificate2.CreateFromPemFile(file, to.SslKey);
        using var rsa = loaded.GetRSAPrivateKey();
        using var ecdsa = loaded.GetECDsaPrivateKey();
        var pem = Path.Combine(scratch, "client.pem");
        File.WriteAllText(pem,
            $"{loaded.ExportCertificatePem()}\n{rsa?.ExportPkcs8PrivateKeyPem() ?? ecdsa?.ExportPkcs8PrivateKeyPem()}\n");
        File.SetUnixFileMode(pem, UnixFileMode.UserRead);
        return (isPem ? file : pem, pem);
    }
}
