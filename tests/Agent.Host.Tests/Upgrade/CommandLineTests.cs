using ClusterPortal.Agent.Host.Cli;

namespace ClusterPortal.Agent.Host.Tests.Upgrade;

/// <summary>Units and scripts written for the previous release still run.</summary>
public sealed class CommandLineTests
{
    [Fact]
    public void No_command_argument_flag_or_default_has_gone_and_no_flag_has_become_required() =>
        ReleasedHelp.AssertStillOffered(Release.Previous.Text("help.txt"), AgentCommandLine.Build(TimeProvider.System));
}
