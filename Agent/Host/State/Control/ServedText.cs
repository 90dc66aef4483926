using ClusterPortal.Client.Shell.Views;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Agent.Host.State.Control;

/// <summary>The lines of <c>status</c> that say what clients get, worst first.</summary>
internal static class ServedText
{
    private const int MostLines = 20;

    public static IEnumerable<(string Name, string Value)> Of(ClusterView view)
    {
        // Of a group that runs nowhere, a test can only guess at the cause that the problems name.
        var all = view.ServedAsShown.Where(one => one.State != ServedState.Unverified || !IsDown(view, one.Group)).ToList();
        foreach (var one in all.OrderBy(ServedView.Rank).Take(MostLines))
        {
            // A test can pass although clients get nothing, as from a database that cannot commit.
            var outcome = view.Clients.FirstOrDefault(known => one.State == ServedState.Served && known.Seen == one) ?? new(one, 1, null);
            yield return ("clients", Wording.Outcome(outcome with { Addresses = 1 }));
        }

        if (all.Count > MostLines)
            yield return ("clients", $"and {all.Count - MostLines} more");
    }

    private static bool IsDown(ClusterView view, string? group) =>
        view.Problems.Any(problem => problem.Code == ProblemCode.GroupDown && problem.Subject == group);
}
