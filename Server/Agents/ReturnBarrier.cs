using System.Collections.Concurrent;
using ClusterPortal.Server.Data;

namespace ClusterPortal.Server.Agents;

/// <summary>
/// Holds back the welcome of agents whose heartbeat keys have no generation until all nodes are back after the portal's start.
/// If a restored portal has older keys, they then change on all nodes at once, and a peer may first have supplied the newer ones.
/// </summary>
public sealed class ReturnBarrier(AgentDirectory agents, TimeProvider time)
{
    /// <summary>Agents reconnect within 5 s, and wait 10 s for their welcome.</summary>
    private static readonly TimeSpan LongestWait = TimeSpan.FromSeconds(7);

    private readonly ConcurrentDictionary<Guid, Wave> _waves = new();

    /// <summary>Ends when every enrolled node has arrived, at the latest 7 s after the first one.</summary>
    public Task ArriveAsync(AgentRecord agent)
    {
        var wave = _waves.GetOrAdd(agent.ClusterId, static (_, clock) => new Wave(Task.Delay(LongestWait, clock)), time);
        wave.Arrived[agent.Id] = true;
        if (!wave.Over.IsCompleted && agents.Of(agent.ClusterId).All(a => a.IsProbe || wave.Arrived.ContainsKey(a.Id)))
            wave.Complete.TrySetResult();
        return Task.WhenAny(wave.Complete.Task, wave.Over);
    }

    private sealed record Wave(Task Over)
    {
        public ConcurrentDictionary<Guid, bool> Arrived { get; } = new();

        public TaskCompletionSource Complete { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
