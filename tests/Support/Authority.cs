using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace ClusterPortal.Tests.Support;

/// <summary>A certificate authority that this process trusts, and nobody else.</summary>
public static class Authority
{
    public const string Name = "lvstest.net";

    private static readonly X509Certificate2 Root = Create();

    /// <summary>Writes <c>certificate.pem</c> and <c>key.pem</c> of a server into a folder.</summary>
    /// <param name="folder">Where to.</param>
    /// <param name="ends">From now on.</param>
    /// <param name="trusted">False: signed by itself.</param>
    /// <param name="address">For who knows the server by its address alone.</param>
    public static void Issue(string folder, TimeSpan ends, bool trusted = true, IPAddress? address = null)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=" + Name, key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddDnsName(Name);
        if (address is not null)
            names.AddIpAddress(address);
        request.CertificateExtensions.Add(names.Build());
        var now = DateTimeOffset.UtcNow;
        using var certificate = trusted ? request.Create(Root, new DateTimeOffset(Root.NotBefore), now + ends, RandomNumberGenerator.GetBytes(8)) : request.CreateSelfSigned(now.AddDays(-1), now + ends);
        File.WriteAllText(Path.Combine(folder, "certificate.pem"), certificate.ExportCertificatePem());
        File.WriteAllText(Path.Combine(folder, "key.pem"), key.ExportPkcs8PrivateKeyPem());
    }

    /// <summary>Call it from a module initializer: a process reads the system's trusted authorities only once.</summary>
    public static void Trust()
    {
        var file = Path.Combine(Path.GetTempPath(), $"cpct-{Environment.ProcessId}.pem");
        File.WriteAllText(file, Root.ExportCertificatePem());
        _ = Native.SetEnvironment("SSL_CERT_FILE", file, 1);
        AppDomain.CurrentDomain.ProcessExit += (_, _) => File.Delete(file);
    }

    private static X509Certificate2 Create()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=ClusterPortal's tests", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(certificateAuthority: true, hasPathLengthConstraint: false, 0, critical: true));
        return request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-30), DateTimeOffset.UtcNow.AddDays(400));
    }
}
