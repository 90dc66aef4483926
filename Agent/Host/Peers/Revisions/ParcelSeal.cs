using System.IO.Compression;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using ClusterPortal.Agent.Host.State.Control;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Peers.Revisions;

/// <summary>
/// JSON that members send each other: compressed, and encrypted with a key derived from the heartbeat key (AES-256-GCM, HKDF of RFC 5869).
/// </summary>
/// <param name="purpose">HKDF's info: each purpose has its own key.</param>
/// <param name="longest">Unpacked: a small parcel may not fill the memory.</param>
internal sealed class ParcelSeal(string purpose, int longest)
{
    private const int NonceLength = 12;
    private const int TagLength = 16;
    private const int HeaderLength = 1 + NonceLength + TagLength; // the key's number before them

    /// <summary>Null when the ring has no usable key.</summary>
    public byte[]? Pack<T>(T value, JsonTypeInfo<T> type, KeyRing ring)
    {
        using var cipher = Cipher(ring, ring.SendWith);
        if (cipher is null)
            return null;
        using var packed = new MemoryStream();
        using (var compressor = new BrotliStream(packed, CompressionLevel.Optimal))
            compressor.Write(NestedJson.Bytes(value, type).WrittenSpan);
        var clear = packed.ToArray();
        var bytes = new byte[HeaderLength + clear.Length];
        bytes[0] = ring.SendWith;
        RandomNumberGenerator.Fill(bytes.AsSpan(1, NonceLength));
        cipher.Encrypt(bytes.AsSpan(1, NonceLength), clear, bytes.AsSpan(HeaderLength), bytes.AsSpan(1 + NonceLength, TagLength));
        return bytes;
    }

    /// <summary>Null when the bytes are something else, or of a key that is not on the ring.</summary>
    public T? Unpack<T>(ReadOnlySpan<byte> bytes, JsonTypeInfo<T> type, KeyRing ring) where T : class
    {
        if (bytes.Length <= HeaderLength || Cipher(ring, bytes[0]) is not { } cipher)
            return null;
        var clear = new byte[bytes.Length - HeaderLength];
        using var unpacked = new MemoryStream();
        try
        {
            using (cipher)
                cipher.Decrypt(bytes.Slice(1, NonceLength), bytes[HeaderLength..], bytes.Slice(1 + NonceLength, TagLength), clear);
            using var expander = new BrotliStream(new MemoryStream(clear), CompressionMode.Decompress);
            var buffer = new byte[64 * 1024];
            for (int length; (length = expander.Read(buffer)) > 0;)
            {
                if (unpacked.Length + length > longest)
                    return null;
                unpacked.Write(buffer, 0, length);
            }

            return JsonSerializer.Deserialize(unpacked.GetBuffer().AsSpan(0, (int)unpacked.Length), type);
        }
        catch (Exception e) when (e is CryptographicException or InvalidDataException or InvalidOperationException or JsonException)
        {
            return null;
        }
    }

    private AesGcm? Cipher(KeyRing ring, byte id)
    {
        var (secret, info) = (new byte[256], Encoding.UTF8.GetBytes(purpose));
        return ring.Keys.FirstOrDefault(k => k.Id == id) is { } key && Convert.TryFromBase64String(key.Secret, secret, out var length)
            ? new AesGcm(HKDF.DeriveKey(HashAlgorithmName.SHA256, secret[..length], outputLength: 32, info: info), TagLength)
            : null;
    }
}
