using System.IO.Compression;
using System.Text.Json;

namespace ClusterPortal.Shared.Contracts;

/// <summary>What a node holds of its cluster, for a portal that has lost it.</summary>
public sealed record HeldState(RevisionEnvelope? Revision, KeyRing? Keys)
{
    private const int LongestUnpacked = 64 * 1024 * 1024;

    /// <summary>Compressed JSON in base64: a large topology would not fit into one message.</summary>
    public string Pack()
    {
        using var packed = new MemoryStream();
        using (var brotli = new BrotliStream(packed, CompressionLevel.Optimal))
            JsonSerializer.Serialize(brotli, this, ContractJson.Default.HeldState);
        return Convert.ToBase64String(packed.ToArray());
    }

    /// <summary>Null if the text is damaged, too large or incomplete. Signatures are not checked here.</summary>
    public static HeldState? Unpack(string packed)
    {
        try
        {
            using var brotli = new BrotliStream(new MemoryStream(Convert.FromBase64String(packed)), CompressionMode.Decompress);
            using var json = new MemoryStream();
            var buffer = new byte[64 * 1024];
            for (int length; (length = brotli.Read(buffer)) > 0;)
            {
                if (json.Length + length > LongestUnpacked)
                    return null;
                json.Write(buffer, 0, length);
            }

            var state = JsonSerializer.Deserialize(json.GetBuffer().AsSpan(0, (int)json.Length), ContractJson.Default.HeldState);
            return state is not null && IsWhole(state.Revision) && IsWhole(state.Keys) ? state : null;
        }
        catch (Exception e) when (e is FormatException or InvalidDataException or InvalidOperationException or JsonException)
        {
            return null;
        }
    }

    private static bool IsWhole(RevisionEnvelope? revision) => revision is null
        or { Number: > 0 and < int.MaxValue, Document: not null, Hash.Length: 64, PreviousHash.Length: 0 or 64, Signature: not null };

    private static bool IsWhole(KeyRing? ring) => ring is null
        || (ring is { Generation: >= 0 and < int.MaxValue / 2, Keys.Count: <= byte.MaxValue }
            && ring.Keys.All(k => k?.Secret is { } secret && Convert.TryFromBase64String(secret, new byte[256], out var n) && n > 0)
            && ring.Keys.Any(k => k.Id == ring.SendWith));
}
