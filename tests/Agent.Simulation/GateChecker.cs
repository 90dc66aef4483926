using ClusterPortal.Agent.Core;

namespace ClusterPortal.Agent.Simulation;

/// <summary>
/// No address answers from two nodes; no gate is open longer than the right to run; no gate closes on a healthy owner whose right goes on.
/// </summary>
public sealed class GateChecker(Cluster cluster)
{
    /// <summary>Between the reading of the clock and the kernel call, twice.</summary>
    private static readonly TimeSpan Tolerance = TimeSpan.FromMilliseconds(3);

    private readonly HashSet<(ulong Incarnation, string Address)> _watched = [];

    private readonly Dictionary<string, int> _owners = new(StringComparer.Ordinal);

    public long Openings { get; private set; }

    /// <value>Openings of an address that answered on another machine before.</value>
    public long Moves { get; private set; }

    public void Opened(AgentProcess process, string address)
    {
        ArgumentNullException.ThrowIfNull(process);
        Openings++;
        cluster.Trace.Add(20, process.Machine.Index, Openings);
        if (_owners.TryGetValue(address, out var last) && last != process.Machine.Index)
            Moves++;
        _owners[address] = process.Machine.Index;
        foreach (var other in cluster.AllMachines)
        {
            if (!cluster.BearsSplits && other != process.Machine && other.Kernel.Answers(address, other.Now))
                throw new InvariantException($"{address} answers on {other.Name} and on {process.Machine.Name} (invariant 1)");
        }

        Extended(process, address);
    }

    public void Extended(AgentProcess process, string address)
    {
        ArgumentNullException.ThrowIfNull(process);
        var machine = process.Machine;
        var until = machine.Kernel.GateUntil(address) ?? Instant.Past;
        // With any vote enough, a node that stands alone has no one's promise to count.
        if (CountsPromises(process) && until > process.Lease.Until + Tolerance)
        {
            throw new InvariantException(
                $"{machine.Name} opens {address} for {Ms(until - process.Lease.Until)} ms beyond its right to run (invariant 2)");
        }

        if (_watched.Add((process.Incarnation, address)))
            Watch(process, address, until);
    }

    /// <summary>One look at the moment a gate is to end: when it was renewed since, another at its new end.</summary>
    private void Watch(AgentProcess process, string address, Instant until) =>
        cluster.Scheduler.At(process.Machine.Clock.TrueTimeOf(until + process.Machine.Kernel.Lateness) + 1, () =>
        {
            if (process.Machine.Kernel.GateUntil(address) is { } now && now > until)
            {
                Watch(process, address, now);
                return;
            }

            _watched.Remove((process.Incarnation, address));
            Ended(process, address, until);
            cluster.Scheduler.After(TimeSpan.FromMilliseconds(100), () => StoppedAfter(process, address, until));
        });

    private void Ended(AgentProcess process, string address, Instant until)
    {
        var machine = process.Machine;
        if (!Undisturbed(process, address, until) || !CountsPromises(process))
            return;
        var keepalive = TimeSpan.FromMilliseconds(machine.Topology.Timing.KeepaliveMs);
        var due = process.Lease.DueUntil(machine.Now - keepalive - TimeSpan.FromMilliseconds(50));
        if (due > machine.Now + Tolerance)
            throw new InvariantException($"the kernel closes {address} on {machine.Name}, whose right to run goes on for {Ms(due - machine.Now)} ms (invariant 2)");
    }

    private void StoppedAfter(AgentProcess process, string address, Instant until)
    {
        // Groups that others need stop after them; meanwhile the kernel holds the address back.
        if (Undisturbed(process, address, until) && process.Machine.Topology.Groups.All(group => group.Constraints.Count == 0))
            throw new InvariantException($"{process.Machine.Name} has not stopped {address} when its right to run ended (invariant 2)");
    }

    private static bool CountsPromises(AgentProcess process) => process.Core.QuorumRules.All(rule => rule.Exclusive) && process.Machine.Topology.Nodes.Count > 1;

    /// <summary>The same gate, expired and not closed by hand, of a process that runs and has not just slept.</summary>
    private bool Undisturbed(AgentProcess process, string address, Instant until) =>
        process is { Alive: true, Paused: false }
        && cluster.Scheduler.Now - process.ResumedAt > TimeSpan.FromSeconds(1).Ticks
        && process.Machine.Kernel.HasAddress(address)
        && process.Machine.Kernel.GateUntil(address) == until;

    private static long Ms(TimeSpan time) => (long)time.TotalMilliseconds;
}
