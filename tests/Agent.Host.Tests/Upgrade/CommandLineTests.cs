using System.Text;
using ClusterPortal.Agent.Host.Cli;
using ClusterPortal.Agent.Host.Daemon.Settings;

namespace ClusterPortal.Agent.Host.Tests.Upgrade;

/// <summary>Units, scripts and settings written for the release still run.</summary>
public abstract class CommandLineTests(Release release)
{
    private Release Recorded => release;

    [Fact]
    public void No_command_argument_flag_or_default_has_gone_and_no_flag_has_become_required() =>
        ReleasedHelp.AssertStillOffered(release.Text("help.txt"), AgentCommandLine.Build(TimeProvider.System));

    [Fact]
    public void The_agent_still_names_every_environment_variable()
    {
        var program = File.ReadAllBytes(typeof(AgentCommandLine).Assembly.Location);
        var names = File.ReadAllLines(release.PathOf("environment.txt"));
        Release.AssertNoneGone(names, names.Where(name => program.AsSpan().IndexOf(Encoding.Unicode.GetBytes(name)) >= 0));
    }

    public sealed class FirstRelease() : CommandLineTests(Release.First);

    public abstract class SinceSecond(Release recorded) : CommandLineTests(recorded)
    {
        [Fact]
        public void Every_setting_is_still_read() => Assert.Empty(AgentSettings.Read(Recorded.PathOf("agent.conf")).Problems);
    }

    public sealed class SecondRelease() : SinceSecond(Release.Second);

    public sealed class ThirdRelease() : SinceSecond(Release.Third);

    public sealed class FourthRelease() : SinceSecond(Release.Fourth);

    public sealed class FifthRelease() : SinceSecond(Release.Fifth);

    public sealed class SixthRelease() : SinceSecond(Release.Sixth);

    public sealed class SeventhRelease() : SinceSecond(Release.Seventh);
}
