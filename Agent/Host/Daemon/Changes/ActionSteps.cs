using System.Text.Json;
using ClusterPortal.Agent.Host.Peers.Relay;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Agent.Host.State.Control;
using ClusterPortal.Agent.Operations.Actions;
using ClusterPortal.Agent.Operations.Rollouts;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Daemon.Changes;

/// <summary>Sends the commands and commits the revisions of an action on a node.</summary>
/// <param name="find">Takes the lines for the operator.</param>
internal sealed class ActionSteps(string state, string node, HostedAction action, TimeProvider time, Action<string> find)
{
    private readonly Members _members = Members.ThroughAgent(state);

    /// <summary>The local agent takes these without a plan, so they also work where the cluster cannot be read.</summary>
    public static ControlRequest? ForLocalAgent(OperationRequest request, string? self, bool force) => request.Kind switch
    {
        OperationKind.Standby or OperationKind.Online when request.Node == self => new(request.Kind) { Force = force },
        OperationKind.Move or OperationKind.Release => new(OperationKind.Move, request.Group, request.Target),
        OperationKind.Cleanup => new(request.Kind, request.Group, request.Node),
        OperationKind.ConfirmFenced => new(request.Kind, Target: request.Target),
        _ => null,
    };

    /// <summary>Gives the agents the action's first command, if it has one.</summary>
    /// <returns>The plan, with what their answers add to it.</returns>
    public ActionPlan Send(ActionPlan plan)
    {
        if (ForLocalAgent(action.Request, node, action.Force) is not { } local)
        {
            AskAll(plan);
            return plan;
        }

        var response = ControlClient.Ask(state, local);
        if (local.Verb == OperationKind.ConfirmFenced)
            find(response.Text!.TrimEnd());
        if (response.Note is not { } note)
            return plan;
        if (local.Verb == OperationKind.Cleanup)
            return plan with { Unmet = _ => Sentence.Verbatim(note) }; // a node has not answered
        find(note);
        return plan;
    }

    /// <summary>The command of a later step, whose effect the next looks show.</summary>
    public void SendLater(ActionPlan step, AgentCommand command)
    {
        if (command.Verb == OperationKind.Move)
            ControlClient.Ask(state, new ControlRequest(command.Verb, command.Group, command.Target));
        else
            _members.Ask(step.Nodes[0], command);
    }

    /// <param name="hash">Of the only revision that may be replaced; null: any.</param>
    /// <returns>The revision in force afterwards, and its rollout if it has anything to lose.</returns>
    public (long Revision, RolloutFollower? Rollout) Commit(Func<ClusterTopology, ClusterTopology> change, string? hash)
    {
        var directory = StateDirectory.Open(state);
        var held = JoinSecret.Of(directory);
        var draft = change(held.Topology);
        var commit = new MemberCommit(held, _members);
        if (!commit.IsNeededFor(draft))
            return (held.Revision.Number, null);
        if (hash is not null && hash != held.Revision.Hash)
            throw new AgentException("Nothing was changed, because another change came first. Try again.", ExitCodes.Conflict);
        commit.RequireWay(draft, action.Without);

        var next = commit.Sign(draft);
        var status = commit.Status();
        var plan = action.Plan is null ? null : JsonSerializer.Deserialize(action.Plan, ContractJson.Default.TopologyPlan);
        var deputies = RolloutDeputy.Candidates(status, draft);
        var rollout = plan is not null && new ServiceWatch(ClusterView.Of(status), plan, next.Number).IsNeeded
            ? new RolloutFollower(directory, RolloutStart.Of(next, held.Topology, status, plan, action.Request), deputies, time)
            : null;
        rollout?.Start();
        commit.Commit(next, draft);
        return (next.Number, rollout);
    }

    /// <summary>An undo needs neither a plan nor every member.</summary>
    /// <returns>The number of its revision.</returns>
    public long CommitUndo(ActionPlan undo)
    {
        var held = JoinSecret.Of(StateDirectory.Open(state));
        try
        {
            return new MemberCommit(held, _members).CommitUndo(undo.Change!(held.Topology));
        }
        catch (AgentException e)
        {
            throw new AgentException($"The action has cost clients their service, and was not undone: {e.Message}", e);
        }
    }

    /// <summary>Every agent is asked, whatever the others say.</summary>
    private void AskAll(ActionPlan plan)
    {
        if (plan.Command is not { } command)
            return;
        var results = plan.Nodes.Select(name => (Node: name, Result: _members.Ask(name, command))).ToList();
        foreach (var (name, result) in results)
        {
            foreach (var finding in result?.Findings ?? [])
                find(results.Count > 1 ? $"{name}: {finding}" : finding);
        }

        if (results.FindAll(one => one.Result?.Ok != true) is [_, ..] failed)
            throw new AgentException(string.Join(' ', failed.Select(one => $"{one.Node}: {one.Result?.Error ?? "no answer in time."}")));
        if (plan.FailureOfAnswers(results.ConvertAll(one => (one.Node, one.Result!))) is { } found)
            throw new AgentException($"{found}");
    }
}
