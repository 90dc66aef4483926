using System.Net.WebSockets;
using ClusterPortal.Agent.Host.Cli;
using ClusterPortal.Agent.Host.Peers.Portal;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Agent.Host.State.Events;
using ClusterPortal.Shared.Contracts;
using Microsoft.AspNetCore.Http.Connections.Client;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterPortal.Agent.Host.Tests.Portal;

/// <summary>Enrolment and the hub connection over a Unix socket.</summary>
public sealed class PortalLinkTests : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private readonly TemporaryFolder _folder = new();
    private readonly Samples _samples = new();
    private readonly Guid _agentId = Guid.NewGuid();

    public void Dispose()
    {
        _folder.Dispose();
        _samples.Dispose();
    }

    [Fact]
    public async Task A_token_is_exchanged_for_an_identity_once()
    {
        await using var portal = Portal("p");
        var state = StateDirectory.Open(_folder["a"]);

        var identity = await Enrolment.EnrollAsync(state, PortalAddress.Parse(portal.Address), "once", "a", "agent", CancellationToken.None);

        Assert.Equal(_agentId, identity.AgentId);
        Assert.Equal(identity, StateDirectory.Open(_folder["a"]).ReadIdentity());
        var refused = await Assert.ThrowsAsync<AgentException>(
            () => Enrolment.EnrollAsync(StateDirectory.Open(_folder["b"]), PortalAddress.Parse(portal.Address), "once", "b", "agent", CancellationToken.None));
        Assert.Contains("The token was used already.", refused.Message, StringComparison.Ordinal);
        Assert.Empty(Directory.GetFiles(_folder["b"]));
    }

    [Fact]
    public async Task A_portal_that_is_not_there_is_said_with_what_to_do()
    {
        var refused = await Assert.ThrowsAsync<AgentException>(
            () => Enrolment.EnrollAsync(StateDirectory.Open(_folder["a"]), PortalAddress.Parse("unix:" + _folder["none"]), "once", "a", "agent", CancellationToken.None));
        Assert.Contains("Check the address", refused.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("unix:relative")]
    [InlineData("ftp://portal")]
    [InlineData("portal")]
    public void An_address_of_another_form_is_refused(string address) => Assert.Throws<AgentException>(() => PortalAddress.Parse(address));

    [Fact]
    public async Task It_signs_in_says_hello_reports_and_sends_events_until_they_are_stored()
    {
        await using var portal = Portal("p");
        portal.Stored = _ => 0; // its database is away
        var state = StateDirectory.Open(_folder["a"]);
        var identity = await Enrolment.EnrollAsync(state, PortalAddress.Parse(portal.Address), "once", "a", "agent", CancellationToken.None);
        using var key = state.ReadKey()!;
        using var events = new EventLog(() => EventSpool.Open(state.EventsFolder), new HybridClock(TimeProvider.System), TimeProvider.System, NullLogger<EventLog>.Instance);
        events.Open();
        events.Emit(EventKind.QuorumGained, EventSeverity.Info);
        var duties = new Duties();
        using var end = new CancellationTokenSource();
        var link = new PortalLink(identity, PortalAddress.Parse(portal.Address), key, events, duties.All,
            NullLoggerFactory.Instance, TimeProvider.System).RunAsync(end.Token);

        Assert.True(portal.Reports.TryTake(out var report, Patience));
        Assert.Equal("a", report!["node"]!.GetValue<string>());
        Assert.True(portal.Events.TryTake(out var first, Patience));
        Assert.Equal("quorum-gained", first![0]!["kind"]!.GetValue<string>());
        Assert.True(portal.Events.TryTake(out var again, Patience));
        Assert.Equal(first.ToJsonString(), again!.ToJsonString());
        portal.Stored = sequence => sequence;
        Assert.True(SpinWait.SpinUntil(() => events.Pending == 0, Patience));
        Assert.Equal(1, duties.Revision!.Number);
        Assert.Single(duties.Keys!.Keys);
        Assert.Empty(portal.Refused);
        await end.CancelAsync();
        await link.WaitAsync(Patience);
    }

    [Fact]
    public async Task The_portal_gets_an_observers_VIPs()
    {
        await using var portal = Portal("p");
        var address = PortalAddress.Parse(portal.Address);
        var state = StateDirectory.Open(_folder["a"]);
        var identity = await Enrolment.EnrollAsync(state, address, "once", "a", "agent", CancellationToken.None);
        using var key = state.ReadKey()!;
        using var events = new EventLog(
            () => EventSpool.Open(state.EventsFolder), new(TimeProvider.System), TimeProvider.System, NullLogger<EventLog>.Instance);
        events.Open();
        var duties = new Duties { CutOver = new() { Observing = true, Watch = new() } };
        using var end = new CancellationTokenSource();
        var link = new PortalLink(identity, address, key, events, duties.All, NullLoggerFactory.Instance, TimeProvider.System)
            .RunAsync(end.Token);

        Assert.True(portal.Reports.TryTake(out var report, Patience));
        Assert.Single(report!["addresses"]!.AsArray());
        Assert.NotNull(report["cutOver"]!["watch"]);

        await end.CancelAsync();
        await link.WaitAsync(Patience);
    }

    [Fact]
    public async Task It_comes_back_when_the_portal_does()
    {
        var state = StateDirectory.Open(_folder["a"]);
        var portal = Portal("p");
        var identity = await Enrolment.EnrollAsync(state, PortalAddress.Parse(portal.Address), "once", "a", "agent", CancellationToken.None);
        using var key = state.ReadKey()!;
        using var events = new EventLog(() => EventSpool.Open(state.EventsFolder), new HybridClock(TimeProvider.System), TimeProvider.System, NullLogger<EventLog>.Instance);
        events.Open();
        using var end = new CancellationTokenSource();
        var link = new PortalLink(identity, PortalAddress.Parse(portal.Address), key, events, new Duties().All,
            NullLoggerFactory.Instance, TimeProvider.System).RunAsync(end.Token);
        Assert.True(portal.Reports.TryTake(out _, Patience));

        var agentKey = portal.AgentKey;
        await portal.DisposeAsync();
        File.Delete(_folder["p"]);
        await using var other = Portal("next"); // out of the agent's reach until it knows the key
        other.AgentKey = agentKey;
        File.Move(_folder["next"], _folder["p"], overwrite: true);
        Assert.True(other.Reports.TryTake(out _, Patience));
        await end.CancelAsync();
        await link.WaitAsync(Patience);
    }

    [Fact]
    public async Task A_refused_sign_in_names_the_status_and_is_tried_again()
    {
        await using var portal = Portal("p");
        var (state, address) = (StateDirectory.Open(_folder["a"]), PortalAddress.Parse(portal.Address));
        var identity = await Enrolment.EnrollAsync(state, address, "once", "a", "agent", CancellationToken.None);
        using var key = state.ReadKey()!;
        var enrolled = portal.AgentKey;
        portal.AgentKey = _samples.Identity().PortalKey;

        var signIn = new PortalSignIn(address, _agentId, key);
        await using var hub = PortalConnection.Create(address, signIn.TokenAsync, NullLoggerFactory.Instance);
        var refused = await Assert.ThrowsAsync<HttpRequestException>(() => hub.StartAsync());
        Assert.Contains("401", Assert.IsType<WebSocketException>(refused.InnerException).Message, StringComparison.Ordinal);

        var time = TimeProvider.System;
        using var events = new EventLog(() => EventSpool.Open(state.EventsFolder), new HybridClock(time), time, NullLogger.Instance);
        events.Open();
        using var end = new CancellationTokenSource();
        var link = new PortalLink(identity, address, key, events, new Duties().All, NullLoggerFactory.Instance, time).RunAsync(end.Token);
        Assert.True(SpinWait.SpinUntil(() => portal.Refused.Count > 2, Patience));
        portal.AgentKey = enrolled;
        Assert.True(portal.Reports.TryTake(out _, Patience));
        await end.CancelAsync();
        await link.WaitAsync(Patience);
    }

    [Fact]
    public async Task A_failure_while_the_link_is_being_ended_does_not_escape()
    {
        await using var portal = Portal("p");
        var (state, address, time) = (StateDirectory.Open(_folder["a"]), PortalAddress.Parse(portal.Address), TimeProvider.System);
        var identity = await Enrolment.EnrollAsync(state, address, "once", "a", "agent", CancellationToken.None);
        using var key = state.ReadKey()!;
        using var events = new EventLog(() => EventSpool.Open(state.EventsFolder), new HybridClock(time), time, NullLogger.Instance);
        using var end = new CancellationTokenSource();
        var duties = new Duties
        {
            BeforeHello = () =>
            {
                end.Cancel();
                throw new ObjectDisposedException(nameof(EventLog));
            },
        };
        var link = new PortalLink(identity, address, key, events, duties.All, NullLoggerFactory.Instance, time).RunAsync(end.Token);
        Assert.Null(await Record.ExceptionAsync(() => link.WaitAsync(Patience)));
    }

    [Fact]
    public void The_transport_does_not_log_every_failed_attempt()
    {
        using var loggers = AgentLogging.Create(TimeProvider.System);
        Assert.False(loggers.CreateLogger<HttpConnection>().IsEnabled(LogLevel.Error));
        Assert.True(loggers.CreateLogger<PortalLink>().IsEnabled(LogLevel.Warning));
    }

    private FakePortal Portal(string name) => new(_folder[name])
    {
        Enrolled = new EnrollResponse(_agentId, _samples.ClusterId, "lab", "a", _samples.Identity().PortalKey, Samples.Keys()),
        Welcome = new AgentWelcome("lab", "a", Samples.Keys(), _samples.Revision(), 0),
    };

    private sealed class Duties : IStatusSource, IRevisionReceiver, ICommandExecutor
    {
        public PortalDuties All => new(this, this, this);

        public RevisionEnvelope? Revision { get; private set; }

        public KeyRing? Keys { get; private set; }

        public Action? BeforeHello { get; init; }

        public CutOverReport? CutOver { get; init; }

        public AgentHello Hello()
        {
            BeforeHello?.Invoke();
            return new("1", "2", 0, "");
        }

        public void ApplyRevision(RevisionEnvelope revision) => Revision = revision;

        public void ApplyKeys(KeyRing keys) => Keys = keys;

        public Task<CommandResult> ExecuteAsync(AgentCommand command) => Task.FromResult(new CommandResult(true));

        public NodeReport Report() => new()
        {
            Node = "a",
            Incarnation = "2",
            Sequence = 1,
            At = DateTimeOffset.UnixEpoch,
            AgentVersion = "1",
            Addresses = [new() { Address = "192.0.2.100", Set = true, GateOpen = true }],
            CutOver = CutOver,
        };

        public Task WaitForChangeAsync(TimeSpan longest, CancellationToken cancellationToken) => Task.Delay(longest, cancellationToken);
    }
}
