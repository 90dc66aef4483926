using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Simulation;

/// <summary>
/// The cleanup that ends a repair. A failed start counts only once it has been undone, and then rules the node out. So the operator
/// waits for one that has failed already. Else a fault would outlive "everything is repaired", and later checks need every node.
/// </summary>
public sealed partial class AgentProcess
{
    /// <summary>Groups whose failed start the core has yet to hear of, and whether an operator waits for that.</summary>
    private readonly Dictionary<string, bool> _failing = new(StringComparer.Ordinal);

    internal void StartFails(string group) => _failing[group] = false;

    internal void CleanUp(string group)
    {
        Enqueue(new CleanupRequested(group));
        if (_failing.ContainsKey(group))
            _failing[group] = true;
    }

    private void CleanUpAfter(NodeInput input)
    {
        if (input is GroupResult result && _failing.Remove(result.Group, out var isAwaited) && isAwaited)
            CleanUp(result.Group);
    }
}
