using System.Text.Json;
using ClusterPortal.Agent.Host.Peers.Relay;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Agent.Host.State.Control;
using ClusterPortal.Agent.Operations.Rollouts;
using ClusterPortal.Client.Shell.Verbs;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Agent.Host.Daemon.Changes;

/// <summary>Has the local agent run the rollout of a revision, and reads its verdict.</summary>
/// <param name="deputies">The members that may be asked to follow it too.</param>
internal sealed class RolloutFollower(StateDirectory state, RolloutStart start, IReadOnlyList<string> deputies, TimeProvider time)
{
    private const string CutOff =
        "A member has not answered since the heartbeat paths changed, which risks split-brain. Check the firewalls.";

    /// <summary>Long enough for a restart of the local agent, and for it to fetch a revision.</summary>
    private static readonly TimeSpan LongestSilence = TimeSpan.FromSeconds(10);

    private readonly ControlRequest _request = new(RolloutDriver.Verb, Target: start.Hash);
    private RolloutProgress _progress = RolloutProgress.Initial;
    private long? _heardAt;

    /// <value>The change gives a member other heartbeat addresses.</value>
    public bool MayCutOff { get; init; }

    /// <summary>Called before the commit, so that no revision is ever unwatched. The watch outlasts this process.</summary>
    public void Start()
    {
        var json = NestedJson.Text(start, RolloutJson.Default.RolloutStart);
        if (!TryAsk(_request with { Step = RolloutDriver.StartStep, Command = json }))
            throw new AgentException("Nothing was changed, because this node's agent did not begin to watch the change. Try again.");
        RolloutDeputy.Appoint(Members.ThroughAgent(state.Path), state.ReadIdentity()!.Node, deputies, start.Hash, json);
    }

    public ServiceVerdict Look()
    {
        var isHeard = TryAsk(_request) && _progress.Phase != RolloutPhase.Committing;
        if (isHeard || _heardAt is null)
            _heardAt = time.GetTimestamp();
        var isSilent = time.GetElapsedTime(_heardAt.Value) >= LongestSilence;
        var isOver = isSilent || _progress is { IsOver: true } or { IsUndecided: true, MissesMember: true };
        var reasons = _progress.Reasons;
        if (RolloutWords.HasLostService(_progress))
            return new(ServiceResult.Lost, reasons) { Failure = isOver ? RolloutWords.Loss(start.Revision, _progress) : null };
        if (!isOver)
            return new(Result: null, reasons);
        if (_progress.Phase == RolloutPhase.Confirmed)
            return new(ServiceResult.Confirmed, reasons);
        return new(ServiceResult.Unknown, reasons) { Failure = MayCutOff && reasons.Count > 0 ? CutOff : null };
    }

    private bool TryAsk(ControlRequest request)
    {
        try
        {
            _progress = JsonSerializer.Deserialize(ControlClient.Ask(state.Path, request).Text!, RolloutJson.Default.RolloutProgress)!;
            return true;
        }
        catch (AgentException)
        {
            return false;
        }
    }
}
