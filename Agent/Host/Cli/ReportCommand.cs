using ClusterPortal.Agent.Host.Inspection.Support;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Cli;

/// <summary><c>report</c>: this node's archive for a support request. It needs neither the portal nor a running agent.</summary>
internal static class ReportCommand
{
    /// <returns>The path of the archive.</returns>
    public static string Write(string directory, string? path, DateTimeOffset now)
    {
        var state = StateDirectory.Open(directory);
        var identity = state.ReadIdentity() ?? throw AgentStart.NotEnrolled(state);
        var topology = state.ReadRevision() is { } revision ? CanonicalJson.Parse(revision.Document).Topology : null;
        state.Secrets.Load(topology);
        var files = NodeFiles.Collect(directory, state.Secrets).ToList();
        if (topology is not null)
            files.Add(new("topology.json", CanonicalJson.WriteIndented(Secrets.Hide(topology))));
        var name = SupportArchive.NameOf(identity.Node, now);
        path ??= name + SupportArchive.Extension;
        try
        {
            const UnixFileMode owner = UnixFileMode.UserRead | UnixFileMode.UserWrite;
            var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write, UnixCreateMode = owner };
            using var archive = new FileStream(path, options);
            archive.Write(SupportArchive.Pack(name, files, now));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new AgentException($"Cannot create {path}: {e.Message} Choose a new file in a writable directory with --file.");
        }

        return path;
    }
}
