using System.CommandLine;
using System.Runtime.InteropServices;
using System.Text.Json;
using ClusterPortal.Agent.Host.Cli.Standalone;
using ClusterPortal.Agent.Host.Daemon.Changes;
using ClusterPortal.Agent.Host.Peers.Relay;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Agent.Host.State.Control;
using ClusterPortal.Agent.Operations.Actions;
using ClusterPortal.Agent.Operations.Planning;
using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Client.Shell.Verbs;
using ClusterPortal.Client.Shell.Views;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Cli;

/// <summary>Plans an action on a node as the portal would, and hands it to an <see cref="ActionFollower"/>.</summary>
internal sealed class MemberAction(ParseResult parsed, TimeProvider time)
{
    private readonly string _state = parsed.GetRequiredValue(Flags.StateDirectory);
    private readonly Approval _approval = Approval.Of(parsed, CancellationToken.None);

    private bool IsDryRun => parsed.GetValue(Flags.DryRun);

    private bool Waits => !parsed.GetValue(Flags.NoWait);

    private bool NeedsPlan => IsDryRun || _approval.IsStrict;

    private IReadOnlyList<string> Without => parsed.GetValue(Flags.Without) ?? [];

    private Members Members => Members.ThroughAgent(_state);

    /// <param name="isForNode">It concerns this node unless it names another.</param>
    public async Task<PlannedAction> PlanAsync(OperationRequest given, bool isForNode)
    {
        // The revision is read before the cluster, so that no other change can come between the plan and the commit unnoticed.
        var held = ActionVerb.MakesRevision(given.Kind) ? JoinSecret.OfMember(StateDirectory.Open(_state)) : null;
        var direct = ActionSteps.ForLocalAgent(given, self: null, parsed.GetValue(Flags.Force));
        var isFollowed = Waits && given.Kind == OperationKind.ConfirmFenced;
        if (Look(isNeeded: NeedsPlan || isFollowed || direct is null) is not var (before, self))
            return new(given, ShownPlan.Unknown, _ => Task.FromResult(SendBlindly(given, direct!)));

        var request = ActionInput.Of(isForNode ? given with { Node = given.Node ?? self } : given, before.Topology).Request;
        var planned = new ActionPlanner(request, before) { LocalNode = self }.Plan();
        if (planned.Error is { } error && !AgentDecides(request, self, error))
            throw Refusals.Of(error);
        var remarks = held is null ? [] : ReviewCommit(held, planned.Value!);
        var plan = OperationRequest.HasPlan(request.Kind) ? await PredictAsync(request, before) : ShownPlan.Unknown;
        if (plan.Plan.Refusal is { } refusal)
            throw new CliException(ExitCode.Conflict, "Nothing was changed. " + refusal);
        if (plan.IsUnknown && planned.Value?.Obstacle is { } obstacle)
            plan = plan with { Objections = [obstacle.ToString()] };
        return new(request, plan with { Remarks = [.. plan.Remarks, .. remarks] }, accepted =>
        {
            var status = JsonSerializer.Serialize(before, ContractJson.Default.ClusterStatus);
            var guarded = StopGuard.Guarded(before, parsed.GetValue(Flags.Allow), accepted.Plan.Impacts);
            var action = new HostedAction(request, status, accepted.IsUnknown ? null : accepted.Json.ToJsonString(), guarded, Without)
            {
                Hash = held?.Revision.Hash,
                Force = parsed.GetValue(Flags.Force),
            };
            return StartAsync(action, self, planned);
        });
    }

    /// <summary>The agent knows more than the planner: of --force, and of a coordinator that does not answer.</summary>
    private static bool AgentDecides(OperationRequest request, string self, PortalError refusal) => request.Kind switch
    {
        OperationKind.ConfirmFenced => refusal.Code == Codes.Unreachable,
        OperationKind.Online => request.Node == self && refusal.Code != Codes.Invalid,
        _ => false,
    };

    /// <summary>As in the JSON of 0.7.0, a move and a cleanup name only their group.</summary>
    private static string SubjectOf(OperationRequest request, ActionPlan? plan) =>
        request.Group ?? plan?.Subject ?? request.Node ?? request.Target ?? "";

    private async Task<FollowedOperation> StartAsync(HostedAction action, string self, Answer<ActionPlan> planned)
    {
        // The operator's own session may run over the VIP. Its end must not cut a commit short.
        using var hangUp = PosixSignalRegistration.Create(PosixSignal.SIGHUP, signal => signal.Cancel = true);
        var operation = new NodeOperation(action.Request.Kind, SubjectOf(action.Request, planned.Value), time);
        var follower = new ActionFollower(_state, self, action, time);
        var first = await follower.StartAsync(Waits);
        if (!first.HasBegun && (first.IsRefused || planned.Error?.Code == Codes.Conflict))
            throw new CliException(ExitCode.Conflict, first.Error!);
        return operation.Following(first, follower.Read, () => follower.Continuation) with { Subject = planned.Value?.Subject };
    }

    private FollowedOperation SendBlindly(OperationRequest request, ControlRequest direct)
    {
        var response = ControlClient.Ask(_state, direct);
        var sent = new ActionProgress(OperationState.Running, [.. new[] { response.Text?.TrimEnd(), response.Note }.OfType<string>()]);
        const string unknown = "The request is in force, but its result is unknown: the agent does not report. See status.";
        return new NodeOperation(request.Kind, SubjectOf(request, plan: null), time)
            .Fixed(Waits ? sent with { State = OperationState.Failed, Error = unknown } : sent);
    }

    /// <returns>What the user should know of the action's revision.</returns>
    private List<string> ReviewCommit(JoinSecret held, ActionPlan action)
    {
        var commit = new MemberCommit(held, Members);
        var draft = action.WholeChange!(held.Topology);
        if (!commit.IsNeededFor(draft))
            return [];
        commit.RequireWay(draft, IsDryRun ? null : Without);
        return [.. commit.Warnings(draft)];
    }

    /// <summary>Null: the running agent is slow or has no topology.</summary>
    private (ClusterStatus Before, string Self)? Look(bool isNeeded)
    {
        try
        {
            var (view, self) = ActionWatch.Look(_state, []);
            return (Members.WithEvents(view.WithoutWatch.Status), self);
        }
        catch (AgentException) when (!isNeeded)
        {
            return null;
        }
    }

    /// <summary>A prediction that fails or takes long keeps nobody from acting, unless the command needs it.</summary>
    private async Task<ShownPlan> PredictAsync(OperationRequest request, ClusterStatus status)
    {
        var longest = NeedsPlan ? Timeout.InfiniteTimeSpan : Consent.LongestPrediction(mayRefuse: !_approval.AllowsAll);
        using var limit = new CancellationTokenSource(longest, time);
        try
        {
            var planner = new RequestPlanner(new MemberAccess(status, status.Topology, new MemberChannel(Members, status)));
            var plan = await planner.PlanActionAsync(request, limit.Token);
            if (plan.Error is { } error)
                return NeedsPlan ? throw Refusals.Of(error) : ShownPlan.Unknown;
            return ShownPlan.Of(plan.Value!).WithObstacles();
        }
        catch (Exception e) when (!NeedsPlan)
        {
            var why = e is OperationCanceledException ? " in time." : ": " + e.Message;
            return ShownPlan.Unknown with { Remarks = [$"warning: The effect could not be predicted{why}"] };
        }
    }
}
