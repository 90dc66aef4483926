using ClusterPortal.Agent.Host.Directing;

namespace ClusterPortal.Agent.Host.Tests.Directing;

/// <summary>The settings that let clients leave a server are switched on, unless the administrator has chosen otherwise.</summary>
public sealed class ExpirySettingsTests : IDisposable
{
    private static readonly ForwardingPlan Plan = new() { Defaults = ForwardingPlan.ExpirySettings };

    private readonly TemporaryFolder _folder = new();
    private readonly MemoryKernel _kernel = new(TimeProvider.System);

    [Fact]
    public void They_are_switched_on_and_restored_by_a_later_process()
    {
        Assert.Equal("1 1", Keep(Plan));
        Assert.Equal("0 0", Keep(ForwardingPlan.Nothing));
    }

    [Fact]
    public void A_change_by_hand_is_neither_repaired_nor_undone()
    {
        _kernel.Settings.Write(ForwardingPlan.ExpireTemplates, "1");
        Keep(Plan);
        _kernel.Settings.Write(ForwardingPlan.ExpireTemplates, "0");
        Assert.Equal("1 0", Keep(Plan));
        Assert.Equal("0 0", Keep(ForwardingPlan.Nothing));
    }

    [Theory]
    [InlineData("etc/sysctl.conf", "net.ipv4.vs.expire_nodest_conn = 0", "0 1")]
    [InlineData("etc/sysctl.d/90-lvs.conf", "-net/ipv4/vs/expire_quiescent_template=0", "1 0")]
    [InlineData("etc/sysctl.d/10-early.conf", "net.ipv4.vs.expire_nodest_conn=0", "1 1")]
    [InlineData("etc/sysctl.d/50-vendor.conf", "net.ipv4.vs.expire_nodest_conn=0", "0 1")]
    [InlineData("etc/sysctl.conf", "# net.ipv4.vs.expire_nodest_conn = 0", "1 1")]
    public void The_last_value_in_the_sysctl_files_counts(string file, string line, string expected)
    {
        Write("usr/lib/sysctl.d/50-vendor.conf", "net.ipv4.vs.expire_nodest_conn = 1");
        Write(file, line);
        Assert.Equal(expected, Keep(Plan));
    }

    public void Dispose()
    {
        _kernel.Dispose();
        _folder.Dispose();
    }

    private void Write(string file, string line)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(_folder["root/" + file])!);
        File.WriteAllLines(_folder["root/" + file], [line]);
    }

    private string Keep(ForwardingPlan plan)
    {
        new ForwardingKeeper(_kernel, new DirectorMemory(_folder["notes"])) { Configured = new SysctlFiles(_folder["root"]) }.Keep(plan);
        return string.Join(' ', ForwardingPlan.ExpirySettings.Select(_kernel.Settings.Read));
    }
}
