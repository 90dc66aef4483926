using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Host.Platform.Programs;
using ClusterPortal.Agent.Host.Resources.Kinds;

namespace ClusterPortal.Agent.Host.Tests.Resources;

/// <summary>What each kind's answers mean: only its own word that it is stopped counts as stopped.</summary>
public class KindWordsTests
{
    [Theory]
    [InlineData("active", "running", ResourceCondition.Running)]
    [InlineData("active", "exited", ResourceCondition.Running)]
    [InlineData("reloading", "reload", ResourceCondition.Running)]
    [InlineData("inactive", "dead", ResourceCondition.Stopped)]
    [InlineData("failed", "failed", ResourceCondition.Stopped)]
    [InlineData("activating", "auto-restart", ResourceCondition.Unknown)]
    [InlineData("deactivating", "stop-sigterm", ResourceCondition.Unknown)]
    [InlineData("maintenance", "", ResourceCondition.Unknown)]
    public void A_unit_is_told_by_its_ActiveState(string active, string sub, ResourceCondition expected) =>
        Assert.Equal(expected, SystemdUnit.Read($"ActiveState={active}\nSubState={sub}\nUnitFileState=disabled\n").Condition);

    [Theory]
    [InlineData("deactivating", "stop", "412", true)]
    [InlineData("inactive", "dead", "412", true)]
    [InlineData("deactivating", "stop", "", false)]
    [InlineData("activating", "auto-restart", "", false)]
    public void Only_a_unit_with_a_job_is_in_transition(string active, string sub, string job, bool expected) =>
        Assert.Equal(expected, SystemdUnit.Read($"ActiveState={active}\nSubState={sub}\nJob={job}\n").InTransition);

    [Fact]
    public void A_failed_unit_says_how_it_failed() =>
        Assert.Equal("failed (oom-kill)", SystemdUnit.Read("Result=oom-kill\nActiveState=failed\nSubState=failed\n").Detail.ToString());

    [Fact]
    public void An_enabled_unit_is_told_of() =>
        Assert.Contains("systemctl disable",
            SystemdUnit.Read("ActiveState=active\nSubState=running\nUnitFileState=enabled\n").Detail.ToString(),
            StringComparison.Ordinal);

    // LSB Core 5.0, 22.2.
    [Theory]
    [InlineData(0, ResourceCondition.Running)]
    [InlineData(1, ResourceCondition.Stopped)]
    [InlineData(2, ResourceCondition.Stopped)]
    [InlineData(3, ResourceCondition.Stopped)]
    [InlineData(4, ResourceCondition.Unknown)]
    [InlineData(5, ResourceCondition.Unknown)]
    [InlineData(127, ResourceCondition.Unknown)]
    [InlineData(150, ResourceCondition.Unknown)]
    public void An_init_script_is_told_by_its_exit_code(int code, ResourceCondition expected) => Assert.Equal(expected, InitScript.ReadCode(End(code)).Condition);

    // OCF Resource Agent API 1.1, and Pacemaker's 190 and 191.
    [Theory]
    [InlineData(0, ResourceCondition.Running)]
    [InlineData(1, ResourceCondition.Unknown)]
    [InlineData(2, ResourceCondition.Unknown)]
    [InlineData(3, ResourceCondition.Unknown)]
    [InlineData(4, ResourceCondition.Unknown)]
    [InlineData(5, ResourceCondition.Unknown)]
    [InlineData(6, ResourceCondition.Unknown)]
    [InlineData(7, ResourceCondition.Stopped)]
    [InlineData(8, ResourceCondition.Running)]
    [InlineData(9, ResourceCondition.Unknown)]
    [InlineData(190, ResourceCondition.Running)]
    [InlineData(191, ResourceCondition.Running)]
    [InlineData(255, ResourceCondition.Unknown)]
    public void An_OCF_agent_is_told_by_its_exit_code(int code, ResourceCondition expected) => Assert.Equal(expected, OcfAgent.Read(End(code)).Condition);

    [Theory]
    [InlineData(0, false)]
    [InlineData(190, true)]
    [InlineData(191, true)]
    public void A_degraded_OCF_resource_is_impaired(int code, bool isImpaired) =>
        Assert.Equal(isImpaired, OcfAgent.Read(End(code)).IsImpaired);

    [Fact]
    public void An_OCF_agents_own_reason_is_told() =>
        Assert.Equal("6 (misconfigured): no such device",
            OcfAgent.Read(new ProgramEnd(6, "", "noise\nocf-exit-reason:no such device\nmore noise\n")).Detail.ToString());

    [Fact]
    [Trait("Needs", "/run")]
    public void Only_pgsqlms_is_told_to_leave_out_its_debug_output()
    {
        Assert.Equal("0", DebugLevel("pgsqlms"));
        Assert.Null(DebugLevel("azure-events"));

        static string? DebugLevel(string type) => OcfAgent.Call(new() { Name = "db", Type = type }, "/usr/lib/ocf", "a", nodes: 3,
            new("status", TimeSpan.Zero, TimeSpan.Zero)).Environment.GetValueOrDefault("HA_debug");
    }

    [Fact]
    public void What_is_mounted_is_read_with_its_blanks()
    {
        var mounts = MountTable.Read("36 35 98:0 /mnt1 /mnt/my\\040disk rw,noatime master:1 - ext3 /dev/root rw,errors=continue\n37 36 0:1 / /x rw - tmpfs tmpfs rw\nrubbish\n");
        Assert.Equal([new Mount("/mnt/my disk", "/dev/root", "ext3", "98:0"), new Mount("/x", "tmpfs", "tmpfs", "0:1")], mounts);
    }

    private static ProgramEnd End(int code) => new(code, "", "");
}
