using ClusterPortal.Shared.Status;

namespace ClusterPortal.Client.Model;

/// <summary>One step from a new topology to a running cluster.</summary>
/// <param name="Key">Names its title: <c>Setup_</c> plus the key.</param>
/// <param name="StateText">The key of the text that says how far it is.</param>
public sealed record SetupStep(string Key, string Icon, string StateText, int Done, int Total)
{
    public bool IsDone => Done == Total;

    public static IReadOnlyList<SetupStep> Of(ClusterView view)
    {
        var nodes = view.Status.Nodes;
        var groups = view.Groups.Where(group => group.IsWanted).ToList();
        return
        [
            new("Create", "file-code", "Setup_Created", nodes.Count, nodes.Count),
            new("Install", "terminal", "Setup_Installed", nodes.Count(node => node.Enrolled), nodes.Count),
            new("Join", "heart-pulse", view.HasQuorum ? "Setup_Joined" : "Setup_NoQuorum", Joined(view), nodes.Count),
            new("Start", "play", "Setup_Started", groups.Count(group => group.Owners.Count > 0), groups.Count),
        ];
    }

    private static int Joined(ClusterView view) => view.HasQuorum ? view.Status.Nodes.Count(node => view.Members.Contains(node.Name)) : 0;
}
