using Bunit;
using ClusterPortal.Client.Model;
using ClusterPortal.Client.Pages;
using ClusterPortal.Client.Tests.Fakes;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Client.Tests;

public sealed class RecentFailoverTests : Circuit
{
    [Fact]
    public void The_newest_failovers_of_all_clusters_are_merged_without_reading_every_cluster()
    {
        var stories = new Dictionary<string, FailoverStory[]>(StringComparer.Ordinal)
        {
            ["odd"] = [Story(0, "start"), Story(0) with { To = "a" }, .. Enumerable.Range(0, 8).Select(i => Story((2 * i) + 1))],
            ["even"] = [.. Enumerable.Range(1, 8).Select(i => Story(2 * i))],
            ["old"] = [Story(100)],
        };
        var sample = ClusterJudge.Summary(Portal.Status, Samples.Now);
        var clusters = stories
            .Select(s => sample with { Cluster = sample.Cluster with { Name = s.Key }, LastFailover = s.Value[0] }).ToList();
        stories.Remove("old");
        Assert.Equal(Enumerable.Range(1, 10), RecentFailover.Of(clusters, name => stories[name]).Select(r => (int)r.Story.Id));
    }

    [Fact]
    public void The_overview_links_to_each_failover()
    {
        Portal.Status = Portal.Status with { Failovers = [Story(7)] };
        var link = Assert.Single(Render<Overview>().FindAll("[aria-labelledby=failovers] tbody a"));
        Assert.EndsWith("clusters/web-pair/failover/7", link.GetAttribute("href"), StringComparison.Ordinal);
    }

    private static FailoverStory Story(int minutesAgo, string cause = "node-dead") =>
        new() { Id = minutesAgo, Group = "g", From = "a", To = "b", Cause = cause, StartedAt = Samples.Now.AddMinutes(-minutesAgo) };
}
