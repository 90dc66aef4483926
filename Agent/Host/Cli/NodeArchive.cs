using ClusterPortal.Agent.Host.Inspection.Support;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Cli;

/// <summary>This node's archive for a support request. It needs neither the portal nor a running agent.</summary>
internal static class NodeArchive
{
    public static (string Name, byte[] Content) Pack(string directory, DateTimeOffset now)
    {
        var state = StateDirectory.Open(directory);
        var identity = state.ReadIdentity() ?? throw AgentStart.NotEnrolled(state);
        var topology = state.ReadRevision() is { } revision ? CanonicalJson.Parse(revision.Document).Topology : null;
        state.Secrets.Load(topology);
        var files = NodeFiles.Collect(directory, state.Secrets).ToList();
        if (topology is not null)
            files.Add(new("topology.json", CanonicalJson.WriteIndented(Secrets.Hide(topology))));
        var name = SupportArchive.NameOf(identity.Node, now);
        return (name + SupportArchive.Extension, SupportArchive.Pack(name, files, now));
    }
}
