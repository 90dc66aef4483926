using ClusterPortal.Agent.Core.Revisions;
using ClusterPortal.Agent.Host.Cli.Standalone;
using ClusterPortal.Agent.Host.Daemon.Changes;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Cli.FromFile;

/// <summary>Makes a host without state a node of the cluster that its file describes. It asks no other node.</summary>
internal static class FirstStart
{
    /// <summary>A node that has state keeps it, and runs whatever is wrong with its files.</summary>
    /// <exception cref="AgentException">The node has no state, and cannot start from these files.</exception>
    public static void Prepare(StateDirectory state, ClusterFiles files, TextWriter output)
    {
        if (state.ReadIdentity() is { } identity && !IsCorrected(state, identity, files))
            return;
        var secret = SharedSecret.Read(files.Secret);
        var file = files.ReadTopology();
        var topology = TopologyInput.Validate(TopologyInput.Read(file).Written, file, said: [], output);
        RequireUnicast(topology, files);
        var node = ThisHost.NodeIn(topology, named: null)
            ?? throw ThisHost.NotIn(topology, $"Correct {files.Topology}, or give a container the host's network.");
        if (LastingState.IsVolatile(state))
            LastingState.RequireNone(topology, node);
        secret.WithFirstRevision(topology).Install(state, node);
    }

    /// <summary>A node that has neither met its peers nor served has nothing to lose, so a wrong secret or name can be put right.</summary>
    private static bool IsCorrected(StateDirectory state, AgentIdentity identity, ClusterFiles files)
    {
        if (identity.Portal is not null || state.ReadRevision() is not { } held || !FirstRevision.Is(held))
            return false;
        using var alone = state.TryLockOutAgents();
        try
        {
            var name = TopologyInput.Read(files.ReadTopology()).Written.Name;
            return alone is not null && SharedSecret.Read(files.Secret).ClusterId(name) != identity.ClusterId;
        }
        catch (AgentException)
        {
            return false; // the status will say what is wrong with the files
        }
    }

    /// <summary><see cref="SecondClusterGuard"/> knows a peer with another secret only by its unicast address.</summary>
    private static void RequireUnicast(ClusterTopology topology, ClusterFiles files)
    {
        if (topology.Nodes.Count == 1 || topology.Paths.Any(path => path.Kind == PathKind.Unicast))
            return;
        throw new AgentException($"{files.Topology} has no heartbeat path of the kind unicast. Add one, with an address of each node: "
            + "without it, a node with a wrong secret would start a second cluster.", ExitCodes.ConfigErrors);
    }
}
