using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Changes;

/// <summary>The clients that must not notice the loss of a node.</summary>
internal static class Bystanders
{
    /// <param name="groups">Of each revision that may be in force then.</param>
    /// <param name="hit">The groups that run only on that node, or may by then.</param>
    public static List<Client> Of(List<Client> clients, IEnumerable<Group> groups, IEnumerable<string> hit)
    {
        // A group follows those that it needs. One that has lost its node may also displace a group that it must be apart from.
        var followers = groups.SelectMany(g => g.Constraints.Where(c => c.Optional != true).SelectMany(c =>
                c.Kind == ConstraintKind.Apart ? new[] { (c.Group, g.Name), (g.Name, c.Group) } : [(c.Group, g.Name)]))
            .ToLookup(tie => tie.Item1, tie => tie.Item2, StringComparer.Ordinal);
        var affected = hit.ToHashSet(StringComparer.Ordinal);
        for (var open = new Queue<string>(affected); open.TryDequeue(out var name);)
            followers[name].Where(affected.Add).ToList().ForEach(open.Enqueue);
        return clients.FindAll(client => !affected.Contains(client.Group));
    }
}
