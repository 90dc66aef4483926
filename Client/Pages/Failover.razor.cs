using ClusterPortal.Client.Text;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;
using Microsoft.AspNetCore.Components;

namespace ClusterPortal.Client.Pages;

/// <summary>The incidents, and the timeline of one failover as it happens or afterwards: without an id, the newest.</summary>
public sealed partial class Failover
{
    private long? _other;

    [Parameter]
    public long? Id { get; set; }

    /// <summary>The group or service whose incidents are listed; null: all.</summary>
    [SupplyParameterFromQuery]
    public string? Subject { get; set; }

    [CascadingParameter]
    private DisplayZone Zone { get; set; } = DisplayZone.Utc;

    private FailoverStory? Story => Id is { } id
        ? Status!.Failovers.FirstOrDefault(s => s.Id == id)
        : Status!.Failovers is [var newest, ..] ? newest : null;

    /// <summary>The failover that this one is compared with.</summary>
    private FailoverStory? Other => Status!.Failovers.FirstOrDefault(s => s.Id == _other && s.Id != Story?.Id);

    /// <summary>A fault belongs to the node that the group left, and a failback or move to the node that it went to.</summary>
    private static string? NodeOf(FailoverStory story) =>
        story.Cause is "failback" or "move" ? story.To ?? story.From : story.From ?? story.To;

    private string Failback()
    {
        var topology = Status!.Topology;
        var group = topology.Groups.FirstOrDefault(g => g.Name == Story!.Group);
        var rule = group?.FailbackTo(ClusterJudge.Preferred(topology, group), topology.Failback) ?? topology.Failback;
        return rule.Mode switch
        {
            FailbackMode.On => L.Say("Failback_on"),
            FailbackMode.After => L.Say("Failback_after", ("seconds", rule.AfterMs / 1000)),
            _ => L.Say("Failback_off"),
        };
    }
}
