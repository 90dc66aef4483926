using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Cli;
using ClusterPortal.Agent.Host.Daemon.Changes;
using ClusterPortal.Agent.Host.Peers.Portal;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Agent.Host.State.Control;
using ClusterPortal.Agent.Host.Tests.Portal;
using ClusterPortal.Agent.Host.Tests.Upgrade;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Tests.State;

/// <summary>What a new identity and <c>forget-state</c> leave of a directory that a released agent has used as node b.</summary>
public sealed class ForgottenStateTests : IDisposable
{
    private static readonly Release Recorded = Release.Fourth;
    private static readonly string[] OfTheHost = ["director.json", "director.json.spare", "ipvs.rules"];
    private static readonly string[] ProtocolState = ["core.json", "core.json.spare"];
    private static readonly string[] Credentials =
        ["agent.key", "identity.json", "keyring.json", "keyring.json.spare", "portal.fingerprint"];

    private readonly TemporaryFolder _folder = new();
    private readonly StateDirectory _state;
    private readonly Dictionary<string, string> _before;

    public ForgottenStateTests()
    {
        Recorded.CopyState("b", _folder["b"]);
        _state = StateDirectory.Open(_folder["b"]);
        _before = Contents();
    }

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Enrolment_in_another_cluster_leaves_only_the_notes_on_the_host()
    {
        await EnrolAsync(Guid.NewGuid(), "b");

        Assert.Equal(OfTheHost, Kept());
        Assert.False(_state.HasBeenOnline());
    }

    [Theory]
    [InlineData(null)]
    [InlineData("core.json.spare2")]
    [InlineData("standby.new")]
    [InlineData("revision.json.new")]
    [InlineData("identity.json.new")]
    public void So_does_a_join_wherever_its_first_attempt_broke_off(string? obstacle)
    {
        var secret = JoinSecret.ForNew(Samples.Pair());
        if (obstacle is not null)
        {
            var folder = Directory.CreateDirectory(_folder["b/" + obstacle]);
            Assert.Throws<UnauthorizedAccessException>(() => secret.Install(_state, "b"));
            Assert.Null(_state.ReadIdentity());
            folder.Delete();
        }

        secret.Install(_state, "b");

        Assert.Equal(OfTheHost, Kept());
    }

    [Fact]
    public async Task The_same_node_keeps_its_state_when_it_enrols_again()
    {
        await EnrolAsync(Recorded.Cluster, "b");

        Assert.Empty(Gone().Except(Credentials));
    }

    [Fact]
    public async Task A_copy_that_enrols_under_another_name_forgets_the_originals_state()
    {
        await EnrolAsync(Recorded.Cluster, "c");

        Assert.Equal(ProtocolState, Gone().Except(Credentials));
    }

    [Fact]
    public void The_command_ends_only_the_protocol_state_and_keeps_space_for_the_next()
    {
        Assert.Contains("What none of them has is lost", Forget());
        Forget();

        Assert.Equal(ProtocolState, Gone());
        Assert.Null(_state.ReadCore());
        Assert.Empty(_state.Damage);
        Assert.Equal(2, Directory.GetFiles(_state.Path, "core.json.spare*").Length);
        Assert.Equal((true, false), (_state.HasBeenOnline(), _state.PredatesStartRecords()));
    }

    [Fact]
    public void A_node_of_the_first_release_is_still_known_to_have_run_without_start_records()
    {
        Release.First.CopyState("a", _folder["a"]);
        var first = StateDirectory.Open(_folder["a"]);

        ForgetStateCommand.Run(first, force: false, TextWriter.Null);

        Assert.Equal((null, true, true), (first.ReadCore(), first.HasBeenOnline(), first.PredatesStartRecords()));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void It_refuses_beside_an_agent_that_starts_or_runs(bool starts)
    {
        using (starts ? _state.LockForAgent() : new ControlServer(_state.ControlSocket, _ => new ControlResponse(true)))
            Assert.Contains("systemctl stop", Assert.Throws<AgentException>(() => Forget(force: true)).Message);

        Assert.Empty(Gone());
    }

    [Fact]
    public void A_dismissal_is_forgotten_only_by_force()
    {
        var removal = new Dismissal(DismissalReason.Removed, "a", Revision: 99);
        _state.WriteCore(_state.ReadCore()! with { Dismissal = removal, DismissedAgent = _state.ReadIdentity()!.AgentId });

        Assert.Contains("--force", Assert.Throws<AgentException>(() => Forget()).Message);
        Assert.NotNull(_state.ReadCore());
        Forget(force: true);
        Assert.Null(_state.ReadCore());
    }

    [Fact]
    public void A_mistyped_directory_is_no_success() => Assert.Equal(ExitCodes.NotEnrolled, Assert.Throws<AgentException>(
        () => ForgetStateCommand.Run(StateDirectory.Open(_folder["typo"]), force: false, TextWriter.Null)).ExitCode);

    private string Forget(bool force = false)
    {
        using var said = new StringWriter();
        ForgetStateCommand.Run(_state, force, said);
        return said.ToString();
    }

    private async Task EnrolAsync(Guid cluster, string node)
    {
        await using var portal = new FakePortal(_folder["portal"])
        {
            Enrolled = new EnrollResponse(Guid.NewGuid(), cluster, "next", node, "", Samples.Keys()),
            Welcome = new AgentWelcome("next", node, Samples.Keys(), null, 0),
        };
        await Enrolment.EnrollAsync(_state, PortalAddress.Parse(portal.Address), "once", node, "agent", mayChangeCluster: true, default);
    }

    private Dictionary<string, string> Contents() => Directory.GetFiles(_state.Path, "*", SearchOption.AllDirectories)
        .ToDictionary(file => Path.GetRelativePath(_state.Path, file), file => File.ReadAllText(file).TrimEnd(), StringComparer.Ordinal);

    /// <summary>Also under another name, because a write turns a file into the spare.</summary>
    private IEnumerable<string> Kept()
    {
        var now = Contents();
        return _before.Where(file => file.Value == "" ? now.ContainsKey(file.Key) : now.ContainsValue(file.Value))
            .Select(file => file.Key).Order(StringComparer.Ordinal);
    }

    private IEnumerable<string> Gone() => _before.Keys.Except(Kept()).Order(StringComparer.Ordinal);
}
