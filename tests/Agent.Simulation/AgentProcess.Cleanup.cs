using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Simulation;

/// <summary>
/// The cleanup that ends a repair. A failed start counts only once it has been undone, and a clone that runs elsewhere is not tried
/// again. So the operator waits for a start that has failed already.
/// </summary>
public sealed partial class AgentProcess
{
    /// <summary>Clones whose failed start the core has yet to hear of, and whether an operator waits for that.</summary>
    private readonly Dictionary<string, bool> _failingClones = new(StringComparer.Ordinal);

    internal void CloneFails(string group) => _failingClones[group] = false;

    internal void CleanUp(string group)
    {
        Enqueue(new CleanupRequested(group));
        if (_failingClones.ContainsKey(group))
            _failingClones[group] = true;
    }

    private void CleanUpAfter(NodeInput input)
    {
        if (input is GroupResult result && _failingClones.Remove(result.Group, out var isAwaited) && isAwaited)
            CleanUp(result.Group);
    }
}
