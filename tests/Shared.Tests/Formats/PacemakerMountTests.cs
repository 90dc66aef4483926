using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Tests.Formats;

public sealed class PacemakerMountTests
{
    [Theory]
    [InlineData("nfs", "OCF_CHECK_LEVEL=20", true)]
    [InlineData("nfs", "OCF_CHECK_LEVEL=0", null)]
    [InlineData("nfs", "", null)]
    [InlineData("xfs", "OCF_CHECK_LEVEL=20", null)]
    public void A_share_must_answer_only_if_its_monitor_touched_it(string type, string level, bool? expected)
    {
        var import = PacemakerImport.Crm($"primitive m Filesystem device=/dev/x directory=/m fstype={type} op monitor interval=5 {level}");
        Assert.Equal(expected, import.Topology.Groups.SelectMany(g => g.Resources).OfType<FilesystemResource>().Single().MustAnswer);
    }
}
