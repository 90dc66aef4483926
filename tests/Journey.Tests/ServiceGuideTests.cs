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
}
