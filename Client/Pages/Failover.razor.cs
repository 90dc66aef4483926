using ClusterPortal.Client.Text;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;
using Microsoft.AspNetCore.Components;

namespace ClusterPortal.Client.Pages;

/// <summary>One failover, as it happens or afterwards: without an id, the newest.</summary>
public sealed partial class Failover
{
    private long? _other;

    [Parameter]
    public long? Id { get; set; }

    /// <summary>Links of earlier releases name a group or service here, and mean the list of its incidents.</summary>
    [SupplyParameterFromQuery]
    public string? Subject { get; set; }

    [CascadingParameter]
    private DisplayZone Zone { get; set; } = DisplayZone.Utc;

    [Inject]
    private NavigationManager Browser { get; set; } = null!;

    /// <summary>Groups that fail together share an id. As in the incident and the alert, the one that fared worst stands for all.</summary>
    private FailoverStory? Story => Status!.Failovers.Where(one => one.Id == (Id ?? Status.Failovers[0].Id)).MaxBy(one => one.DowntimeMs);

    private IEnumerable<FailoverStory> Others => Status!.Failovers.ExceptBy([Story!.Id], one => one.Id);

    private FailoverStory? Earlier => Others.FirstOrDefault(one => one.StartedAt < Story!.StartedAt);

    protected override void OnInitialized()
    {
        base.OnInitialized();
        if (Id is null && Subject is not null)
            Browser.NavigateTo(Layout.Place.To(Cluster, "incidents") + new Uri(Browser.Uri).Query, replace: true);
    }

    /// <summary>A fault belongs to the node that the group left, and a failback or move to the node that it went to.</summary>
    private static string? NodeOf(FailoverStory story) =>
        story.Cause is "failback" or "move" ? story.To ?? story.From : story.From ?? story.To;

    private string Heading(FailoverStory story) => L.Say("Failover_Heading",
        ("cause", L.Word("Cause", story.Cause)), ("node", NodeOf(story) ?? "–"), ("time", Zone.Moment(story.StartedAt)));

    private double ElapsedMs(FailoverStory story) => (Now - View.OnPortalClock(story.To, story.StartedAt)).TotalMilliseconds;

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
