using System.Security.Cryptography;
using System.Text;

namespace ClusterPortal.Server.Data;

/// <summary>
/// The key that seals all others, in a file outside of the database (AES-256-GCM): a dump of the database alone opens nothing.
/// <c>SealingKey</c> names the file; with a <c>DataDirectory</c> it lies there unless named.
/// </summary>
public sealed class SealingKey(IConfiguration configuration)
{
    private const string Mark = "sealed:1:";
    private const int KeyBytes = 32;
    private const int NonceBytes = 12;
    private const int TagBytes = 16;

    private byte[]? _key;

    /// <value>Null: none is configured, and keys lie open in the database.</value>
    public string? File { get; } = configuration["SealingKey"] is { Length: > 0 } file ? Path.GetFullPath(file)
        : configuration["DataDirectory"] is { Length: > 0 } directory ? Path.GetFullPath(Path.Combine(directory, "sealing.key")) : null;

    public static bool IsSealed(string text) => text.StartsWith(Mark, StringComparison.Ordinal);

    /// <summary>Makes the key where there is none yet.</summary>
    /// <param name="isNeeded">Something is sealed already: then a new key would open nothing, and the old one has to be brought back.</param>
    /// <exception cref="InvalidOperationException">It is needed and not there.</exception>
    public void Prepare(bool isNeeded)
    {
        if (isNeeded && (File is null || !System.IO.File.Exists(File)))
            throw new InvalidOperationException($"The database is encrypted with a key that is missing ({File ?? "SealingKey names no file"}). Restore the sealing.key that belongs to it.");
        if (File is null || System.IO.File.Exists(File))
            return;
        Directory.CreateDirectory(Path.GetDirectoryName(File)!);
        using var stream = new FileStream(File, new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write, UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite });
        stream.Write(Encoding.ASCII.GetBytes(Convert.ToBase64String(RandomNumberGenerator.GetBytes(KeyBytes)) + "\n"));
        stream.Flush(flushToDisk: true);
    }

    /// <summary>As it is, where no key is configured.</summary>
    public string Seal(string text)
    {
        if (File is null)
            return text;
        var plain = Encoding.UTF8.GetBytes(text);
        var sealedText = new byte[NonceBytes + TagBytes + plain.Length];
        RandomNumberGenerator.Fill(sealedText.AsSpan(0, NonceBytes));
        using var aes = new AesGcm(Key(), TagBytes);
        aes.Encrypt(sealedText.AsSpan(0, NonceBytes), plain, sealedText.AsSpan(NonceBytes + TagBytes), sealedText.AsSpan(NonceBytes, TagBytes));
        return Mark + Convert.ToBase64String(sealedText);
    }

    /// <exception cref="CryptographicException">Another key sealed it, or it was changed.</exception>
    public string Open(string text)
    {
        if (!IsSealed(text))
            return text;
        var sealedText = Convert.FromBase64String(text[Mark.Length..]).AsSpan();
        var plain = new byte[sealedText.Length - NonceBytes - TagBytes];
        using var aes = new AesGcm(Key(), TagBytes);
        aes.Decrypt(sealedText[..NonceBytes], sealedText[(NonceBytes + TagBytes)..], sealedText.Slice(NonceBytes, TagBytes), plain);
        return Encoding.UTF8.GetString(plain);
    }

    private byte[] Key() => _key ??= Convert.FromBase64String(System.IO.File.ReadAllText(File!).Trim());
}
