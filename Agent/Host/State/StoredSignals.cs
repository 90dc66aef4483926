using ClusterPortal.Shared.Outages;

namespace ClusterPortal.Agent.Host.State;

/// <summary>The content of signals.json: what this node has last told of its signals, and when that was still so.</summary>
/// <param name="Clock">The boot clock's name and reading.</param>
/// <param name="At">By the wall clock, which alone outlasts a reboot.</param>
internal sealed record StoredSignals(string Clock, DateTimeOffset At, IReadOnlyList<StoredSignal> Signals);

internal sealed record StoredSignal(Signal Signal, string Subject, string Part, SignalValue Value);
