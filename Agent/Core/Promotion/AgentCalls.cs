using ClusterPortal.Agent.Core.Routines;

namespace ClusterPortal.Agent.Core.Promotion;

/// <summary>Runs a copy's OCF agent, one call at a time.</summary>
internal sealed class AgentCalls(ICopyHost host, AttributeSession session)
{
    private readonly RoutineQueue _queue = new(session.Clock);
    private Action? _endWithoutQuorum;

    /// <summary>Without quorum, ends a call that may be repeating a write for ever and would hold up the demotion.</summary>
    public void Follow()
    {
        if (!session.IsOnline)
            _endWithoutQuorum?.Invoke();
    }

    public Routine<AgentResult> Run(AgentCall call, CancellationToken cancellation) => _queue.Run(async () =>
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        if (host.Clone.Coordinated == true && !call.IsLeaving(session.Node)
            && (call.Verb is "promote" or "notify" || call.Role is not null))
            _endWithoutQuorum = end.Cancel;
        Follow();
        var result = end.IsCancellationRequested ? AgentResult.Unfinished($"was killed before it finished")
            : await host.Run(call, end.Token);
        _endWithoutQuorum = null;
        return result;
    });
}
