using System.Text.Json;
using ClusterPortal.Agent.Host.Peers.Relay;
using ClusterPortal.Agent.Host.State.Control;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Daemon.Commands;

/// <summary>
/// Does for the command line what the portal does: finds the node that must act, and gives its <see cref="NodeCommands"/> the command.
/// </summary>
internal sealed class ClusterCommands(StatusReporter status, NodeCommands commands, RelayClient relay)
{
    private static readonly AgentCommand AskForReport = new(Guid.Empty, Members.ReportVerb);

    /// <summary>For another member's <see cref="Survey"/>.</summary>
    public RelayAnswer Report() => new(new(Ok: true), RelayedReport.Of(status.Report()));

    public PeerReports Survey() => status.Survey(relay);

    /// <summary>The cluster's status as JSON, for a command that follows a move.</summary>
    public ControlResponse Snapshot(IReadOnlyList<string> skipped)
    {
        if (status.Topology is not { } topology)
            return new ControlResponse(false, Error: "This node has no topology yet.");
        var peers = status.Survey(relay, skipped);
        var now = new MemberReports(CanonicalJson.Write(Secrets.Hide(topology)), status.Report(), peers.Reports);
        return new ControlResponse(true, NestedJson.Text(now, RelayJson.Default.MemberReports));
    }

    /// <summary>Heartbeats carry a move to the coordinator. It is asked only to tell the operator if the move must wait.</summary>
    public ControlResponse Move(AgentCommand command)
    {
        if (commands.Move(command) is { Ok: false } refusal)
            return new ControlResponse(false, Error: refusal.Error);
        if (command.Target is null)
            return new ControlResponse(true, $"{command.Group} is no longer pinned to a node.\n");
        var own = status.Report();
        var coordinator = own.Membership.Coordinator is { } other && other != own.Node
            ? relay.Ask([other], AskForReport).GetValueOrDefault(other)?.Report
            : own;
        var obstacle = coordinator?.Placement.Where(plan => plan.Group == command.Group).SelectMany(plan => plan.Candidates)
            .FirstOrDefault(candidate => candidate.Node == command.Target && candidate.Verdict == "ruled-out");
        return new ControlResponse(true, $"Requested to move {command.Group} to {command.Target}.\n",
            Note: obstacle is null ? null
                : HasMariaDbPrimary(command.Group)
                ? $"{command.Group} will not move: the mariadb agent scores no secondary. To switch over, run standby on the primary."
                : $"{command.Target} cannot run {command.Group} now ({obstacle.Reason}), so it does not move yet.");
    }

    private bool HasMariaDbPrimary(string? group) => status.Topology?.Groups is { } groups
        && groups.Where(one => one.Name == group).SelectMany(one => one.Resources).OfType<PrimaryResource>().Any(role =>
            groups.SelectMany(one => one.Resources).Any(clone => clone is OcfResource { Type: "mariadb" } && clone.Name == role.Of));

    /// <summary>On the node that is named; else here and wherever the group has failed or is blocked.</summary>
    public ControlResponse Cleanup(AgentCommand command)
    {
        var own = status.Report();
        if (command.Target is { } named && named != own.Node)
        {
            return own.Peers.Any(peer => peer.Node == named)
                ? CleanupOn([named], command, done: [], silent: [])
                : new ControlResponse(false, Error: $"There is no node {named} in revision {own.RevisionNumber}.");
        }

        var local = commands.Cleanup(command);
        var peers = command.Target is null ? Survey() : PeerReports.None;
        if (!local.Ok && (HasFailed(own) || !peers.Reports.Any(HasFailed))) // only a peer may still know a removed group
            return new ControlResponse(false, Error: local.Error);
        return CleanupOn([.. peers.Reports.Where(HasFailed).Select(r => r.Node)], command, HasFailed(own) ? [own.Node] : [], peers.Silent);

        bool HasFailed(NodeReport report) => report.NeedsCleanup(command.Group ?? "");
    }

    /// <summary>Refused while any member that answers still hears the node.</summary>
    public ControlResponse ConfirmFenced(AgentCommand command)
    {
        var (own, target) = (status.Report(), command.Target);
        if (own.Peers.All(peer => peer.Node != target)
            && !NodeCommands.AwaitsRemoved(own, target) && !Survey().Reports.Any(report => NodeCommands.AwaitsRemoved(report, target)))
        {
            return new ControlResponse(false, Error: target == own.Node ? $"{target} is this node, so it is not off."
                : $"There is no node {target} in revision {own.RevisionNumber}.");
        }

        var peers = NodeCommands.Hears(own, target) ? PeerReports.None : Survey();
        if (peers.Reports.Prepend(own).FirstOrDefault(report => NodeCommands.Hears(report, target)) is { } witness)
            return new ControlResponse(false, Error: $"{NodeCommands.StillHeard(target, witness.Node)}");
        var result = own.Membership.Coordinator is { } coordinator && peers.Reports.Any(report => report.Node == coordinator)
            ? relay.Ask([coordinator], command).GetValueOrDefault(coordinator)?.Result
            : null;
        // A coordinator that does not answer learns it from this node's heartbeats.
        result ??= commands.ConfirmFenced(command);
        if (!result.Ok)
            return new ControlResponse(false, Error: result.Error);
        var taker = peers.Reports.FirstOrDefault(report => report.Node == own.Membership.Coordinator) ?? own;
        var wait = Holds.ConfirmationWait([taker], target);
        return new ControlResponse(true, $"Confirmed that {target} is off. {wait?.ToString() ?? "status shows the result."}\n");
    }

    private ControlResponse CleanupOn(IReadOnlyList<string> nodes, AgentCommand command, List<string> done, IReadOnlyList<string> silent)
    {
        var answers = relay.Ask(nodes, command);
        done.AddRange(nodes.Where(node => answers.GetValueOrDefault(node)?.Result.Ok == true));
        var errors = string.Join(' ', nodes.Except(done, StringComparer.Ordinal)
            .Select(node => answers.GetValueOrDefault(node)?.Result.Error ?? NoAnswer(node)));
        var unknown = silent.Count > 0 ? NoAnswer(string.Join(", ", silent)) : null;
        var text = done.Count > 0 ? $"Cleaning up {command.Group} on {string.Join(", ", done)}." : null;
        return errors.Length > 0
            ? new ControlResponse(false, Error: string.Join(' ', new[] { text, errors, unknown }.Where(part => part?.Length > 0)))
            : new ControlResponse(true, (text ?? $"Found no failure of {command.Group} to clean up.") + "\n", Note: unknown);

        string NoAnswer(string node) => $"No answer from {node}. Run this there: clusterportal-agent cleanup {command.Group}";
    }
}
