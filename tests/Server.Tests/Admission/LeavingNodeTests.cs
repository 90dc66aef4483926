using System.Net;

namespace ClusterPortal.Server.Tests.Admission;

/// <summary>A node whose group cannot leave is not taken out of service.</summary>
[Collection(PortalCollection.Name)]
[Trait("Suite", "extended")]
public sealed class LeavingNodeTests : PlayedCluster
{
    public LeavingNodeTests(PortalFixture portal)
        : base(portal) => Topology = Topology with { Groups = [Topology.Groups[0] with { Unmanaged = true }] };

    [Fact]
    public async Task No_consent_overrides_an_obstacle()
    {
        var plan = await PostAsync("/actions/plan", new { kind = "out-of-service", node = "lb1" });

        foreach (var query in (string[])["allow=stop", $"accept={plan.Body["consent"]}"])
        {
            var answer = await PostAsync("/actions/out-of-service?" + query, new { node = "lb1" });
            Assert.Equal(HttpStatusCode.Conflict, answer.Status);
            Assert.Contains("vip is unmanaged", $"{answer.Body["detail"]}", StringComparison.Ordinal);
        }

        await User.FailsAsync(7, "could not be switched off", "out-of-service", "lb1");
        await User.FailsAsync(7, "could not be switched off", "out-of-service", "lb1", "--allow", "stop");
        Assert.Equal(1, Revision);
    }
}
