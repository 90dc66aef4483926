using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Health.Checks;

/// <summary>The heartbeat has lost the node behind a real server.</summary>
/// <param name="Certain">False: the server belongs to no known node, and may or may not be on this one.</param>
public sealed record NodeLoss(string Node, bool Certain);

/// <summary>
/// Extra checks of one real server after its node was lost or has returned. The loss alone takes nothing out, because only the agent may
/// have stopped. Every attempt keeps its full timeout: a server that was presumed dead but is only slow returns as soon as it answers.
/// </summary>
/// <param name="loss">Null: the node has returned.</param>
internal sealed class LossInquiry(ServerWatch watch, NodeLoss? loss, CheckSurroundings around) : IAsyncDisposable
{
    /// <summary>
    /// A shutdown stops the agent before the service, and a boot may start it first: so many extra checks, one a second.
    /// </summary>
    private const int MostRounds = 90;

    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    /// <summary>An answer within this time is prompt. Without one, the host is probed.</summary>
    private static readonly TimeSpan Prompt = TimeSpan.FromMilliseconds(150);

    private static readonly TimeSpan ShortTimeout = TimeSpan.FromMilliseconds(500);

    private readonly CancellationTokenSource _end = new();
    private volatile bool _pending = loss is not null;
    private Task _running = Task.CompletedTask;

    /// <value>The server has neither answered nor run into the short timeout yet.</value>
    public bool Pending => _pending;

    public void Start() => _running = Task.Run(RunAsync);

    public async ValueTask DisposeAsync()
    {
        await _end.CancelAsync();
        await _running;
        _end.Dispose();
    }

    private async Task RunAsync()
    {
        try
        {
            for (var round = 0; round < MostRounds; round++)
            {
                if (!(loss is null ? await WelcomeAsync() : await QuestionAsync(loss, first: round == 0)))
                    return;
                await Task.Delay(Pause, around.Time, _end.Token);
            }
        }
        catch (OperationCanceledException)
        {
            // The node's state has changed again, or the server is no longer checked.
        }
    }

    /// <returns>Whether the server is still out.</returns>
    private async Task<bool> WelcomeAsync()
    {
        if (watch.IsUp is not true)
            watch.Take(await watch.AttemptAsync(negotiate: true, _end.Token));
        return watch.IsUp is false;
    }

    /// <returns>Whether to ask again.</returns>
    private async Task<bool> QuestionAsync(NodeLoss lost, bool first)
    {
        var strict = first && lost.Certain;
        var wasPrompt = watch.LastSuccessTook < Prompt && watch.Target.Check.Type is not CheckType.Command;
        var attempt = Task.Run(() => watch.AttemptAsync(negotiate: true, _end.Token), _end.Token);
        var presumed = await IsSilentAsync(attempt, mustBePrompt: strict && wasPrompt);
        if (presumed)
            watch.PresumeDown($"no answer within {ShortTimeout.TotalMilliseconds} ms after {lost.Node} was lost",
                ShortTimeout);
        if (!attempt.IsCompleted)
            Decide();
        var outcome = await attempt;
        if (outcome.Ok || lost.Certain) // a guess must not use up the failure count
            watch.Take(outcome with { Decisive = outcome.Decisive || strict });
        Decide();
        return lost.Certain && !presumed && watch.IsUp is not false;
    }

    private async Task<bool> IsSilentAsync(Task attempt, bool mustBePrompt)
    {
        var timeout = Task.Delay(ShortTimeout, around.Time, _end.Token);
        if (await Task.WhenAny(attempt, Task.Delay(Prompt, around.Time, _end.Token)) == attempt)
            return false;
        using var probing = CancellationTokenSource.CreateLinkedTokenSource(_end.Token);
        var alive = around.Hosts.AnswersAsync(watch.Target.Server, ShortTimeout, probing.Token);
        await Task.WhenAny(attempt, timeout);
        await probing.CancelAsync();
        _end.Token.ThrowIfCancellationRequested();
        // A host that accepts connections may still be frozen. Only a server's usual speed shows that, and it is no reason to empty a
        // pool.
        return (!await alive || (mustBePrompt && around.HasOthers(watch, long.MaxValue))) && !attempt.IsCompleted;
    }

    private void Decide()
    {
        if (!_pending)
            return;
        _pending = false;
        around.Changed(watch.Target.Service);
    }
}
