using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace ClusterPortal.Server.Install;

/// <summary>A certificate and the key that has signed it, in one PEM file. Renewal keeps the key, and so the fingerprint.</summary>
public static class GeneratedCertificate
{
    private const int AuthorityYears = 20;

    /// <summary>OpenSSL takes a certificate with its issuer's name for self-signed, and then looks for no CA.</summary>
    private const string Subject = "CN=ClusterPortal portal";

    /// <summary>Users have copies of the CA's file with this name.</summary>
    private const string Issuer = "CN=ClusterPortal";

    /// <summary>Within the 398 days that browsers accept.</summary>
    private static readonly TimeSpan Lifetime = TimeSpan.FromDays(365);

    private static readonly TimeSpan RenewalMargin = TimeSpan.FromDays(30);

    /// <summary>Not yet valid counts too: the clock may have been wrong when it was made.</summary>
    public static bool IsDue(X509Certificate2 certificate, DateTimeOffset now)
    {
        return now > new DateTimeOffset(certificate.NotAfter) - RenewalMargin || now < new DateTimeOffset(certificate.NotBefore);
    }

    /// <summary>False for a certificate that the user has put in its place: only its issuer can add a name to that one.</summary>
    internal static bool LacksName(X509Certificate2 certificate, string host) =>
        certificate.Issuer == Issuer && Uri.CheckHostName(host) != UriHostNameType.Unknown && !certificate.MatchesHostname(host);

    public static void Write(string file, string? publicHost, DateTimeOffset now)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        if (File.Exists(file))
            key.ImportFromPem(File.ReadAllText(file));
        var request = new CertificateRequest(Subject, key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(Names(publicHost));
        request.CertificateExtensions.Add(
            new X509EnhancedKeyUsageExtension([new Oid("1.3.6.1.5.5.7.3.1")], critical: false)); // serverAuth
        var keyId = new X509SubjectKeyIdentifierExtension(request.PublicKey, critical: false);
        request.CertificateExtensions.Add(X509AuthorityKeyIdentifierExtension.CreateFromSubjectKeyIdentifier(keyId));
        using var certificate = request.Create(new X500DistinguishedName(Issuer), X509SignatureGenerator.CreateForECDsa(key),
            now.AddDays(-1), now + Lifetime, serialNumber: RandomNumberGenerator.GetBytes(16));
        Directory.CreateDirectory(Path.GetDirectoryName(file)!);
        var options = new FileStreamOptions
        {
            Mode = FileMode.Create,
            Access = FileAccess.Write,
            UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite,
        };
        using (var stream = new FileStream(file + ".new", options))
        {
            stream.Write(Encoding.ASCII.GetBytes($"{certificate.ExportCertificatePem()}\n{key.ExportPkcs8PrivateKeyPem()}\n"));
            stream.Flush(flushToDisk: true);
        }

        File.Move(file + ".new", file, overwrite: true);
    }

    /// <summary>
    /// Writes a long-lived CA certificate with the same key, so it is the issuer of every renewal. Prometheus cannot pin a key.
    /// </summary>
    internal static void WriteAuthority(string file, X509Certificate2 certificate)
    {
        using var key = certificate.GetECDsaPrivateKey();
        if (key is null)
            return; // the user has put another certificate in its place
        var request = new CertificateRequest(certificate.IssuerName, key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, critical: false));
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority(pathLengthConstraint: 0));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign, critical: true));
        var start = new DateTimeOffset(certificate.NotBefore);
        using var authority = request.CreateSelfSigned(start, start.AddYears(AuthorityYears));
        var written = $"{file}.{Environment.ProcessId}"; // a command may run beside the portal
        File.WriteAllText(written, authority.ExportCertificatePem() + "\n");
        File.Move(written, file, overwrite: true);
    }

    /// <summary>The addresses at which other machines may reach this one, the most likely first.</summary>
    internal static IEnumerable<IPAddress> OwnAddresses() => NetworkInterface.GetAllNetworkInterfaces()
        .Where(i => i.OperationalStatus != OperationalStatus.Down && i.NetworkInterfaceType != NetworkInterfaceType.Loopback)
        .Select(i => i.GetIPProperties()).OrderByDescending(p => p.GatewayAddresses.Count > 0)
        .SelectMany(p => p.UnicastAddresses).Select(a => a.Address).Where(a => !a.IsIPv6LinkLocal)
        .OrderBy(a => a.AddressFamily != AddressFamily.InterNetwork);

    private static X509Extension Names(string? publicHost)
    {
        var names = new SubjectAlternativeNameBuilder();
        string?[] hosts = [publicHost, Dns.GetHostName(), "localhost", "127.0.0.1", "::1", .. OwnAddresses().Select(a => a.ToString())];
        foreach (var host in hosts.OfType<string>().Distinct(StringComparer.OrdinalIgnoreCase))
        {
            if (IPAddress.TryParse(host, out var address))
                names.AddIpAddress(address);
            else if (Uri.CheckHostName(host) == UriHostNameType.Dns)
                names.AddDnsName(host);
        }

        return names.Build();
    }
}
