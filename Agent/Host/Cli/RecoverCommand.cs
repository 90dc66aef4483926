using System.CommandLine;
using System.Net;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Host.Daemon.Changes;
using ClusterPortal.Agent.Host.Daemon.Commands;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Host.Resources.Coordinated;
using ClusterPortal.Agent.Host.State.Control;
using ClusterPortal.Agent.Host.Vips;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Agent.Linux.Time;
using ClusterPortal.Client.Shell.Output;
using ClusterPortal.Client.Shell.Views;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Networking;
using ClusterPortal.Shared.Remedies;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Cli;

/// <summary><c>recover</c>: the remaining nodes go on after a loss of quorum. It changes no topology, so it needs no portal.</summary>
internal sealed class RecoverCommand(string state)
{
    /// <summary>A new primary reports what its commits need only after its first reading, which can take a second.</summary>
    private const int SteadyLooks = 4;

    /// <summary>Enough for initdead, a database's start and the comparison of its copies.</summary>
    private static readonly TimeSpan LongestWait = TimeSpan.FromMinutes(2);

    private static readonly TimeSpan LongestFencing = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    public static Command Build()
    {
        var directory = AgentCommandLine.StateDirOption();
        var yes = new Option<bool>("--yes", "-y") { Description = "Ask no question. Lost nodes that cannot be fenced must be off." };
        var command = new Command(QuorumLoss.Verb, "After a lasting loss of quorum: go on with the nodes that this one hears.")
        {
            yes, directory,
        };
        command.SetAction((parsed, cancel) =>
            new RecoverCommand(parsed.GetRequiredValue(directory)).RunAsync(parsed.GetValue(yes), cancel));
        return command;
    }

    private async Task<int> RunAsync(bool isConfirmed, CancellationToken cancel)
    {
        var (view, node) = ActionWatch.Look(state, skipped: []);
        var own = view.ReportOf(node)!;
        if (own.IsObserving())
            throw new AgentException("Nothing was changed. The agent only observes, so it has no quorum to recover.");
        var loss = LossIn(view, node);
        if ((loss.Obstacle() ?? AnsweredVip(view, node)) is { } obstacle)
            throw new AgentException("Nothing was changed. " + obstacle);

        Print(Consequences(view.Status.Topology, loss));
        Console.Out.Write(Ask(loss, RecoverySteps.FindStale));
        if (!isConfirmed && !await AgreesAsync("Go on?", cancel))
            throw new AgentException("Nothing was changed. To go on, run this again and confirm, or give --yes.");
        var unfenced = SwitchOff(loss, cancel);
        if (unfenced.Count > 0 && !isConfirmed && !await AgreesAsync($"Have you switched off {Names(unfenced)} yourself?", cancel))
            throw new AgentException($"No vote was given up. Switch off {Names(unfenced)}, and run this again.");
        AwaitStops(node, [.. loss.Lost.Except(loss.WithFenceDevice, StringComparer.Ordinal), .. unfenced], cancel);
        Ask(loss, step: null);
        ControlClient.Ask(state, new(EventKind.OperatorAction) { Arguments = [QuorumLoss.Verb, Environment.UserName, Names(loss.Lost)] });
        return AwaitService(node, isOnlyNode: loss.Remaining.Count == 1);
    }

    private static QuorumLoss LossIn(ClusterView view, string node) =>
        new(view.Status.Topology, view.ReportOf(node)!, [.. view.Reports.Where(report => report.Node != node)]);

    private static async Task<bool> AgreesAsync(string question, CancellationToken cancel) =>
        Terminal.IsInteractive && await Terminal.ConfirmAsync(question, cancel);

    private static IEnumerable<string> Consequences(ClusterTopology topology, QuorumLoss loss)
    {
        if (loss.WithFenceDevice.Count > 0)
            yield return $"These will be switched off by their fence devices, and stay off: {Names(loss.WithFenceDevice)}.";
        var others = loss.Lost.Except(loss.WithFenceDevice, StringComparer.Ordinal).ToList();
        if (loss.HasRemovedVoters)
            others.Add("the voters that were removed from the topology");
        if (others.Count > 0)
            yield return $"These must be switched off, or both sides will run the services (split-brain): {Names(others)}.";
        yield return $"Only the votes of {Names(loss.Remaining)} will count, until enough of the others have joined again.";
        var resources = topology.Groups.SelectMany(group => group.Resources);
        foreach (var clone in resources.Where(resource => resource is OcfResource { Promotable: true }))
            yield return $"Writes to {clone.Name} that only the lost nodes have are lost, even acknowledged ones.";
    }

    /// <summary>Behind a firewall that drops heartbeats, a lost node can still show itself by answering for a VIP.</summary>
    private static string? AnsweredVip(ClusterView view, string node)
    {
        using var kernel = new LinuxKernel();
        var own = kernel.Addresses.List();
        var held = view.Reports.SelectMany(report => report.Addresses).Where(vip => vip.Set).Select(vip => vip.Address);
        var vips = VipFilterControl.VipsOf(view.Status.Topology, node).ExceptBy(held, vip => vip.Address, StringComparer.Ordinal).ToList();
        var places = vips.SelectMany(vip => PlacesOf(vip, own)).ToList();
        if (new NodeProbe(node, kernel).AnsweredByVirtualMac(vips, places) is { } answered)
            return $"A lost node may still run: its virtual MAC address answers for {answered}.";
        return AddressProbe.Run(kernel, places, own).Where(answer => answer.Value is not null)
            .Select(answer => $"A lost node may still run: the host with the MAC address {answer.Value} answers for {answer.Key.Address}.")
            .FirstOrDefault();
    }

    private static IEnumerable<InterfaceAddress> PlacesOf(IpResource vip, IReadOnlyList<InterfaceAddress> own)
    {
        var address = IPAddress.Parse(vip.Address);
        var neighbours = own.Where(one => one.Interface == vip.Interface || (one.Interface != "lo" && one.Network().Contains(address)));
        return neighbours.Select(one => new InterfaceAddress(one.Interface, address, PrefixLength: 0));
    }

    private static bool IsServing(ClusterView view) => view.HasQuorum
        && view.Groups.Where(group => group.IsWanted).All(group => group.Reports.Any(on => on.Report.State == GroupState.Started));

    private static string Names(IEnumerable<string> nodes) => string.Join(", ", nodes);

    private static void Print(IEnumerable<string> lines) =>
        Console.Out.Write(string.Concat(lines.Select(line => Terminal.Safe(line) + "\n")));

    private string? Ask(QuorumLoss loss, string? step) =>
        ControlClient.Ask(state, new(QuorumLoss.Verb) { Peers = loss.Lost, Arguments = step is null ? null : [step] }).Text;

    /// <returns>The nodes whose fence devices have failed, as they do when a machine has lost all power.</returns>
    private List<string> SwitchOff(QuorumLoss loss, CancellationToken cancel)
    {
        var unfenced = new List<string>();
        if (loss.WithFenceDevice.Count > 0)
            Ask(loss, RecoverySteps.SwitchOff);
        foreach (var node in loss.WithFenceDevice)
        {
            var outcome = AwaitFencing(node, cancel);
            if (outcome == RecoverySteps.IsOff)
            {
                Print([$"{node} is off."]);
                continue;
            }

            Print([$"{node} could not be switched off ({outcome}). It must be off, or both sides will run the services."]);
            unfenced.Add(node);
        }

        return unfenced;
    }

    private string AwaitFencing(string node, CancellationToken cancel)
    {
        var outcome = "";
        return Polling.Until(HasEnded, LongestFencing, Interval) ? outcome : "its fence device does not answer";

        bool HasEnded()
        {
            cancel.ThrowIfCancellationRequested();
            outcome = ControlClient.Ask(state, new(QuorumLoss.Verb) { Arguments = [RecoverySteps.Outcome, node] }).Text ?? "";
            return outcome.Length > 0;
        }
    }

    /// <summary>
    /// A node that is only cut off answers for no VIP while it holds and stops its services. It may have lost its lease a moment ago, so
    /// the length of its silence proves nothing.
    /// </summary>
    private void AwaitStops(string node, IReadOnlyList<string> unfenced, CancellationToken cancel)
    {
        var reports = ActionWatch.Look(state, skipped: []).View.Reports;
        var slowest = reports.SelectMany(report => report.Peers).Where(peer => unfenced.Contains(peer.Node, StringComparer.Ordinal))
            .MaxBy(peer => peer.ConfirmationWaitMs);
        if (slowest?.ConfirmationWaitMs is not { } waitMs)
            return;
        Print([$"{Holds.ConfirmationWait(reports, slowest.Node)}"]);
        string? obstacle = null;
        Polling.Until(HasObstacle, TimeSpan.FromMilliseconds(waitMs), Interval);
        obstacle ??= AnsweredVip(ActionWatch.Look(state, skipped: []).View, node);
        if (obstacle is not null)
            throw new AgentException("No vote was given up. " + obstacle);

        bool HasObstacle()
        {
            cancel.ThrowIfCancellationRequested();
            obstacle = LossIn(ActionWatch.Look(state, skipped: []).View, node).Obstacle();
            return obstacle is not null;
        }
    }

    private int AwaitService(string node, bool isOnlyNode)
    {
        var accepted = new HashSet<string>(StringComparer.Ordinal);
        var view = ActionWatch.Look(state, skipped: []).View;
        var goodLooks = 0;
        Polling.Until(Advance, LongestWait, Interval);
        if (!IsServing(view))
            throw new AgentException($"The votes are given up, but not every group runs. See status. {Wording.Sentence(view.Verdict)}");
        if (Commits.Obstacle(view) is { } obstacle)
            throw new AgentException($"The votes are given up, and every group runs, but no commit returns. {obstacle}");
        Print(["Quorum is recovered, and every group runs.", ProblemRemedies.ForgetBeforeReturn.ToString()]);
        return ExitCodes.Ok;

        bool Advance()
        {
            view = ActionWatch.Look(state, skipped: []).View;
            if (isOnlyNode)
                AcceptOnlyCopies(view.ReportOf(node)!, accepted);
            var isServing = IsServing(view);
            goodLooks = isServing && Commits.Obstacle(view) is null ? goodLooks + 1 : 0;
            var cannotCommit = view.Problems.Any(problem => problem.Code == NodeWarning.CannotCommit);
            return goodLooks >= SteadyLooks || (isServing && isOnlyNode && cannotCommit);
        }
    }

    /// <summary>The operator has given up what only the lost nodes have. Among several copies, the operator has to choose.</summary>
    private void AcceptOnlyCopies(NodeReport own, HashSet<string> accepted)
    {
        var waiting = (own.Copies ?? []).Select(copy => copy.Resource)
            .Where(clone => WarningDescriptors.Names(own.Warnings, NodeWarning.NoCurrentCopy, clone));
        foreach (var clone in waiting.Where(accepted.Add))
            Console.Out.Write(ControlClient.Ask(state, new(CoordinatedCopies.AcceptVerb, clone)).Text);
    }
}
