using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Startup;
using ClusterPortal.Agent.Simulation.Hosts;
using ClusterPortal.Shared.Outages;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Simulation;

/// <summary>The start of an agent, and what it finds of the previous one.</summary>
public sealed partial class Machine
{
    private SimulatedStart? _starting;

    /// <value>What the portal says when an agent of this machine asks it, as each one does at its start.</value>
    public PortalRevoked? PortalAnswer { get; set; }

    /// <value>As in signals.json, with the true time of the last confirmation.</value>
    internal (List<(SignalKey Key, SignalValue Value)> Values, long At) StoredSignals { get; set; } = ([], 0);

    public void StartAgent()
    {
        if (!Powered || Agent is not null || _predecessor is not null || _starting is { HasEnded: false } || !Declared)
            return;
        (Leaving, Copy, _starting) = (false, NewCopy(), new SimulatedStart(cluster, this, Join));
        _starting.Advance();
    }

    internal void Record(Group run) => Kernel.Records.SetRun(run);

    private void Join(LeftOverCleanup found)
    {
        var start = Start() with { LeftRunning = found.Running, Unedited = found.Unedited, Unstopped = found.Unstopped };
        Kernel.Open.Clear();
        Kernel.Addresses.Clear();
        var unreported = Kernel.Records.Started.Where(group => !found.Running.Contains(group.Name)).SelectMany(group => group.Resources);
        Kernel.Abandoned.Clear();
        Kernel.Abandoned.UnionWith(unreported.Where(left => left.OnEveryMember).Select(left => left.Identity));
        cluster.Trace.Add(6, index, (long)start.Incarnation);
        cluster.Trace.Write(name, $"agent starts, {(object?)_disk ?? "no state on disk"}");
        Agent = new AgentProcess(cluster, this, start);
        Agent.Find(start);
        if (PortalAnswer is { } answer)
            Agent.Enqueue(answer);
        TellConditions();
    }
}
