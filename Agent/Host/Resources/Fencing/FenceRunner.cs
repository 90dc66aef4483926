using System.Collections.Concurrent;
using System.Security.Cryptography;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Microsoft.Extensions.Logging;

namespace ClusterPortal.Agent.Host.Resources.Fencing;

/// <summary>Tries a node's fence levels in order, until all devices of one have succeeded. Each node has a thread of its own.</summary>
public sealed partial class FenceRunner(ILogger<FenceRunner> log) : IDisposable
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<string, Worker> _workers = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, Request> _underWay = new(StringComparer.Ordinal);
    private readonly CancellationTokenSource _end = new();

    /// <value>The node that this runs on.</value>
    public string Self { get; init; } = "";

    public FenceDoubts? Doubts { get; init; }

    /// <summary>A node that is being fenced is not fenced twice: the first call answers.</summary>
    /// <param name="done">On another thread, the moment it is certain: null, or why no level could do it.</param>
    public void Fence(ClusterTopology topology, string node, Action<Sentence?> done)
    {
        if (_underWay.TryAdd(node, new Request()))
            _workers.GetOrAdd(node, name => new Worker("fence " + name)).Post(() => Fence(FencePlan.Levels(topology, node), node, done));
    }

    /// <summary>Like <see cref="Fence(ClusterTopology, string, Action{Sentence})"/>, but only a node that stays off counts.</summary>
    public void SwitchOff(ClusterTopology topology, string node, Action<Sentence?> done)
    {
        if (_underWay.TryAdd(node, new Request()))
            _workers.GetOrAdd(node, name => new Worker("fence " + name)).Post(() => Fence(LevelsThatKeepOff(topology, node), node, done));
    }

    /// <summary>Ends the delay and the retries of the current request, unless a device has already switched something off.</summary>
    public void Withdraw(string node) => _underWay.GetValueOrDefault(node)?.Withdraw();

    /// <summary>One of the node's devices has called it off while it ran.</summary>
    public bool Distrusts(ClusterTopology topology, string node) =>
        FencePlan.Levels(topology, node).SelectMany(level => level).Any(device => Doubts?.Of(device, node) is not null);

    public void Dispose()
    {
        _end.Cancel();
        foreach (var request in _underWay.Values)
            request.Withdraw();
        foreach (var worker in _workers.Values)
            worker.Dispose();
    }

    private void Fence(IReadOnlyList<IReadOnlyList<FenceDevice>> levels, string node, Action<Sentence?> done)
    {
        var refusals = new List<Sentence>();
        var off = new List<FenceAgent>();
        var life = Doubts?.Peer(node)?.Life ?? 0;
        foreach (var devices in levels)
        {
            // A reset only works while every other power supply is off.
            var level = devices.Select(d => new FenceAgent(d, _end.Token)).OrderBy(a => a.Abilities.SingleAction == "reboot").ToList();
            if ((Unusable(level, node) ?? TurnOff(level, node, off)) is { } refusal)
            {
                if (_underWay[node].IsDropped(off, within: TimeSpan.Zero))
                {
                    Answer(node, done, FenceFailed.Dropped);
                    return;
                }

                refusals.Add(refusal);
                LogFailed(node, refusal);
                continue;
            }

            var names = string.Join(", ", devices.Select(d => d.Name));
            LogFenced(node, names);
            var power = level.FindAll(a => a.Abilities.EndsTheNode);
            foreach (var agent in power)
                Doubts?.Fenced(agent.Device, node, life);
            Answer(node, done, refusal: null);
            if (power.Count > 0 && power.TrueForAll(a => a.Abilities.WantsReboot))
                TurnOn(off, node);
            return;
        }

        refusals.AddRange(off.Where(a => !FenceParameters.OnlyDecides(a.Device.Agent)).Select(a => a.Device.Name)
            .Distinct(StringComparer.Ordinal).Select(name => (Sentence)$"{name} has succeeded and stays off"));
        Answer(node, done, refusals.Count == 0
            ? (Sentence)$"no fence device can fence {node}"
            : refusals.Aggregate((earlier, next) => (Sentence)$"{earlier}; {next}"));
    }

    /// <summary>A device that can only reboot the node, or cut it off from its storage, would leave it running.</summary>
    private List<IReadOnlyList<FenceDevice>> LevelsThatKeepOff(ClusterTopology topology, string node)
    {
        var levels = FencePlan.Levels(topology, node).Select(level => level.Select(one => one with { Action = FenceAction.Off }).ToList());
        return [.. levels.Where(level => KeepsOff(level.ConvertAll(device => new FenceAgent(device, _end.Token).Abilities)))];

        static bool KeepsOff(List<FenceAbilities> level) =>
            level.Exists(agent => agent.EndsTheNode) && level.TrueForAll(agent => agent.SingleAction is null);
    }

    private void Answer(string node, Action<Sentence?> done, Sentence? refusal)
    {
        _underWay.TryRemove(node, out _);
        done(refusal);
    }

    /// <summary>Why the level's success would prove nothing; null if it would.</summary>
    private Sentence? Unusable(List<FenceAgent> level, string node)
    {
        if (level.TrueForAll(a => FenceParameters.OnlyDecides(a.Device.Agent)))
            return FenceParameters.FencesNothing(level[0].Device.Name);
        if (level.FindAll(a => a.Abilities.SingleAction == "reboot") is [var first, var second, ..])
            return $"{first.Device.Name} and {second.Device.Name} only reboot, so they cannot be off at the same time";
        foreach (var agent in level)
        {
            if ((Doubts?.Of(agent.Device, node) ?? Unregistered(agent)) is { } doubt)
                return $"{agent.Device.Name}: {doubt}";
        }

        return null;
    }

    private Sentence? Unregistered(FenceAgent agent) =>
        agent.Abilities.NeedsRegistration && agent.Abilities.Has("status") && agent.Device.Nodes.Contains(Self, StringComparer.Ordinal)
        && agent.IsOn(Self, out var refusal) != true
            ? refusal ?? (Sentence)$"{Self} is not unfenced itself, so it cannot keep another node out"
            : null;

    /// <param name="off">Gets the devices that have succeeded.</param>
    private Sentence? TurnOff(List<FenceAgent> level, string node, List<FenceAgent> off)
    {
        var chance = RandomNumberGenerator.GetInt32(1_001) / 1_000.0;
        var request = _underWay[node];
        var delay = TimeSpan.FromMilliseconds(FencePlan.DelayMs(level.Select(a => a.Device), node, chance));
        if (request.IsDropped(off, within: delay))
            return FenceFailed.Dropped;
        foreach (var agent in level)
        {
            var action = agent.Abilities.SingleAction;
            var refusal = Attempt(agent, () => action is null ? agent.Switch(node, on: false) : agent.Do(action, node),
                isDropped: () => request.IsDropped(off, within: TimeSpan.Zero));
            if (refusal is not null)
                return $"{agent.Device.Name}: {refusal}";
            off.Add(agent);
        }

        return null;
    }

    /// <summary>Also the outlets that a failed level left off, or the node would come back with one power supply.</summary>
    private void TurnOn(List<FenceAgent> off, string node)
    {
        foreach (var agent in off.DistinctBy(a => a.Device.Name, StringComparer.Ordinal))
        {
            if (agent.Abilities is { SwitchesOn: true, WantsReboot: true } && Attempt(agent, () => agent.Restart(node)) is { } refusal)
                LogStaysOff(node, agent.Device.Name, refusal);
        }
    }

    private Sentence? Attempt(FenceAgent agent, Func<Sentence?> action, Func<bool>? isDropped = null)
    {
        Sentence? refusal = $"the agent is stopping";
        for (var attempt = 0; refusal is not null && attempt < agent.Device.Attempts; attempt++)
        {
            if (_end.Token.WaitHandle.WaitOne(attempt > 0 ? Pause : TimeSpan.Zero))
                break;
            if (isDropped?.Invoke() == true)
                return FenceFailed.Dropped;
            refusal = action();
        }

        return refusal;
    }

    [LoggerMessage(LogLevel.Warning, "{Node} was fenced by {Devices}")]
    private partial void LogFenced(string node, string devices);

    [LoggerMessage(LogLevel.Error, "a fence level of {Node} failed: {Reason}")]
    private partial void LogFailed(string node, Sentence reason);

    [LoggerMessage(LogLevel.Warning, "{Node} was fenced, and {Device} did not switch it on again: {Reason}")]
    private partial void LogStaysOff(string node, string device, Sentence reason);

    private sealed class Request
    {
        private readonly TaskCompletionSource _withdrawn = new();

        public void Withdraw() => _withdrawn.TrySetResult();

        /// <summary>Waits for a withdrawal. A fencing that has begun goes on, or the node would stay without one of its supplies.</summary>
        /// <param name="off">The devices that have succeeded.</param>
        public bool IsDropped(List<FenceAgent> off, TimeSpan within) =>
            _withdrawn.Task.Wait(within) && off.TrueForAll(agent => FenceParameters.OnlyDecides(agent.Device.Agent));
    }
}
