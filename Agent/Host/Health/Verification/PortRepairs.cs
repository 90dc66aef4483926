using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Health.Verification;

/// <summary>
/// Finds out whether the fault for which this node has yielded a group is gone. Only a port that the new owner has seen closed can show
/// that. A test that passed all along has missed the fault. Used by one thread.
/// </summary>
internal sealed class PortRepairs(string node)
{
    private readonly HashSet<(string Group, int Port)> _closed = [];

    /// <param name="tests">The owner's, while this node is the group's last resort.</param>
    public bool AreComplete(string group, IReadOnlyList<PortTest> tests)
    {
        var own = tests.Where(test => test.Group == group && test.Node == node).ToList();
        _closed.UnionWith(own.Where(test => test.Failure is not null).Select(test => (group, test.Port)));
        var awaited = _closed.Where(one => one.Group == group).Select(one => one.Port).ToList();
        var open = own.Where(test => test.Failure is null).Select(test => test.Port);
        return awaited.Count > 0 && !awaited.Except(open).Any();
    }

    /// <summary>An earlier repair says nothing about the next yield.</summary>
    public void KeepOnly(Func<string, bool> isMarked) => _closed.RemoveWhere(one => !isMarked(one.Group));
}
