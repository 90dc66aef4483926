using ClusterPortal.Agent.Host.State;

namespace ClusterPortal.Agent.Host.Daemon.Succession;

/// <summary>Spares the next process from reading the state directory again while nobody renews the lease.</summary>
/// <param name="Summary">See <see cref="AgentMemory.Summary"/>. If the next process has another one, it reads the disk.</param>
/// <param name="Core">What the process wrote to core.json last; null: nothing.</param>
public sealed record StoredState(string Summary, CoreState? Core);
