using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Shared.CutOver;

/// <summary>Has agents carry out the steps of a cut-over, and shows the progress.</summary>
/// <param name="ask">Sends a command to a node's agent; null: no answer.</param>
public sealed class CutOverNodes(Func<string, AgentCommand, Task<CommandResult?>> ask, TimeProvider time, CancellationToken cancellation)
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan LongestStep = TimeSpan.FromMinutes(15);

    /// <value>How long an agent may be out of reach. It restarts in place during a hand-back.</value>
    public TimeSpan LongestAbsence { get; init; } = TimeSpan.FromMinutes(1);

    public Action<Sentence, OperationState>? Progress { get; init; }

    public Action<IEnumerable<Sentence>>? Found { get; init; }

    /// <value>Stores a checkpoint. The next step waits for it.</value>
    public Func<CutOverCheckpoint, Task> Save { get; init; } = static _ => Task.CompletedTask;

    /// <summary>On all nodes at once. It waits for every node, also when one fails.</summary>
    /// <exception cref="CutOverException">A node refused, failed or is out of reach.</exception>
    public async Task<Dictionary<string, CutOverAnswer>> RunAsync(
        string step, IEnumerable<string> nodes, IReadOnlyList<string>? peers = null, bool endsHandBack = false)
    {
        var command = new AgentCommand(Guid.Empty, CutOverStep.Verb) { Step = step, Peers = peers ?? [], EndsHandBack = endsHandBack };
        var answers = await Task.WhenAll(nodes.Select(async node => (Node: node, Answer: await RunAsync(node, command))));
        return answers.ToDictionary(a => a.Node, a => a.Answer, StringComparer.Ordinal);
    }

    /// <summary>For a step that a take-over can do without.</summary>
    internal async Task<(string Node, CutOverAnswer? Answer, Sentence? Failure)> TryAsync(string step, string node)
    {
        try
        {
            return (node, (await RunAsync(step, [node]))[node], null);
        }
        catch (CutOverException e)
        {
            return (node, null, e.Reason);
        }
    }

    /// <summary>The first step after an interruption. Without every node's state, it is safe neither to continue nor to undo.</summary>
    internal async Task<Dictionary<string, CutOverAnswer>> InspectForResumeAsync(IEnumerable<string> nodes)
    {
        try
        {
            return await RunAsync(CutOverStep.Inspect, nodes);
        }
        catch (CutOverException e)
        {
            throw new CutOverException($"The operation was interrupted and cannot continue: {e.Reason} "
                + $"Failover may be off. Correct the cause, then run take-over or hand-back again.");
        }
    }

    /// <summary>Inspects the nodes until nothing is missing.</summary>
    internal async Task<Dictionary<string, CutOverAnswer>> WaitAsync(
        IReadOnlyList<string> nodes, TimeSpan longest, Func<Dictionary<string, CutOverAnswer>, IEnumerable<Sentence>> missing)
    {
        for (var began = time.GetTimestamp(); ; await Task.Delay(Pause, time, cancellation))
        {
            var late = time.GetElapsedTime(began) > longest;
            var answers = await RunAsync(CutOverStep.Inspect, nodes);
            if (missing(answers).ToList() is not [_, ..] problems)
                return answers;
            if (late)
                throw new CutOverException(Sentence.Join(problems));
        }
    }

    internal async Task<T> PhaseAsync<T>(Sentence name, Func<Task<T>> work)
    {
        Progress?.Invoke(name, OperationState.Running);
        try
        {
            var result = await work();
            Progress?.Invoke(name, OperationState.Done);
            return result;
        }
        catch (CutOverException)
        {
            Progress?.Invoke(name, OperationState.Failed);
            throw;
        }
    }

    private async Task<CutOverAnswer> RunAsync(string node, AgentCommand command)
    {
        var began = time.GetTimestamp();
        for (var heard = began; time.GetElapsedTime(began) < LongestStep; await Task.Delay(Pause, time, cancellation))
        {
            var result = await ask(node, command);
            if (result is { CutOver: { Report: not null } answer })
                return answer;
            if (result is { Ok: false })
                throw new CutOverException($"{node}: {Sentence.Reported(result.Error)}");
            if (result is not null)
                heard = time.GetTimestamp();
            else if (time.GetElapsedTime(heard) > LongestAbsence)
                throw new CutOverException($"The agent of {node} does not answer. Check that it runs and reaches the portal.");
        }

        throw new CutOverException($"The step {command.Step} has not ended on {node} after 15 minutes. See the agent's log there.");
    }
}
