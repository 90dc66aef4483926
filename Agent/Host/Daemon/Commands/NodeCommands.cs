using System.Net;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Daemon.Monitoring;
using ClusterPortal.Agent.Host.Directing;
using ClusterPortal.Agent.Host.Health;
using ClusterPortal.Agent.Host.Health.Checks;
using ClusterPortal.Agent.Host.Inspection.Readiness;
using ClusterPortal.Agent.Host.Peers.Heartbeat;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Agent.Host.State.Events;
using ClusterPortal.Agent.Host.Vips;
using ClusterPortal.Agent.Linux.Processes;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Daemon.Commands;

/// <summary>Checks an operator's command, from the portal or the command line, and passes it to the part that carries it out.</summary>
internal sealed class NodeCommands(
    AgentMemory memory, LoopLifecycle loop, ReportBoard board, Director director, FlapWatch flaps, HealthPart health,
    VipDelivery delivery, MonitoredView cluster, DaemonParts host)
{
    private volatile Drill _drill = Drill.None;

    /// <value>The drill that was started last; it may be over.</value>
    public Drill Drill => _drill;

    private string Node => memory.Identity.Node;

    public static Task<CommandResult> DescribeAsync(AgentCommand command) => InstalledAgents.DescribeAsync(command.Agent);

    public Task<CommandResult> RunCheckAsync(AgentCommand command) => CheckNow.RunAsync(memory.Topology, command, host.Time);

    /// <summary>Ends before the relay gives up, so that a silent server is not taken for a silent node.</summary>
    public CommandResult RunCheckForMember(AgentCommand command) =>
        CheckNow.RunAsync(memory.Topology, command, host.Time, longestMs: 3_000).GetAwaiter().GetResult();

    public Task<CommandResult> SelfTestAsync(AgentCommand command) =>
        director.SelfTestAsync(command.Service, command.Target, health.Traffic);

    public CommandResult Cleanup(AgentCommand command)
    {
        flaps.Forget(command.Group ?? "");
        delivery.Forget(command.Group ?? "");
        health.Forget(command.Group ?? "");
        _ = Threads.Call("cleanup", () => DismissTests(command.Group ?? "")); // it asks the members, which may be asking this node
        return Act(command, new CleanupRequested(command.Group ?? ""));
    }

    public CommandResult RestartGroup(AgentCommand command) => Act(command, new RestartRequested(command.Group ?? ""));

    public CommandResult Fence(AgentCommand command) => OnNode(command, new FenceRequested(command.Target ?? ""));

    public CommandResult SetStandby(bool standby, string by)
    {
        memory.SetStandby(standby);
        loop.Current?.Post(new StandbyChanged(standby, by));
        return new CommandResult(true, Findings: memory.StandbyRefusal is { } reason
            ? [Sentence.Text($"{Node} cannot store this, so a restart of its agent undoes it: {reason}")]
            : null);
    }

    /// <summary>Also one way only: a node whose heartbeats arrive is not off.</summary>
    public static bool Hears(NodeReport? report, string? node) =>
        report?.Peers.Any(p =>
            p.Node == node && (p.Up || p.Paths.Any(path => path.State is PathState.Up or PathState.ReceiveOnly))) == true;

    public static Sentence StillHeard(string? target, string witness) => $"{target} is not off: {witness} receives its heartbeats.";

    public static bool AwaitsRemoved(NodeReport? report, string? node) =>
        report?.Membership.Removed?.Contains(node, StringComparer.Ordinal) == true;

    public CommandResult Move(AgentCommand command) =>
        NoCoordinator(command, mayBeRemoved: false) ?? Act(command, new MoveRequested(command.Group ?? "", command.Target));

    /// <summary>Probes the VIPs first. The core decides when the confirmation takes effect, and an event tells of that.</summary>
    public CommandResult ConfirmFenced(AgentCommand command)
    {
        var target = command.Target ?? "";
        if (Hears(board.Latest, target))
            return CommandResult.Refused(StillHeard(target, Node));
        if (AnsweredVip(target) is { } vip)
            return CommandResult.Refused($"{target} is not off: it answers for {vip}. Restore its heartbeats, or power it off.");
        return OnNode(command, new ConfirmedOff(target));
    }

    public void GiveUp(IReadOnlyList<string> lost) => loop.Current?.Post(new VotersLost(lost));

    /// <summary>An operator may say that a firewall stops only the tests. That may be wrong, so only an answer ends an outage.</summary>
    private void DismissTests(string group)
    {
        if (cluster.Read()?.Served.All.Any(one => one.Group == group && one.State == ServedState.NotServed) == false)
            health.DismissTests(group);
    }

    private IPAddress? AnsweredVip(string target)
    {
        if (!host.ProbesVips || memory.Topology is not { } topology || board.Latest is not { } report)
            return null;
        var isKnown = AwaitsRemoved(report, target) || report.Peers.Any(peer => peer.Node == target);
        return isKnown ? new NodeProbe(Node, host.Kernel).VipOf(target, topology, report) : null;
    }

    private CommandResult OnNode(AgentCommand command, NodeInput input)
    {
        if (command.Target is null || command.Target == Node)
            return CommandResult.Refused($"{Node} is the coordinator. Name a different node.");
        if (NoCoordinator(command, mayBeRemoved: input is ConfirmedOff) is { } refusal)
            return refusal;
        // Nobody cuts itself off: who coordinates is cut off by the best of the others, who are all asked.
        if (input is FenceRequested && board.Latest?.Membership.Coordinator is var best && best != Node && best != command.Target)
            return CommandResult.Refused($"{Node} is not the coordinator. Send the command to {best}.");
        loop.Current?.Post(input);
        return new CommandResult(true);
    }

    /// <summary>Any member may take a move or a confirmation: its heartbeats carry them to the coordinator.</summary>
    private CommandResult? NoCoordinator(AgentCommand command, bool mayBeRemoved)
    {
        if (command.Target is { } target && memory.Topology?.Nodes.Any(n => n.Name == target) != true
            && !(mayBeRemoved && AwaitsRemoved(board.Latest, target)))
            return CommandResult.Refused($"There is no node {target} in revision {memory.Revision?.Number ?? 0}.");
        return board.Latest?.Membership.Coordinator is null
            ? CommandResult.Refused($"{Node} is not the coordinator, and the cluster has none right now.")
            : null;
    }

    public CommandResult Practise(AgentCommand command)
    {
        if (command.Seconds is < 0 or > Drill.LongestSeconds)
            return CommandResult.Refused($"A drill lasts at most {Drill.LongestSeconds} s, not {command.Seconds}; 0 ends it.");
        if (command.Peers.FirstOrDefault(peer => memory.Topology?.Nodes.Any(n => n.Name == peer) != true) is { } stranger)
            return CommandResult.Refused($"There is no node {stranger} in revision {memory.Revision?.Number ?? 0}.");
        if (loop.Current is not { } current)
            return CommandResult.Refused($"The agent of {Node} has not joined the cluster yet.");
        _drill = new Drill(command.Peers, LeaseClock.Now + TimeSpan.FromSeconds(command.Seconds));
        current.Post(_drill);
        return new CommandResult(true);
    }

    private CommandResult Act(AgentCommand command, NodeInput input)
    {
        var isLeftOver = input is CleanupRequested && board.Latest?.Groups.Any(g => g.Group == command.Group) == true;
        if (!isLeftOver && memory.Topology?.Groups.Any(g => g.Name == command.Group) != true)
            return CommandResult.Refused($"There is no group {command.Group} in revision {memory.Revision?.Number ?? 0}.");
        if (loop.Current is not { } current)
            return CommandResult.Refused($"The agent of {Node} has not joined the cluster yet.");
        current.Post(input);
        return new CommandResult(true);
    }
}
