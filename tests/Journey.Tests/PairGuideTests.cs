using Xunit.Abstractions;

namespace ClusterPortal.Journey.Tests;

[Trait("Suite", "extended")]
public sealed class PairGuideTests(ITestOutputHelper output)
{
    [Fact]
    public void The_pair_of_the_readme_serves()
    {
        using var lab = new GuideLab("README.md", output);
        lab.Follow();
    }

    /// <summary>Installing a second portal is left to <c>./portal soak guides</c>.</summary>
    [Fact]
    public void The_guide_works_as_written()
    {
        using var lab = new GuideLab("docs/guides/pair.md", output);
        lab.Follow("--until", "Add a portal");
    }
}
