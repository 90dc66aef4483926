using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.Editing;

/// <summary>A group's resources as its owner runs them: perhaps only the first, or those of an earlier revision.</summary>
internal static class RunningResources
{
    public static IReadOnlyList<Resource> Of(Group declared, GroupReport report) => report.DeferredEdit is { } edit
        ? [.. declared.Resources.Take(edit.Unchanged), .. edit.Previous.Select(previous => StandIn(previous, declared))]
        : [.. report.ResourcesInService(declared)];

    /// <summary>A report does not say how an altered resource was declared. Its stand-in equals no valid declaration.</summary>
    private static Resource StandIn(PreviousResource previous, Group group) => previous switch
    {
        _ when group.Resources.FirstOrDefault(r => r.Name == previous.DeclaredAs) is { } same => same with { Name = previous.Name },
        { Address: { } address } => new IpResource
        {
            Name = previous.Name,
            Address = address,
            Interface = "",
            OnEveryMember = group.OnEveryMember,
            Routed = group.OnEveryMember ? true : null,
        },
        { IsDirector: true } => new DirectorResource { Name = "", OnEveryMember = group.OnEveryMember },
        _ => new CommandResource { Name = previous.Name, Start = [], Stop = [], OnEveryMember = group.OnEveryMember },
    };
}
