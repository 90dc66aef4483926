using System.Globalization;
using ClusterPortal.Agent.Core.Revisions;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Host.Platform.Storage;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Agent.Host.Vips;

namespace ClusterPortal.Agent.Host.Daemon;

/// <summary>
/// Turns what earlier releases stored into today's forms, once this process has the place. It writes only what the previous release reads,
/// and never core.json, which holds the node's promises. On a full disk the result stays in memory, and the next start tries again.
/// </summary>
internal sealed class StateUpgrade(StateDirectory state, AgentMemory memory, AcceptedVips accepted, Worker disk)
{
    /// <summary>Releases before 0.3.0 stored no vips.json, and served whatever was declared. Call it before any VIP is probed.</summary>
    public void AcceptDeclaredVips()
    {
        if (accepted.StartedWithoutFile && memory is { Core: not null, Topology: { } topology })
            accepted.Add(AcceptedVips.Declared(topology));
    }

    /// <summary>Releases before 0.5.0 stored the number of one lost edit in a file of its own. Does not wait for the disk.</summary>
    public void ListReplacedRevision() => disk.Post(() =>
    {
        var numberFile = Path.Combine(state.Standalone.Folder, "replaced");
        try
        {
            if (!long.TryParse(AtomicFile.ReadText(numberFile), CultureInfo.InvariantCulture, out var number))
                return;
            memory.LostEdits.Add(new LostEdit(number, "", []));
            File.Delete(numberFile);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            // The file stays for the next start.
        }
    });
}
