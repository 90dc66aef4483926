using Xunit.Abstractions;

namespace ClusterPortal.Journey.Tests;

/// <summary>Each pair has one Debian host and one like Rocky Linux, and each kind creates the cluster once.</summary>
[Trait("Suite", "extended")]
public sealed class PairGuideTests(ITestOutputHelper output)
{
    [Fact]
    public void The_quick_start_works_as_written()
    {
        using var lab = new GuideLab("docs/guides/pair.md", output);
        lab.Follow("--rocky", "lb2");
    }

    /// <summary>The witness installs the portal's .rpm, and adopts the pair. The tutorial installs the .deb.</summary>
    [Fact]
    public void The_pair_is_monitored_patched_changed_and_adopted()
    {
        using var lab = new GuideLab("tests/Guides/pair-tasks.md", output);
        lab.Follow("--rocky", "lb1,lb3,witness");
    }
}
