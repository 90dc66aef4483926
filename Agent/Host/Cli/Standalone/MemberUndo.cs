using ClusterPortal.Agent.Host.Peers.Relay;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Host.State.Control;
using ClusterPortal.Agent.Operations.Editing;
using ClusterPortal.Agent.Operations.Rollouts;
using ClusterPortal.Agent.Operations.WhatIf;
using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Client.Shell.Verbs;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Cli.Standalone;

/// <summary>Confirms service after a change without a portal, and rolls back one that has ended it unannounced.</summary>
/// <param name="seconds">The user's limit for the wait, if any.</param>
/// <param name="isStrict">A loss that cannot be undone fails the command too.</param>
internal sealed class MemberUndo(string stateDirectory, Members members, int? seconds, bool isStrict, TimeProvider time)
{
    /// <param name="held">From before the change.</param>
    /// <returns>Lines for the user.</returns>
    /// <exception cref="CliException">Service was lost.</exception>
    public async Task<IEnumerable<string>> ConfirmAsync(
        JoinSecret held, RevisionEnvelope next, ClusterView before, TopologyPlan plan, CancellationToken cancel)
    {
        var (changed, watch) = (held.With(next), new ServiceWatch(before, plan, next.Number));
        if (!watch.IsNeeded)
            return [];
        var (result, reasons) = await AwaitAsync(watch, changed.Topology, before, seconds, cancel);
        var readdressed = new TopologyDelta(held.Topology, changed.Topology).Readdressed();
        if (result == ServiceResult.Unknown && reasons.Count > 0 && readdressed.Any(before.IsReporting))
            return Lasting("A member has not answered since the heartbeat paths changed, which risks split-brain. Check the firewalls.");
        if (result != ServiceResult.Lost)
            return [Confirmation.Line(result), .. reasons.Select(reason => "New problem: " + reason)];
        // A removed node cannot be called back, and a second change of the voters must wait for the first.
        if (VoterSet.Differs(held.Topology, changed.Topology) || held.Topology.Nodes.Count != changed.Topology.Nodes.Count)
            return Lasting($"{Confirmation.Line(result)} A change of the members is not rolled back.");
        var (restored, obstacle) = RollBack(changed, held.Topology);
        if (restored is not null)
            reasons.AddRange(await MoveBackAsync(restored.Number, held.Topology, before, cancel));
        var outcome = restored is null ? $"Revision {next.Number} could not be rolled back. {obstacle}"
            : $"Revision {restored.Number} has rolled the change back"
            + (await AwaitAsync(new(before, new([], []), restored.Number) { IsRepair = true }, held.Topology, before, null, cancel)
                is (ServiceResult.Confirmed, _) ? ", and service has returned." : ", but service has not returned yet. See status.");
        throw new CliException(ExitCode.Failed, $"{Confirmation.Line(result)} {outcome}")
        {
            Details = [.. reasons, "To keep such a change, apply it with --no-wait."],
        };

        string[] Lasting(string harm) =>
            isStrict ? throw new CliException(ExitCode.Failed, harm) { Details = reasons } : ["warning: " + harm, .. reasons];
    }

    private (RevisionEnvelope? Restored, string? Obstacle) RollBack(JoinSecret changed, ClusterTopology previous)
    {
        try
        {
            var commit = new MemberCommit(changed, members);
            return commit.Obstacle(previous, without: null) is { } obstacle ? (null, obstacle) : (commit.Commit(previous).Revision, null);
        }
        catch (AgentException e)
        {
            return (null, e.Message);
        }
    }

    private async Task<IEnumerable<string>> MoveBackAsync(
        long revision, ClusterTopology topology, ClusterView before, CancellationToken cancel)
    {
        var (back, hidden) = (new PlacementReturn(PlacementReturn.OwnersIn(before), revision), Secrets.Hide(topology));
        try
        {
            for (var began = time.GetTimestamp(); !back.IsOver; await Task.Delay(Rollout.LookEvery, time, cancel))
            {
                var now = Read(hidden, before) ?? throw new AgentException("The agent does not answer.");
                foreach (var command in back.Next(ClusterView.Of(now), time.GetElapsedTime(began)))
                    ControlClient.Ask(stateDirectory, new(command.Verb, command.Group, command.Target));
            }

            return back.Findings.Select(finding => finding.ToString());
        }
        catch (AgentException e)
        {
            return [$"Groups may not be back on their nodes. {e.Message}"];
        }
    }

    private Task<(ServiceResult, List<string>)> AwaitAsync(
        ServiceWatch watch, ClusterTopology topology, ClusterView before, int? limit, CancellationToken cancel)
    {
        var hidden = Secrets.Hide(topology);
        return Confirmation.AwaitAsync(watch, () => Task.FromResult(Read(hidden, before) ?? before.Status), limit, time, cancel);
    }

    private ClusterStatus? Read(ClusterTopology hidden, ClusterView before)
    {
        try
        {
            return members.Reports([.. hidden.Nodes.Select(node => node.Name).Where(before.IsReporting)]) is [_, ..] reports
                ? MemberStatus.Of(hidden, reports) : null;
        }
        catch (AgentException)
        {
            return null; // the local agent restarts
        }
    }
}
