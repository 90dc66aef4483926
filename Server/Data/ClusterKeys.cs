using System.IO.Compression;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using ClusterPortal.Shared.Contracts;
using Microsoft.AspNetCore.DataProtection;

namespace ClusterPortal.Server.Data;

/// <summary>A cluster's secrets: its signing key, its heartbeat keys, and texts that may hold passwords. Sealed at rest.</summary>
public sealed class ClusterKeys(IDataProtectionProvider protection)
{
    /// <summary>HMAC-SHA-256's own output length (RFC 2104 §3).</summary>
    private const int HeartbeatKeyBytes = 32;

    private const string TextMark = "sealed-text:1:";

    private readonly IDataProtector _text = protection.CreateProtector("ClusterPortal.Text");
    private readonly IDataProtector _signing = protection.CreateProtector("ClusterPortal.RevisionSigningKey");
    private readonly IDataProtector _ring = protection.CreateProtector("ClusterPortal.KeyRing");

    /// <summary>A new signing key: sealed, and its public half in base64.</summary>
    public (string Sealed, string Public) NewSigningKey()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        return (_signing.Protect(Convert.ToBase64String(key.ExportPkcs8PrivateKey())), Convert.ToBase64String(key.ExportSubjectPublicKeyInfo()));
    }

    public ECDsa OpenSigningKey(string sealedKey)
    {
        var key = ECDsa.Create();
        key.ImportPkcs8PrivateKey(Convert.FromBase64String(_signing.Unprotect(sealedKey)), out _);
        return key;
    }

    public static KeyRing NewRing() => new()
    {
        SendWith = 1,
        Keys = [NewKey(1)],
    };

    public static HeartbeatKey NewKey(byte id) => new(id, Convert.ToBase64String(RandomNumberGenerator.GetBytes(HeartbeatKeyBytes)));

    /// <summary>Compresses it first, because PostgreSQL cannot compress what is encrypted.</summary>
    public string SealText(string text)
    {
        using var packed = new MemoryStream();
        using (var brotli = new BrotliStream(packed, CompressionLevel.Fastest))
            brotli.Write(Encoding.UTF8.GetBytes(text));
        return TextMark + Convert.ToBase64String(_text.Protect(packed.ToArray()));
    }

    /// <summary>Text that an earlier release stored is not sealed, and is returned as it is.</summary>
    public string OpenText(string stored)
    {
        if (!stored.StartsWith(TextMark, StringComparison.Ordinal))
            return stored;
        using var packed = new MemoryStream(_text.Unprotect(Convert.FromBase64String(stored[TextMark.Length..])));
        using var brotli = new BrotliStream(packed, CompressionMode.Decompress);
        using var text = new MemoryStream();
        brotli.CopyTo(text);
        return Encoding.UTF8.GetString(text.GetBuffer(), 0, (int)text.Length);
    }

    public string Seal(KeyRing ring) => _ring.Protect(JsonSerializer.Serialize(ring, ContractJson.Default.KeyRing));

    /// <summary>A ring that was never numbered is the first generation.</summary>
    public KeyRing OpenRing(string sealedRing)
    {
        var ring = JsonSerializer.Deserialize(_ring.Unprotect(sealedRing), ContractJson.Default.KeyRing)!;
        return ring with { Generation = Math.Max(1, ring.Generation) };
    }
}
