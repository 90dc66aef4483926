using System.Security.Cryptography;
using System.Text;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Host.Platform.Storage;
using ClusterPortal.Client.Shell.Files;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.State;

/// <summary>
/// The agent's folder (mode 0700) and the files in it. Reading never fails for what a file holds; damage is collected in
/// <see cref="Damage"/> and said, and the agent starts as if the file were absent: it then claims nothing.
/// </summary>
public sealed partial class StateDirectory
{
    public const string DefaultPath = ThisNode.StateDirectory;

    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    private readonly List<Sentence> _damage = [];

    private StateDirectory(string path)
    {
        Path = path;
        Secrets = new KnownSecrets(SecretsFile, TimeProvider.System);
    }

    public string Path { get; }

    /// <value>Empty until they are loaded.</value>
    public KnownSecrets Secrets { get; }

    public StandaloneState Standalone => new(In("standalone"));

    public string ControlSocket => In("control.sock");

    public string EventsFolder => In("events");

    /// <value>Programs that the agent provides for OCF resource agents.</value>
    public string ToolFolder => In("bin");

    /// <summary>What this agent put into the IPVS table, as rules of ipvsadm.</summary>
    public string TableFile => In("ipvs.rules");

    /// <summary>What the director changed of the node, and what was there before.</summary>
    public string DirectorFile => In("director.json");

    /// <value>See <see cref="SignalMemory"/>.</value>
    internal string SignalsFile => In("signals.json");

    /// <summary>What was found damaged so far, in words.</summary>
    public IReadOnlyList<Sentence> Damage => _damage;

    private string IdentityFile => In("identity.json");

    private string KeyFile => In("agent.key");

    private string KeyRingFile => In("keyring.json");

    private string RetiredKeysFile => In("retired-keys.json");

    private string RevisionFile => In("revision.json");

    private string RecordsFile => In("records-started");

    private string CoreFile => In("core.json");

    /// <value>Shows that an agent has run here, where only the forgotten <see cref="CoreFile"/> did.</value>
    private string ForgottenFile => In("state-forgotten");

    private string SecretsFile => In("secrets.json");

    private string FingerprintFile => In("portal.fingerprint");

    private string CaFile => In("portal-ca.pem");

    private string VipsFile => In("vips.json");

    private string WorkedTestsFile => In("served.json");

    private string OpenPortsFile => In("standby-ports.json");

    private string AlertFile => In("alerted.json");

    private string StandbyFile => In("standby");

    /// <exception cref="AgentException">It cannot be made or is open to others.</exception>
    public static StateDirectory Open(string path)
    {
        try
        {
            var full = System.IO.Path.GetFullPath(path);
            if (!Directory.Exists(full))
                Directory.CreateDirectory(full, OwnerOnly);
            else if ((File.GetUnixFileMode(full) & ~OwnerOnly) != UnixFileMode.None)
                File.SetUnixFileMode(full, OwnerOnly);
            return new StateDirectory(full);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new AgentException($"The state directory {path} cannot be used: {e.Message} Give another with --state-dir, or run as root.", e);
        }
    }

    public AgentIdentity? ReadIdentity() => Told(AtomicFile.ReadJson(IdentityFile, StateJson.Default.AgentIdentity));

    /// <summary>To another user, the directory of an enrolled node looks empty.</summary>
    internal AgentException NotEnrolled(string advice)
    {
        try
        {
            _ = Directory.GetFileSystemEntries(Path);
            return new(advice, ExitCodes.NotEnrolled);
        }
        catch (UnauthorizedAccessException)
        {
            return new($"You have no permission to read {Path}. Run this as root.", ExitCodes.NotEnrolled);
        }
    }

    public KeyRing? ReadKeyRing() => Told(AtomicFile.ReadJson(KeyRingFile, ContractJson.Default.KeyRing));

    public HeartbeatKey[]? ReadRetiredKeys() => Told(AtomicFile.ReadJson(RetiredKeysFile, StateJson.Default.HeartbeatKeyArray));

    public void WriteRetiredKeys(HeartbeatKey[] keys) => AtomicFile.WriteJson(RetiredKeysFile, keys, StateJson.Default.HeartbeatKeyArray);

    public RevisionEnvelope? ReadRevision() => Told(AtomicFile.ReadJson(RevisionFile, ContractJson.Default.RevisionEnvelope));

    public CoreState? ReadCore() => Told(AtomicFile.ReadJson(CoreFile, StateJson.Default.CoreState));

    public string[]? ReadAcceptedVips() => Told(AtomicFile.ReadJson(VipsFile, StateJson.Default.StringArray));

    public void WriteAcceptedVips(string[] addresses) => AtomicFile.WriteJson(VipsFile, addresses, StateJson.Default.StringArray);

    /// <summary>A damaged file is no warning: it only makes tests unverified until they succeed again.</summary>
    public string[]? ReadWorkedTests() => AtomicFile.ReadJson(WorkedTestsFile, StateJson.Default.StringArray).Value;

    public void WriteWorkedTests(string[] tests) => AtomicFile.WriteJson(WorkedTestsFile, tests, StateJson.Default.StringArray);

    /// <summary>A damaged file is no warning: these ports only have to pass their test again.</summary>
    internal string[]? ReadOpenPorts() => AtomicFile.ReadJson(OpenPortsFile, StateJson.Default.StringArray).Value;

    internal void WriteOpenPorts(string[] ports) => AtomicFile.WriteJson(OpenPortsFile, ports, StateJson.Default.StringArray);

    /// <summary>A damaged file is no warning, because the other members have the record too.</summary>
    internal AlertRecord ReadAlertRecord() =>
        AlertRecord.None.MergedWith(AtomicFile.ReadJson(AlertFile, StateJson.Default.AlertRecord).Value);

    internal void WriteAlertRecord(AlertRecord record) => AtomicFile.WriteJson(AlertFile, record, StateJson.Default.AlertRecord);

    public bool ReadStandby() => File.Exists(StandbyFile);

    public void WriteIdentity(AgentIdentity identity)
    {
        AtomicFile.WriteJson(IdentityFile, identity, StateJson.Default.AgentIdentity);
        Reserve(); // the disk may be full by the agent's first start
    }

    public void WriteKeyRing(KeyRing keys) => ReservedFile.WriteJson(KeyRingFile, keys, ContractJson.Default.KeyRing);

    public void WriteRevision(RevisionEnvelope revision) =>
        ReservedFile.WriteJson(RevisionFile, revision, ContractJson.Default.RevisionEnvelope);

    public void WriteCore(CoreState core) => ReservedFile.WriteJson(CoreFile, core, StateJson.Default.CoreState);

    /// <summary>Sets space aside for the files that must stay writable on a full disk. Not while one of them is being written.</summary>
    public void Reserve()
    {
        foreach (var file in (string[])[CoreFile, KeyRingFile, RevisionFile])
            ReservedFile.Reserve(file);
    }

    /// <exception cref="IOException">core.json cannot be written.</exception>
    public void CheckWritable() => ReservedFile.CheckWritable(CoreFile);

    /// <summary>An agent has run here, but not yet one that records which resources it starts.</summary>
    public bool PredatesStartRecords() => HasBeenOnline() && !File.Exists(RecordsFile);

    /// <summary>An agent of any version has taken part in the cluster from here.</summary>
    public bool HasBeenOnline() => File.Exists(CoreFile) || File.Exists(RecordsFile) || File.Exists(ForgottenFile);

    public void NoteStartRecords()
    {
        try
        {
            if (!File.Exists(RecordsFile))
                AtomicFile.Write(RecordsFile, []);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The next start then looks for left-over mounts in every group once more.
        }
    }

    public void WriteStandby(bool standby)
    {
        if (standby)
        {
            AtomicFile.Write(StandbyFile, []); // an empty file needs no block
            return;
        }

        File.Delete(StandbyFile);
        AtomicFile.FlushFolder(Path);
    }

    /// <summary>The portal's pinned TLS key. If the file is lost or damaged, the portal confirms its key again.</summary>
    public string? ReadFingerprint()
    {
        try
        {
            return AtomicFile.ReadText(FingerprintFile)?.Trim() is { } text && PortalFingerprint.IsValid(text) ? text : null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            return null;
        }
    }

    public void WriteFingerprint(string? fingerprint)
    {
        if (fingerprint is null)
            File.Delete(FingerprintFile);
        else
            AtomicFile.Write(FingerprintFile, Encoding.ASCII.GetBytes(fingerprint + "\n"));
    }

    /// <returns>The file with the CA that enrolment was given; null if there was none.</returns>
    public string? FindCa() => File.Exists(CaFile) ? CaFile : null;

    public void WriteCa(string? pem)
    {
        if (pem is null)
            File.Delete(CaFile);
        else
            AtomicFile.Write(CaFile, Encoding.ASCII.GetBytes(pem + "\n"));
    }

    public void WriteKey(ECDsa key)
    {
        AtomicFile.Write(KeyFile, key.ExportPkcs8PrivateKey());
    }

    /// <summary>The agent's own key; null, and told as damage, when there is none that can be read.</summary>
    public ECDsa? ReadKey()
    {
        var key = ECDsa.Create();
        try
        {
            key.ImportPkcs8PrivateKey(AtomicFile.Read(KeyFile), out _);
            return key;
        }
        catch (Exception e) when (e is IOException or CryptographicException or UnauthorizedAccessException or InvalidDataException)
        {
            key.Dispose();
            _damage.Add($"{KeyFile} cannot be read: {e.GetType().Name}");
            return null;
        }
    }

    private T? Told<T>(FileReading<T> reading)
        where T : class
    {
        if (reading.Damage is { } damage)
            _damage.Add(damage);
        return reading.Value;
    }

    private string In(string name) => System.IO.Path.Combine(Path, name);
}
