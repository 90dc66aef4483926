using System.Net;
using System.Net.NetworkInformation;
using ClusterPortal.Agent.Host.Daemon;
using ClusterPortal.Agent.Host.Daemon.Succession;
using ClusterPortal.Agent.Host.Inspection.Readiness;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Agent.Host.State.Control;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Agent.Linux.Memory;
using ClusterPortal.Agent.Linux.Time;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Networking;
using ClusterPortal.Shared.Topology;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterPortal.Agent.Host.Tests;

public sealed class AgentDaemonTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly Samples _samples = new();

    public void Dispose()
    {
        _folder.Dispose();
        _samples.Dispose();
    }

    /// <summary>The old process goes on writing while the new one starts: standby, promises, whose votes count.</summary>
    [Fact]
    public async Task Who_takes_a_place_reads_what_was_written_meanwhile()
    {
        var state = State();
        await using var daemon = Daemon(state);
        state.WriteStandby(true);
        state.WriteCore(new CoreState(7, 9_000));
        daemon.Start(new AgentHandover(Process: 1, Revision: 1, Node: null));
        Assert.Equal(7ul, daemon.Memory.Core?.TermCeiling);
        Wait.Until(() => daemon.Duties.Status.Report().Membership.Standby);
    }

    [Fact]
    public async Task A_full_disk_keeps_nobody_from_a_new_key()
    {
        var state = State();
        await using var daemon = Daemon(state);
        File.Delete(_folder["a/keyring.json.spare"]);
        Directory.CreateDirectory(_folder["a/keyring.json.spare/full"]); // nothing can be written in its place
        var (first, second) = (Samples.Keys(), Samples.Keys());
        daemon.Duties.Revisions.ApplyKeys(first);
        Assert.Equal(first, daemon.Memory.Keys);
        Directory.Delete(_folder["a/keyring.json.spare"], recursive: true);
        daemon.Duties.Revisions.ApplyKeys(first);
        Assert.Equal(first.Keys, state.ReadKeyRing()?.Keys);
        daemon.Duties.Revisions.ApplyKeys(second);
        Assert.Equal(second.Keys, state.ReadKeyRing()?.Keys);
    }

    [Fact]
    public async Task An_interface_that_goes_takes_its_own_address_along_and_no_other()
    {
        using var kernel = new MemoryKernel(TimeProvider.System, Link(1), Link(2));
        await using var daemon = Daemon(State(new ClusterTopology
        {
            Name = "lab",
            Nodes = [new Node { Name = "a" }],
            Timing = new Timing { KeepaliveMs = 1_000, WarntimeMs = 5_000, DeadtimeMs = 60_000, InitdeadMs = 60_000 },
            Groups = [Group(1), Group(2)],
        }), kernel);
        daemon.Start();
        Wait.Until(() => kernel.Answers(Address(1)) && kernel.Answers(Address(2)));

        kernel.RemoveLink("eth2");
        Wait.Until(() => Stopped(daemon).Contains("g2"));
        Assert.DoesNotContain("g1", Stopped(daemon));
        Assert.True(kernel.Answers(Address(1)));
    }

    [Fact]
    public async Task A_program_that_would_not_renew_the_filter_does_not_get_the_place()
    {
        using var kernel = new MemoryKernel(TimeProvider.System, Link(1));
        await using var daemon = Daemon(State(new ClusterTopology
        {
            Name = "lab",
            Nodes = [new Node { Name = "a" }],
            Timing = new Timing { KeepaliveMs = 1_000, WarntimeMs = 5_000, DeadtimeMs = 60_000, InitdeadMs = 60_000 },
            Groups = [Group(1)],
        }), kernel);
        daemon.Start();
        Wait.Until(() => kernel.Answers(Address(1)));

        Assert.Contains("too old", daemon.Replacement.AskedForPlace(new("take-over")).Error, StringComparison.Ordinal);
        Assert.True(kernel.Answers(Address(1)));

        Assert.True(daemon.Replacement.GivePlace().Ok);
        RealTime.Lower();
        Assert.False(daemon.Replacement.TryKeepPlace());
        Assert.Contains("stopping", daemon.Replacement.Restart().Error, StringComparison.Ordinal);
    }

    /// <summary>The portal stays connected during a shutdown. A loop started then would arm the watchdog just before the exit.</summary>
    [Fact]
    public async Task A_revision_that_arrives_during_the_shutdown_is_stored_and_starts_nothing()
    {
        var state = StateDirectory.Open(_folder["a"]);
        await using var daemon = Daemon(state);
        daemon.Start();
        Assert.Null(await daemon.Shutdown.HandOverAsync(() => { }));

        daemon.Duties.Revisions.ApplyRevision(_samples.Revision());
        Assert.Equal(1, state.ReadRevision()?.Number);
        Assert.Empty(daemon.Duties.Status.Report().LoopLateness);
    }

    [Fact]
    public async Task A_draft_check_names_the_ping_groups_of_which_no_address_answers()
    {
        await using var daemon = Daemon(StateDirectory.Open(_folder["a"]));
        daemon.Start();
        DraftCheck draft = new([], [], []) { Pings = [new("/pingGroups/0/addresses", ["192.0.2.1", "192.0.2.2"])] };

        var answer = (await daemon.Duties.Commands.ExecuteAsync(new(Guid.Empty, DraftCheck.Verb) { Draft = draft })).Draft!;
        Assert.Equal((true, "a ping to 192.0.2.1, 192.0.2.2 gets no answer"), (answer.Pinged, Assert.Single(answer.Findings).Detail));
        Assert.Empty(DraftPings.Silent(
            draft.Pings, (address, _) => address.ToString() == "192.0.2.2" ? TimeSpan.Zero : null, CancellationToken.None));
    }

    [Fact]
    public async Task The_cut_overs_of_two_portals_take_turns()
    {
        await using var daemon = Daemon(StateDirectory.Open(_folder["a"]));
        daemon.Start();
        var first = new AgentCommand(Guid.Empty, CutOverStep.Verb, Target: $"{Guid.NewGuid()}") { Step = CutOverStep.Inspect };
        var second = first with { Target = $"{Guid.NewGuid()}" };

        Assert.False(await MustWaitAsync(first));
        Assert.True(await MustWaitAsync(second with { Step = CutOverStep.End }));
        Assert.True(await MustWaitAsync(second));
        Assert.False(await MustWaitAsync(second with { Target = null }));
        Assert.False(await MustWaitAsync(first with { Step = CutOverStep.End }));
        Assert.False(await MustWaitAsync(second));

        async Task<bool> MustWaitAsync(AgentCommand command) =>
            (await daemon.Duties.Commands.ExecuteAsync(command)).Error?.StartsWith("another take-over", StringComparison.Ordinal) == true;
    }

    /// <summary>Without a revision each handler refuses or has nothing to do.</summary>
    [Fact]
    public async Task Each_verb_is_accepted_from_its_senders_and_from_no_other()
    {
        string[] portal = ["standby", "online", "move", "cleanup", "fence", "confirm-fenced", "drill", "run-check", "self-test",
            AgentDescription.Verb, DraftCheck.Verb, "cut-over", "restart", "connections"];
        string[] socket = ["status", "report", "ipvs-list", "standby", "online", "move", "cleanup", "confirm-fenced", "drill", "cut-over",
            SoleCopy.Verb, SoleCopy.UnverifiedVerb, SoleCopy.AcceptVerb, "restart", "incarnation", "take-over", "snapshot", "attribute",
            "accept-database", "rebuild"];
        string[] member = ["report", "cleanup", "confirm-fenced", DraftCheck.Verb, "held-revision", "store-revision", "cut-over",
            "standby", "online", "fence", "restart", AgentDescription.Verb, "events", "event-history", "run-check", "connections"];
        await using var daemon = Daemon(StateDirectory.Open(_folder["a"]));
        daemon.Start();
        Assert.True(daemon.Replacement.TryKeepPlace()); // restart is refused from now on

        foreach (var verb in portal.Union(socket.Concat(member), StringComparer.Ordinal).Append("unknown"))
        {
            var command = new AgentCommand(Guid.Empty, verb);
            string?[] errors =
            [
                (await daemon.Duties.Commands.ExecuteAsync(command)).Error,
                daemon.Control.Answer(new ControlRequest(verb), portal: "none").Error,
                daemon.Control.AnswerMember(command).Result.Error,
            ];
            Assert.Equal((verb, portal.Contains(verb), socket.Contains(verb), member.Contains(verb)),
                (verb, errors[0] != $"The agent of a does not support {verb}.", errors[1] != $"The agent does not support {verb}.",
                    errors[2] != $"{verb} cannot be relayed."));
        }
    }

    private static Link Link(int number) => new(number, $"eth{number}", new PhysicalAddress([2, 0, 0, 0, 0, (byte)number]), Up: true, Carrier: true, Loopback: false);

    private static IPAddress Address(int number) => new([10, 0, (byte)number, 50]);

    private static Group Group(int number) =>
        new() { Name = $"g{number}", Resources = [new IpResource { Name = $"ip{number}", Address = Address(number).ToString(), Interface = $"eth{number}" }] };

    private static IEnumerable<string> Stopped(AgentDaemon daemon) =>
        daemon.Events.Spooled().Where(e => e.Kind == EventKind.GroupStopping).Select(e => e.Data["group"]);

    private StateDirectory State(ClusterTopology? topology = null)
    {
        var state = StateDirectory.Open(_folder["a"]);
        state.WriteRevision(_samples.Revision(topology: topology));
        return state;
    }

    private AgentDaemon Daemon(StateDirectory state, MemoryKernel? kernel = null) =>
        new(new DaemonParts(state, _samples.Identity(), Incarnation: 1, kernel ?? new MemoryKernel(TimeProvider.System), new MemoryIpvs(), (_, _) => null, NullLoggerFactory.Instance));
}
