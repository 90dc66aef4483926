using System.Net;

namespace ClusterPortal.Server.Tests.Admission;

/// <summary>Out-of-service is refused before it changes anything, in words that fit what the caller gave.</summary>
[Collection(PortalCollection.Name)]
[Trait("Suite", "extended")]
public sealed class LeavingNodeTests(PortalFixture portal) : PlayedCluster(portal)
{
    [Fact]
    public async Task No_consent_overrides_an_obstacle()
    {
        await PutAsync(Topology with { Groups = [Topology.Groups[0] with { Unmanaged = true }] }, "");
        await Portal.UntilAsync(Topology.Name, status => status.Nodes.All(node => node.Report!.RevisionNumber == 2));
        var plan = await PostAsync("/actions/plan", new { kind = "out-of-service", node = "lb1" });

        foreach (var query in (string[])["allow=stop", $"accept={plan.Body["consent"]}"])
        {
            var answer = await PostAsync("/actions/out-of-service?" + query, new { node = "lb1" });
            Assert.Equal(HttpStatusCode.Conflict, answer.Status);
            Assert.Contains("vip is unmanaged", $"{answer.Body["detail"]}", StringComparison.Ordinal);
        }

        await User.FailsAsync(7, "could not be switched off", "out-of-service", "lb1");
        await User.FailsAsync(7, "could not be switched off", "out-of-service", "lb1", "--allow", "stop");
        Assert.Equal(2, Revision);
    }

    [Fact]
    public async Task The_CLI_blames_only_a_flag_that_was_given()
    {
        await PostAsync("/actions/standby", new { node = "lb2" });

        await User.FailsAsync(7, "could cause an outage", "out-of-service", "lb1");
        await User.FailsAsync(7, "--allow none forbids", "out-of-service", "lb1", "--allow", "none");
    }
}
