using Xunit.Abstractions;

namespace ClusterPortal.Journey.Tests;

/// <summary>The short guides for one service each. They install Docker, DNS servers or Kubernetes, which takes too long for CI.</summary>
[Trait("Suite", "soak")]
public sealed class ServiceGuideTests(ITestOutputHelper output)
{
    [Theory]
    [InlineData("compose.md")]
    [InlineData("dns.md")]
    [InlineData("kubernetes.md")]
    public void The_guide_works_as_written(string page)
    {
        using var lab = new GuideLab($"docs/guides/{page}", output);
        lab.Follow();
    }

    [Fact]
    public void Slow_stops_and_recoveries_get_their_time_and_a_hung_stop_is_fenced()
    {
        using var lab = new GuideLab("tests/Guides/slow-services.md", output);
        lab.Follow();
    }
}
