using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using ClusterPortal.Agent.Host.Platform.Storage;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.State;

/// <summary>What a member of a cluster without a portal keeps in the portal's place: the signing key, and recent revisions.</summary>
public sealed class StandaloneState(string folder)
{
    public const int KeptRevisions = 20;

    public string Folder => folder;

    public string SecretFile => Path.Combine(folder, "join-secret");

    /// <value>Which revision each exported file has last produced.</value>
    public string AppliedFiles => Path.Combine(folder, "applied-files");

    public bool HasKey => File.Exists(KeyFile);

    private string KeyFile => Path.Combine(folder, "signing.key");

    private string FileRecordFile => Path.Combine(folder, "file-record.json");

    /// <summary>PKCS #8.</summary>
    public byte[] ReadKey() => AtomicFile.Read(KeyFile);

    public void WriteKey(byte[] key)
    {
        Directory.CreateDirectory(folder);
        AtomicFile.Write(KeyFile, key);
    }

    public void WriteSecret(KeyRing keys, RevisionEnvelope revision) =>
        AtomicFile.Write(SecretFile, Encoding.ASCII.GetBytes(JoinSecretText.Write(ReadKey(), keys, revision)));

    /// <summary>With each revision, because the next host to join needs the members' present addresses and ports.</summary>
    public void RenewSecret(KeyRing keys, RevisionEnvelope revision)
    {
        try
        {
            WriteSecret(keys, revision);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The other members have a secret too.
        }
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

    /// <summary>One that this node has held, or else one that a removed node has lost.</summary>
    public RevisionEnvelope? Find(long number) => Read(FileOf(number)) ?? Read(LostFileOf(number));

    /// <summary>By the start of its hash.</summary>
    public RevisionEnvelope? Find(string hash) => Earlier().FirstOrDefault(one => one.Hash.StartsWith(hash, StringComparison.Ordinal));

    /// <summary>The revisions that this node has held, newest first.</summary>
    public IEnumerable<RevisionEnvelope> Earlier() => Numbers().Reverse().Select(n => Read(FileOf(n))).OfType<RevisionEnvelope>();

    public string LostFileOf(long number) => Path.Combine(folder, FormattableString.Invariant($"lost-{number}.json"));

    /// <summary>For a revision that has got another number.</summary>
    public RevisionEnvelope SignAgain(RevisionEnvelope revision)
    {
        using var key = ECDsa.Create();
        key.ImportPkcs8PrivateKey(ReadKey(), out _);
        var signed = RevisionSigning.Sign(revision.ClusterId, revision.Number, revision.PreviousHash, revision.Document, key);
        return revision with { Signature = signed.Signature };
    }

    /// <summary>Keeps a revision that another has replaced, for a rollback.</summary>
    public void Keep(RevisionEnvelope held)
    {
        try
        {
            AtomicFile.WriteJson(FileOf(held.Number), held, ContractJson.Default.RevisionEnvelope);
            foreach (var old in Numbers().SkipLast(KeptRevisions))
                File.Delete(FileOf(old));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // A full disk must not keep the node on an old revision. The other members have the history too.
        }
    }

    /// <summary>Null: the node has not run from a file, or the record is damaged.</summary>
    internal FileRecord? ReadFileRecord()
    {
        var record = AtomicFile.ReadJson(FileRecordFile, StateJson.Default.FileRecord).Value;
        return record is { Last: not null, Former: not null } ? record : null;
    }

    internal void WriteFileRecord(FileRecord record)
    {
        var json = JsonSerializer.Serialize(record, StateJson.Default.FileRecord);
        var stored = ReadFileRecord();
        if (stored is null || JsonSerializer.Serialize(stored, StateJson.Default.FileRecord) != json)
            AtomicFile.Write(FileRecordFile, Encoding.UTF8.GetBytes(json));
    }

    private static RevisionEnvelope? Read(string file) => AtomicFile.ReadJson(file, ContractJson.Default.RevisionEnvelope).Value;

    private static long? Number(string? text) => long.TryParse(text, CultureInfo.InvariantCulture, out var number) ? number : null;

    private string FileOf(long number) => Path.Combine(folder, FormattableString.Invariant($"{number}.json"));
}
