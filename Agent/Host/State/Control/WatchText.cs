using ClusterPortal.Shared.Status;

namespace ClusterPortal.Agent.Host.State.Control;

/// <summary>
/// The lines of <c>status</c> about a cluster that other software runs. Scripts wait for "started" or "gate open" to see that a take-over
/// is done, so these lines use other words.
/// </summary>
internal static class WatchText
{
    public static IEnumerable<(string Name, string Value)> Of(ClusterView view) =>
    [
        .. view.Groups.Where(group => group.Addresses.Any()).Select(group => ("owner", $"{group.Name}: {Owners(view, group)}")),
        .. ProblemText.Of(view),
        .. ServedText.Of(view),
    ];

    private static string Owners(ClusterView view, GroupView group)
    {
        if (group.Owners.Count > 0)
            return string.Join(", ", group.Owners);
        return Watching.SeesAll(view, group) ? "none" : "no node that this one can ask";
    }
}
