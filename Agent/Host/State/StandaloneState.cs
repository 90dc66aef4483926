using System.Globalization;
using ClusterPortal.Agent.Host.Storage;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.State;

/// <summary>What a member of a cluster without a portal keeps in the portal's place: the signing key, and recent revisions.</summary>
public sealed class StandaloneState(string folder)
{
    public const int KeptRevisions = 20;

    public string SecretFile => Path.Combine(folder, "join-secret");

    public bool HasKey => File.Exists(KeyFile);

    private string KeyFile => Path.Combine(folder, "signing.key");

    private string ReplacedFile => Path.Combine(folder, "replaced");

    /// <summary>PKCS #8.</summary>
    public byte[] ReadKey() => AtomicFile.Read(KeyFile);

    public void WriteKey(byte[] key)
    {
        Directory.CreateDirectory(folder);
        AtomicFile.Write(KeyFile, key);
    }

    /// <summary>A portal signs from now on.</summary>
    public void Erase()
    {
        if (Directory.Exists(folder))
            Directory.Delete(folder, recursive: true);
    }

    /// <summary>Oldest first.</summary>
    public IReadOnlyList<long> Numbers() => !Directory.Exists(folder) ? [] : [.. Directory.EnumerateFiles(folder, "*.json")
        .Select(file => Number(Path.GetFileNameWithoutExtension(file))).OfType<long>().Order()];

    public RevisionEnvelope? Find(long number) => AtomicFile.ReadJson(FileOf(number), ContractJson.Default.RevisionEnvelope).Value;

    /// <summary>The revision whose edit the current one may lack, because both sides of a split were edited; null: none.</summary>
    public long? ReadReplaced()
    {
        try
        {
            return Number(AtomicFile.ReadText(ReplacedFile));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            return null;
        }
    }

    /// <summary>Keeps the revision that the next one replaces, for a rollback.</summary>
    /// <returns>See <see cref="ReadReplaced"/>.</returns>
    public long? Keep(RevisionEnvelope held, RevisionEnvelope next)
    {
        ArgumentNullException.ThrowIfNull(held);
        ArgumentNullException.ThrowIfNull(next);
        var isForked = next.PreviousHash != held.Hash;
        try
        {
            // A revision that every member got, which has no gap before its number, is part of every later one.
            isForked &= next.PreviousHash == held.PreviousHash || (Numbers() is [.., var last] && last < held.Number - 1);
            AtomicFile.WriteJson(FileOf(held.Number), held, ContractJson.Default.RevisionEnvelope);
            foreach (var old in Numbers().SkipLast(KeptRevisions))
                File.Delete(FileOf(old));
            if (isForked)
                AtomicFile.Write(ReplacedFile, System.Text.Encoding.ASCII.GetBytes(FormattableString.Invariant($"{held.Number}")));
            else
                File.Delete(ReplacedFile);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // A full disk must not keep the node on an old revision. The other members have the history too.
        }

        return isForked ? held.Number : null;
    }

    private static long? Number(string? text) => long.TryParse(text, CultureInfo.InvariantCulture, out var number) ? number : null;

    private string FileOf(long number) => Path.Combine(folder, FormattableString.Invariant($"{number}.json"));
}
