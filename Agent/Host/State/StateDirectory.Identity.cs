using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Host.Platform.Storage;

namespace ClusterPortal.Agent.Host.State;

/// <summary>Which files end when the machine becomes another node, or when its past can no longer be trusted.</summary>
public sealed partial class StateDirectory
{
    /// <summary>
    /// Makes this machine that node. Only the same node of the same cluster keeps its protocol state. Whatever must go is gone before
    /// anything is written, and the identity comes last, so a crash leaves no agent that could start on a mixture.
    /// </summary>
    /// <param name="writeKeys">Writes what the new identity needs.</param>
    public void Install(AgentIdentity identity, Action writeKeys)
    {
        var former = ReadIdentity();
        if (!identity.IsSameNode(former))
        {
            File.Delete(IdentityFile);
            AtomicFile.FlushFolder(Path);
            ForgetCore();
            if ((former?.ClusterId ?? ReadRevision()?.ClusterId) is { } cluster && cluster != identity.ClusterId)
                EraseCluster();
        }

        Standalone.Erase();
        writeKeys();
        WriteIdentity(identity);
    }

    /// <summary>The next start is one without protocol state, on a host that has been a member all the same.</summary>
    public void ForgetCore()
    {
        if (PredatesStartRecords())
            AtomicFile.Write(ForgottenFile, []);
        ReservedFile.Delete(CoreFile);
        AtomicFile.FlushFolder(Path);
        ReservedFile.Reserve(CoreFile);
    }

    /// <summary>An agent holds this from before it reads its state, which is long before its control socket shows that it runs.</summary>
    public IDisposable LockForAgent() =>
        TryLock(FileShare.Read) ?? throw new AgentException($"Another command is changing {Path}. Start the agent again.");

    /// <returns>Null: an agent runs or is starting.</returns>
    public IDisposable? TryLockOutAgents() => TryLock(FileShare.None);

    // .NET maps FileShare to flock(2). An existing file needs no writable disk.
    private FileStream? TryLock(FileShare share)
    {
        try
        {
            return new FileStream(IdentityFile, FileMode.Open, FileAccess.Read, share);
        }
        catch (IOException)
        {
            return null;
        }
    }

    /// <summary>The notes on IPVS, sysctls and a predecessor stay: they describe the host, and are needed to restore it.</summary>
    private void EraseCluster()
    {
        string[] files =
        [
            KeyFile, KeyRingFile, RetiredKeysFile, FingerprintFile, CaFile, SecretsFile, StandbyFile, VipsFile, WorkedTestsFile,
            RecordsFile, ForgottenFile,
        ];
        Array.ForEach(files, ReservedFile.Delete);
        if (Directory.Exists(EventsFolder))
            Directory.Delete(EventsFolder, recursive: true);
        AtomicFile.FlushFolder(Path);
        ReservedFile.Delete(RevisionFile); // last, because after a crash it tells whose files these are
        AtomicFile.FlushFolder(Path);
    }
}
