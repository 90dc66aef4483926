using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Host.Platform.Programs;
using ClusterPortal.Agent.Host.Resources.Kinds;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Resources;

/// <summary>
/// Processes of a start that outlived SIGKILL, such as a mount on a stalled disk. Their system call may still succeed, so the resource
/// is not stopped while one lives, whatever its status says.
/// </summary>
internal sealed class HungStart(Resource resource)
{
    private readonly BootNote _note = new("/run/clusterportal-starts", resource.Identity);

    public void Remember(IReadOnlyList<string> survivors)
    {
        if (survivors.Count > 0 && GroupTakeover.OutlivesAgent(resource))
            _note.Write(string.Join(' ', Recorded().Where(p => ProcessGroup.IdIfAlive(p) is not null).Concat(survivors)));
    }

    /// <summary>Null if none lives.</summary>
    public ResourceWord? Word()
    {
        var recorded = Recorded();
        if (recorded.Select(ProcessGroup.IdIfAlive).FirstOrDefault(id => id is not null) is { } process)
            return ResourceWord.Unknown($"process {process} of its start hangs in the kernel and may still complete: check the storage");
        if (recorded.Length > 0)
            _note.Forget();
        return null;
    }

    private string[] Recorded() => _note.Read()?.Split(' ') ?? [];
}
