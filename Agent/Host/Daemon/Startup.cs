using System.Runtime.CompilerServices;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Host.Daemon.Loop;
using ClusterPortal.Agent.Host.Peers.Portal;
using ClusterPortal.Agent.Host.Resources;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Agent.Host.State.Events;
using ClusterPortal.Agent.Host.Vips;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Microsoft.Extensions.Logging;

namespace ClusterPortal.Agent.Host.Daemon;

/// <summary>What a new process does before it may take over from another one.</summary>
internal static partial class Startup
{
    public static void Announce(StateDirectory state, string incarnation, EventLog events, ILogger log)
    {
        var data = new SortedDictionary<string, string>(StringComparer.Ordinal)
        {
            ["version"] = AgentVersion.Text,
            ["incarnation"] = incarnation,
        };
        if (state.Damage.Count > 0)
        {
            data["damage"] = string.Join("; ", state.Damage);
            LogDamage(log, data["damage"]);
        }

        events.Emit(EventKind.AgentStarted, state.Damage.Count > 0 ? EventSeverity.Warning : EventSeverity.Info, data);
    }

    /// <summary>Runs the core's part of a failover once, so that the loop later waits for neither the compiler nor the disk.</summary>
    public static void WarmUp(ClusterTopology? topology, string node, IKernel kernel)
    {
        Rehearse(topology, node, kernel);
        if (!RuntimeFeature.IsDynamicCodeSupported)
            // returns the garbage to the kernel
            GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
    }

    private static void Rehearse(ClusterTopology? topology, string node, IKernel kernel)
    {
        Rehearsal.Play(topology);
        if (topology is null)
            return;
        // The first reading of links and routes is slow too.
        ServiceAddresses.ResolveAll([.. VipFilterControl.VipsOf(topology, node).Take(1).Select(r => r with { Interface = null })], kernel);
    }

    [LoggerMessage(LogLevel.Warning, "ignoring damaged files in the state directory: {Damage}")]
    private static partial void LogDamage(ILogger log, string damage);
}
