using System.Text.RegularExpressions;
using ClusterPortal.Server.Tests.Admission;
using ClusterPortal.Server.Tests.Cli;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Remedies;

/// <summary>What the real program tells a user who has interrupted it or made a mistake.</summary>
[Collection(PortalCollection.Name)]
[Trait("Suite", "extended")]
public sealed class CommandLineRemedyTests(PortalFixture portal) : PlayedCluster(portal)
{
    [Theory]
    [InlineData("INT", 130)]
    [InlineData("TERM", 143)]
    public async Task An_interrupted_rollout_says_that_it_continues_and_how_to_end_it(string signal, int code)
    {
        User.Variables.Remove("CLUSTERPORTAL_CLUSTER");
        User.Variables["DOTNET_GCgen0size"] = "10000"; // a handler that nothing holds is collected before the signal
        var slow = Topology with { Timing = Topology.Timing with { DeadtimeMs = 100_000, InitdeadMs = 200_000 } };
        // A test run in the background inherits an ignored SIGINT.
        using var apply = new RunningCommand(
            ["env", "--default-signal=INT", .. CliUser.Program, "apply", "--trial", "-f", FileOf(slow)], User.Variables);
        await apply.PrintedAsync(": running");

        Tool.Signal(apply.Process, signal);

        var ended = await apply.EndAsync();
        Assert.Equal(code, ended.Code);
        Assert.Contains("The operation continues; follow it with: clusterportal wait ", ended.Errors, StringComparison.Ordinal);
        await User.OkAsync([.. Quoted(ended.Errors, User), "--no-wait"]);
        await Portal.UntilAsync(Topology.Name, status => status.Topology.Timing == Topology.Timing);
    }

    [Fact]
    public async Task A_renamed_export_is_not_applied_without_a_word()
    {
        var first = Topology with { Name = "0" + Topology.Name }; // the first by name among the portal's many samples
        await Portal.CreateAsync(first);
        User.Variables.Remove("CLUSTERPORTAL_CLUSTER");
        var renamed = first with { Name = Samples.Name() };

        Assert.Equal(1, await User.AnswerAsync("n", "apply", "-f", FileOf(renamed)));
        Assert.Null(Portal.Live.Find(renamed.Name));

        var script = await User.RunAsync(0, ["apply", "-f", FileOf(renamed)]);
        Assert.Contains($"The cluster \"{first.Name}\" also has the node lb1", script.Errors, StringComparison.Ordinal);
        Assert.Equal(0, await User.AnswerAsync("y", "apply", "-f", FileOf(renamed with { Name = Samples.Name() })));
    }

    [Fact]
    public async Task The_remedy_for_a_revoked_agent_runs_as_printed_among_several_clusters()
    {
        await Portal.CreateAsync(Samples.Topology(Samples.Name()));
        await User.OkAsync("delete", "agent", "lb1");
        User.Variables.Remove("CLUSTERPORTAL_CLUSTER");
        await Portal.UntilAsync(Topology.Name, status => status.Problems!.Any(problem => problem.Code == ProblemCode.AgentAway));

        var status = await User.OkAsync("status", Topology.Name);

        Assert.Contains("lb1 is still a member of the cluster, but its agent has been revoked.", status, StringComparison.Ordinal);
        await User.OkAsync(Quoted(status, User));
        Assert.True(File.Exists(User.PathOf("lb1.sh")));
    }

    /// <summary>The arguments of the first command that the text quotes, with its files in the user's directory.</summary>
    internal static string[] Quoted(string text, CliUser user)
    {
        var command = Regex.Match(text, "(?<=\"clusterportal )[^\"]+", RegexOptions.None, Wait.Patience);
        Assert.True(command.Success, text);
        return [.. command.Value.Split(' ').Select(word => word.EndsWith(".sh", StringComparison.Ordinal) ? user.PathOf(word) : word)];
    }

    private string FileOf(ClusterTopology topology) => User.Write("topology.json", CanonicalJson.Write(topology));
}
