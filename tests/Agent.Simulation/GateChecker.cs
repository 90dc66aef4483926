using System.Net;
using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Simulation;

/// <summary>
/// No address answers from two nodes; no gate is open longer than the right to run; no gate closes on a healthy owner whose right goes on.
/// </summary>
public sealed class GateChecker(Cluster cluster)
{
    /// <summary>Between the reading of the clock and the kernel call, twice.</summary>
    private static readonly TimeSpan Tolerance = TimeSpan.FromMilliseconds(3);

    private readonly HashSet<ulong> _watched = [];

    private readonly Dictionary<IPAddress, int> _owners = [];

    private readonly Dictionary<IPAddress, int> _opened = [];

    public long Openings { get; private set; }

    /// <value>Openings of an address that answered on another machine before.</value>
    public long Moves { get; private set; }

    /// <summary>On any machine. Once means that clients have seen no gap, if the address still answers.</summary>
    public int OpeningsOf(IPAddress address) => _opened.GetValueOrDefault(address);

    public void Opened(AgentProcess process, IPAddress address)
    {
        Openings++;
        _opened[address] = OpeningsOf(address) + 1;
        cluster.Trace.Add(20, process.Machine.Index, Openings);
        if (_owners.TryGetValue(address, out var last) && last != process.Machine.Index)
            Moves++;
        _owners[address] = process.Machine.Index;
        Appeared(process.Machine, address);
        Extended(process);
    }

    /// <summary>The address may have begun to answer on the machine.</summary>
    public void Appeared(Machine machine, IPAddress address)
    {
        if (!Answers(machine))
            return;
        if (cluster.AllMachines.FirstOrDefault(other => other != machine && Answers(other) && !IsExcused(other)) is { } second
            && !cluster.Exemptions.Excuse(Exemption.SplitBrain, cluster.BearsSplits))
            throw InvariantException.Split($"{address} answers on {second.Name} and on {machine.Name} (invariant 1)");

        bool Answers(Machine on) => on.Kernel.Answers(address, on.Now) && !on.Kernel.Unguarded;
    }

    /// <summary>The double fault that a dormant table gives up. Ask only about a machine that answers beside another.</summary>
    internal bool IsExcused(Machine machine) => cluster.Exemptions.Excuse(
        Exemption.BareInterface, machine.Kernel.Bypassed && machine.Agent is not { Alive: true, Paused: false });

    public void Extended(AgentProcess process)
    {
        var (machine, until) = (process.Machine, process.Machine.Kernel.Until);
        if (machine.Kernel.Open.Count == 0)
            return;
        // With any vote enough, a node that stands alone has no one's promise to count.
        if (CountsPromises(process) && until > process.Lease.Until + Tolerance)
        {
            throw new InvariantException(
                $"{machine.Name} opens {Vip(process)} for {Ms(until - process.Lease.Until)} ms beyond its right to run (invariant 2)");
        }

        if (_watched.Add(process.Incarnation))
            Watch(process, until);
    }

    /// <summary>The agent is telling its peers that they need not wait for its lease.</summary>
    public void Released(AgentProcess process)
    {
        var machine = process.Machine;
        if (!machine.Kernel.Unguarded && _owners.Keys.FirstOrDefault(address => machine.Kernel.Answers(address, machine.Now)) is { } vip)
            throw new InvariantException($"{machine.Name} releases its lease while {vip} answers there (invariant 2)");
    }

    /// <summary>One look at the moment a gate is to end: when it was renewed since, another at its new end.</summary>
    private void Watch(AgentProcess process, Instant until) =>
        cluster.Scheduler.At(process.Machine.Clock.TrueTimeOf(until + process.Machine.Kernel.Lateness) + 1, () =>
        {
            if (process.Alive && process.Machine.Kernel is { Open.Count: > 0 } kernel && kernel.Until > until)
            {
                Watch(process, kernel.Until);
                return;
            }

            _watched.Remove(process.Incarnation);
            Ended(process, until);
            cluster.Scheduler.After(TimeSpan.FromMilliseconds(100), () => StoppedAfter(process, until));
        });

    private void Ended(AgentProcess process, Instant until)
    {
        var machine = process.Machine;
        if (!Undisturbed(process, until) || !CountsPromises(process))
            return;
        var keepalive = TimeSpan.FromMilliseconds(machine.Topology.Timing.KeepaliveMs);
        var due = process.Lease.DueUntil(machine.Now - keepalive - TimeSpan.FromMilliseconds(50));
        if (due > machine.Now + Tolerance)
        {
            throw new InvariantException(
                $"the kernel closes {Vip(process)} on {machine.Name}, whose lease goes on for {Ms(due - machine.Now)} ms (invariant 2)");
        }
    }

    private void StoppedAfter(AgentProcess process, Instant until)
    {
        // Groups that others need stop after them; meanwhile the kernel holds the address back.
        if (Undisturbed(process, until) && !cluster.Exemptions.Excuse(Exemption.LateStop, process.Machine.Kernel.Open.All(IsNeeded)))
            throw new InvariantException($"{process.Machine.Name} has not stopped {Vip(process)} when its lease ended (invariant 2)");
    }

    private bool IsNeeded(IPAddress vip) => GroupsOf.Vip(cluster, vip).Any(group => GroupsOf.Dependents(cluster, group).Any());

    private static IPAddress Vip(AgentProcess process) => process.Machine.Kernel.Open.First();

    private static bool CountsPromises(AgentProcess process) => process.Core.QuorumRules.All(rule => rule.Exclusive) && process.Machine.Topology.Nodes.Count > 1;

    /// <summary>The same gate, expired and not closed by hand, of a process that runs and has not just slept.</summary>
    private bool Undisturbed(AgentProcess process, Instant until) =>
        process is { Alive: true, Paused: false }
        && cluster.Scheduler.Now - process.ResumedAt > TimeSpan.FromSeconds(1).Ticks
        && process.Machine.Kernel.Open.Count > 0
        && process.Machine.Kernel.Until == until;

    private static long Ms(TimeSpan time) => (long)time.TotalMilliseconds;
}
