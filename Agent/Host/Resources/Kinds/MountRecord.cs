using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Resources.Kinds;

/// <summary>
/// What our own mount put where. Labels change, links move and helpers rewrite the source, so names alone may not find it again.
/// </summary>
internal sealed class MountRecord(FilesystemResource resource)
{
    private readonly BootNote _note = new("/run/clusterportal-mounts", $"{resource.Device}\0{resource.Directory}");

    /// <summary>Before mount runs: if the agent dies meanwhile, whatever appears on the empty directory is ours.</summary>
    public void Expect(string directory) => _note.Write(directory);

    public void Keep(Mount mount) => _note.Write(Text(mount));

    public Mount? FindIn(IEnumerable<Mount> mounts) =>
        _note.Read() is { } kept ? mounts.FirstOrDefault(m => kept == m.Directory || kept == Text(m)) : null;

    public void Forget() => _note.Forget();

    private static string Text(Mount mount) => $"{mount.Directory}\0{mount.Number}\0{mount.Source}";
}
