using System.Text.Json;
using ClusterPortal.Agent.Host.Peers.Relay;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Agent.Host.State.Control;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Tests.Upgrade;

/// <summary>The command line and the status beside agents that only claim their versions, so no old release has to be built.</summary>
public sealed class TooOldAgentTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly ClusterTopology _topology = CanonicalJson.ReadStored(Release.Previous.Revision.Document);
    private volatile bool _hasRestarted;

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("0.1.0", true)]
    [InlineData("0.6.0", true)]
    [InlineData("0.6.12+abc-def", true)]
    [InlineData("0.7.0-rc1", true)]
    [InlineData("0.7.0", false)]
    [InlineData("0.7.0+abc-def", false)]
    [InlineData("0.7.1-rc1", false)]
    [InlineData("0.10.0", false)]
    [InlineData("1.0.0", false)]
    [InlineData("0.7", false)]
    [InlineData("unknown", false)]
    [InlineData("", false)]
    [InlineData(null, false)]
    public void Only_a_readable_version_before_the_previous_release_is_too_old(string? version, bool isTooOld) =>
        Assert.Equal(isTooOld, PreviousRelease.IsNewerThan(version));

    [Theory]
    [InlineData("0.6.0", "0.7.0", "a")]
    [InlineData("0.7.0", "0.6.0", "b")]
    public void A_restart_changes_nothing_if_the_agent_or_its_peer_is_too_old(string own, string peer, string named)
    {
        var (exitCode, said) = Restart(Report("a", own), Report("b", peer));

        Assert.Equal((1, false), (exitCode, _hasRestarted));
        Assert.Contains($"Nothing was changed. The agent of {named} has version 0.6.0. Upgrade every node to 0.7.0 first.", said);
    }

    [Fact]
    public void A_peer_that_does_not_answer_holds_up_no_restart()
    {
        var (exitCode, _) = Restart(Report("a", "0.7.0"));

        Assert.Equal((0, true), (exitCode, _hasRestarted));
    }

    [Fact]
    public void The_status_of_a_node_names_a_peer_that_is_too_old()
    {
        var view = ClusterView.Of(MemberStatus.Of(_topology, [Report("a", "0.8.0"), Report("b", "0.6.0")]));

        var problem = Assert.Single(view.Problems, one => one.Code == ProblemCode.AgentTooOld);
        Assert.Equal(("b", "The agent of b has version 0.6.0. Upgrade every node to 0.7.0 first."), (problem.Subject, problem.Message));
        Assert.Equal(ProblemSeverity.Warning, problem.Severity);
    }

    private static NodeReport Report(string node, string version) =>
        Release.Previous.Json($"status-{node}.json").Deserialize(ContractJson.Default.NodeReport)! with { AgentVersion = version };

    private (int ExitCode, string Said) Restart(NodeReport own, params NodeReport[] peers)
    {
        Release.Previous.CopyState("standalone-a", _folder["a"]);
        var state = StateDirectory.Open(_folder["a"]);
        var members = new MemberReports(Release.Previous.Revision.Document, own, peers);
        using var agent = new ControlServer(state.ControlSocket, request =>
        {
            var incarnation = _hasRestarted ? "second" : "first";
            _hasRestarted |= request.Verb == "restart";
            return new ControlResponse(Ok: true, request.Verb switch
            {
                "report" => JsonSerializer.Serialize(own, ContractJson.Default.NodeReport),
                "snapshot" => JsonSerializer.Serialize(members, RelayJson.Default.MemberReports),
                _ => incarnation,
            });
        });
        var lines = Tool.Run("sh", ["-c", "\"$@\" 2>&1; echo $?", "sh", .. AgentProgram.Command, "restart", "--state-dir", state.Path])
            .TrimEnd().Split('\n');
        return (int.Parse(lines[^1], System.Globalization.CultureInfo.InvariantCulture), string.Join('\n', lines[..^1]));
    }
}
