using System.Text.Json;
using ClusterPortal.Agent.Host.Daemon;
using ClusterPortal.Agent.Host.Resources.Kinds;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Agent.Linux.Files;

namespace ClusterPortal.Agent.Host.Tests.State;

public sealed class ReservedSpaceTests
{
    [RootFact]
    public void State_is_written_again_and_again_on_a_full_tmpfs() => WriteOnFullDisk("tmpfs");

    [RootFact]
    public void State_is_written_again_and_again_on_a_full_ext4() => WriteOnFullDisk("ext4");

    [RootFact]
    public void The_promotion_tool_of_an_earlier_release_stays_in_use_on_a_full_disk()
    {
        using var disk = new SmallDisk("tmpfs");
        PromotionTool.Install(disk.Path);
        var tool = Path.Combine(disk.Path, "crm_master");
        File.WriteAllText(tool, "earlier");
        SmallDisk.Fill(disk.Path);
        PromotionTool.Install(disk.Path);
        Assert.Equal("earlier", File.ReadAllText(tool));
    }

    [Fact]
    public void A_write_that_a_crash_cut_short_leaves_the_state_before_it()
    {
        using var folder = new TemporaryFolder();
        var state = StateDirectory.Open(folder.Path);
        state.WriteCore(Core(1));
        File.WriteAllText(folder["core.json.spare"], "{\"termCeiling\":2,\"promised\":[\"" + new string('x', 100_000));
        Assert.Equal(1UL, state.ReadCore()!.TermCeiling);
        state.WriteCore(Core(3));
        Assert.Equal(3UL, state.ReadCore()!.TermCeiling);
        Assert.Empty(state.Damage);
    }

    [Theory]
    [InlineData(1_000, 49, 0, 0, "disk-low /state: 49 MB free")]
    [InlineData(1_000, 50, 0, 0, null)]
    [InlineData(1_000_000, 200, 0, 0, null)]
    [InlineData(1_000, 900, 60_000, 999, "disk-low /state: 999 inodes free")]
    public void Low_space_is_a_warning(ulong megabytes, ulong free, ulong inodes, ulong freeInodes, string? warning) =>
        Assert.Equal(warning, DiskWatch.LowSpace("/state", new DiskSpace(megabytes << 20, free << 20, inodes, freeInodes)));

    private static CoreState Core(ulong term) => new(term, 1_000, [.. Enumerable.Repeat("node", term % 2 == 0 ? 2_000 : 1)]);

    private static void WriteOnFullDisk(string type)
    {
        using var disk = new SmallDisk(type);
        using var samples = new Samples();
        var folder = Path.Combine(disk.Path, "state");
        StateDirectory.Open(folder).WriteIdentity(samples.Identity("a"));
        for (var term = 1UL; term <= 6; term++)
        {
            SmallDisk.Fill(disk.Path); // as a log that keeps growing takes whatever a write has freed
            var state = StateDirectory.Open(folder);
            state.WriteCore(Core(term));
            state.WriteRevision(samples.Revision((long)term));
            state.WriteStandby(term % 2 == 0);

            // Earlier releases read the files as plain JSON.
            using var plain = JsonDocument.Parse(File.ReadAllBytes(Path.Combine(folder, "core.json")));
            Assert.Equal(term, plain.RootElement.GetProperty("termCeiling").GetUInt64());
            Assert.Equal(Core(term).Promised, state.ReadCore()!.Promised);
            Assert.Equal(((long)term, term % 2 == 0), (state.ReadRevision()!.Number, state.ReadStandby()));
        }

        Assert.StartsWith("disk-low", DiskWatch.LowSpace(folder, DiskSpace.Of(folder)), StringComparison.Ordinal);
    }
}
