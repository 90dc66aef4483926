using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Model.Live;

/// <summary>What one node reports about the software that ran, or still runs, its cluster.</summary>
public sealed record CutOverRow(string Node, CutOverReport Report)
{
    /// <summary>An observer sees a VIP move at once, but inspects whole groups only now and then.</summary>
    public IReadOnlyList<string> RunningGroups
    {
        get
        {
            var watched = Report.Watch?.Groups ?? [];
            var started = watched.Where(group => group.State == GroupState.Started).Select(group => group.Group);
            var withoutVip = Report.Groups.Where(name => watched.All(group => group.Group != name));
            return [.. started, .. withoutVip];
        }
    }

    public static IReadOnlyList<CutOverRow> Of(ClusterStatus status)
    {
        var reporting = status.Nodes.Where(node => node.Report?.CutOver is not null);
        return [.. reporting.Select(node => new CutOverRow(node.Name, node.Report!.CutOver!))];
    }
}
