using System.Net.Security;
using System.Security.Cryptography.X509Certificates;

namespace ClusterPortal.Shared.Contracts;

/// <summary>Why an agent or the CLI does not trust the portal's certificate. Each adds its own remedy.</summary>
/// <param name="Shown">The certificate's fingerprint; null: the server showed no certificate.</param>
/// <param name="Why">What is wrong with its chain or name; null: it is not the pinned one.</param>
public sealed record CertificateRefusal(string? Shown, string Issuer = "", string? Why = null)
{
    public const string OtherName = "it is issued for another host name";

    /// <summary>Null: it is trusted.</summary>
    /// <param name="pin">The fingerprint that it must have; null: its chain and name decide.</param>
    /// <param name="pinSuffices">False: a pinned certificate also needs a valid chain and name.</param>
    public static CertificateRefusal? Of(
        X509Certificate? certificate, X509Chain? chain, SslPolicyErrors errors, string? pin, bool pinSuffices)
    {
        if (certificate is not X509Certificate2 leaf)
            return new(Shown: null);
        var shown = PortalFingerprint.Of(leaf);
        if (pin is not null && shown != pin)
            return new(shown);
        if (errors == SslPolicyErrors.None || (pin is not null && pinSuffices))
            return null;
        var why = errors == SslPolicyErrors.RemoteCertificateNameMismatch ? OtherName
            : chain?.ChainStatus.Select(s => s.StatusInformation.Trim()).FirstOrDefault() ?? "it cannot be verified";
        return new(shown, string.Concat(leaf.Issuer.Where(c => !char.IsControl(c))), why);
    }
}
