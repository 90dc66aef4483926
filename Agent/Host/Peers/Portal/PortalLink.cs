using System.Security.Cryptography;
using System.Text.Json;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Agent.Host.State.Events;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Remedies;
using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Client;
using Microsoft.Extensions.Logging;

namespace ClusterPortal.Agent.Host.Peers.Portal;

/// <summary>Keeps one connection to the portal, for ever: says hello, reports once a second and at each change, sends events until they are stored.</summary>
public sealed partial class PortalLink(
    AgentIdentity identity, PortalAddress portal, ECDsa key, EventLog events, PortalDuties duties,
    ILoggerFactory loggers, TimeProvider time)
{
    /// <summary>Messages stay under 60 kB; this leaves room for SignalR's own frame.</summary>
    private const int LargestBatch = 48 * 1024;

    private const int LongestBatch = 200;

    private static readonly TimeSpan ReportInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan ShortestReportInterval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(10);

    private readonly EndlessRetry _retry = new(TimeSpan.FromMilliseconds(100), TimeSpan.FromSeconds(5));
    private readonly ILogger _log = loggers.CreateLogger<PortalLink>();
    private readonly RevocationCheck _revocation = new(identity, portal, time);
    private bool _revoked;

    public bool Connected { get; private set; }

    /// <value>The portal's reason, while it refuses this agent.</value>
    public string? Refusal { get; private set; }

    /// <summary>Ends with the token alone.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        long failures = 0;
        string? said = null;
        while (!cancellationToken.IsCancellationRequested)
        {
            try
            {
                await ConnectedAsync(() => { failures = 0; said = Refusal = null; _revoked = false; }, cancellationToken);
            }
            catch (Exception e) when (IsTrouble(e))
            {
                if (cancellationToken.IsCancellationRequested)
                    return; // whatever failed: a restart closes the event log before it ends this link
                // SignalR puts its own words before the portal's.
                Refusal = e is HubException && e.Message.Split("HubException: ", 2) is [_, var why] ? why : null;
                if (e is HttpRequestException { StatusCode: System.Net.HttpStatusCode.Unauthorized })
                    Refusal = await WhyUnknownAsync(cancellationToken);
                var reason = portal.Trust.Refusal ?? Refusal ?? e.Message;
                if (await portal.Trust.FollowAsync(portal, identity.ClusterId, identity.PortalKey, cancellationToken))
                    LogNewKey(portal.Text, portal.Trust.Fingerprint ?? PortalFingerprint.None);
                else if (said != reason && e is HttpRequestException { StatusCode: System.Net.HttpStatusCode.Unauthorized })
                    LogNotEnrolled(portal.Text, said = reason);
                else if (said != reason && Refusal is not null)
                    LogRefused(portal.Text, said = reason);
                else if (said != reason)
                    LogAway(portal.Text, said = reason);
            }

            Connected = false;
            await Task.Delay(_retry.Delay(failures++), time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task<string> WhyUnknownAsync(CancellationToken cancellationToken)
    {
        if (await _revocation.AskAsync(duties.Held().Revision, cancellationToken) is { } revoked)
        {
            _revoked = true;
            duties.Judged(revoked);
        }

        return _revoked
            ? "The portal has revoked this agent. The node must be enrolled again: run "
                + $"\"clusterportal create node-command {identity.Node} --secret-file {identity.Node}.sh\", and then that file here."
            : "The portal does not accept this agent's identity. If it has lost the node or deleted the cluster, run "
                + $"\"{AdoptionCommand.For(identity.Cluster, identity.Node)}\", and then that file here. That stops nothing.";
    }

    private static bool IsTrouble(Exception e) => e is HttpRequestException or IOException or TimeoutException or HubException or OperationCanceledException
        or InvalidOperationException or System.Net.WebSockets.WebSocketException or JsonException or System.Net.Sockets.SocketException or AgentException;

    private async Task ConnectedAsync(Action connected, CancellationToken cancellationToken)
    {
        var signIn = new PortalSignIn(portal, identity.AgentId, key);
        await using var connection = PortalConnection.Create(portal, signIn.TokenAsync, loggers);
        using var lost = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        connection.Closed += async e =>
        {
            if (e is not null)
                LogLost(portal.Text, e.Message);
            try
            {
                await lost.CancelAsync();
            }
            catch (ObjectDisposedException)
            {
                // The client raises this event on a thread of its own, also after this method has returned.
            }
        };
        connection.On<RevisionEnvelope>(nameof(IAgentClient.ApplyRevision), duties.Revisions.ApplyRevision);
        connection.On<KeyRing>(nameof(IAgentClient.ApplyKeys), duties.Revisions.ApplyKeys);
        connection.On<AgentCommand, CommandResult>(nameof(IAgentClient.Execute), duties.Commands.ExecuteAsync);
        connection.On(nameof(IAgentClient.SetTargets), duties.SetTargets);
        var pacer = new ReportPacer();
        connection.On<ReportPace>(nameof(IAgentClient.SetPace), pacer.Follow);
        await connection.StartAsync(cancellationToken);
        var welcome = await HelloAsync(connection, lost.Token);
        LogConnected(portal.Text, welcome.Cluster, welcome.Node);
        Welcome(welcome);
        connected();
        Connected = true;
        // A backlog of events is read from the disk. If that hangs, a lost connection must still be made again.
        var token = lost.Token;
        var relating = duties.Signals is { } signals ? PortalClock.RelateAsync(connection, signals, time, token) : Task.CompletedTask;
        var reporting = ReportAsync(connection, pacer, token);
        var first = await Task.WhenAny(reporting, Task.Run(() => SendEventsAsync(connection, token), token));
        await lost.CancelAsync();
        await relating.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing); // it ends with the connection
        await first;
    }

    private async Task<AgentWelcome> HelloAsync(HubConnection connection, CancellationToken cancellationToken)
    {
        var hello = duties.Status.Hello() with { KeyGeneration = duties.Held().Keys?.Generation ?? 0, TakesPace = true };
        var welcome = await SayAsync(hello);
        if (welcome.WantsState)
            welcome = await SayAsync(hello with { State = duties.Held().Pack() });
        return welcome.WantsState ? throw new HubException("It did not take this node's revision and keys.") : welcome;

        Task<AgentWelcome> SayAsync(AgentHello said) =>
            connection.InvokeAsync<AgentWelcome>(nameof(IAgentHub.Hello), said, cancellationToken)
            .WaitAsync(AnswerTimeout, time, cancellationToken);
    }

    private void Welcome(AgentWelcome welcome)
    {
        events.Acknowledge(welcome.LastEventSequence);
        duties.Revisions.ApplyKeys(welcome.Keys);
        if (welcome.Revision is { } revision)
            duties.Revisions.ApplyRevision(revision);
        duties.Judged(new Core.Model.PortalAccepted());
    }

    private async Task ReportAsync(HubConnection connection, ReportPacer pacer, CancellationToken cancellationToken)
    {
        var (splitter, began, reportedAt) = (new ReportSplitter(), time.GetTimestamp(), time.GetTimestamp());
        while (true)
        {
            var whole = duties.Status.Report();
            var turn = pacer.Next(whole, time.GetElapsedTime(began));
            if (turn is ReportTurn.Alive)
                await Answered(connection.SendAsync(nameof(IAgentHub.Alive), cancellationToken));
            if (turn is ReportTurn.Report)
            {
                var (rows, report) = splitter.Split(whole, time.GetElapsedTime(reportedAt));
                reportedAt = time.GetTimestamp();
                foreach (var some in rows)
                    await Answered(connection.InvokeAsync(nameof(IAgentHub.Rows), some, cancellationToken));
                await Answered(connection.InvokeAsync(nameof(IAgentHub.Report), report, cancellationToken));
            }

            await Task.Delay(ShortestReportInterval, time, cancellationToken);
            await duties.Status.WaitForChangeAsync(ReportInterval - ShortestReportInterval, cancellationToken);
        }

        Task Answered(Task call) => call.WaitAsync(AnswerTimeout, time, cancellationToken);
    }

    private async Task SendEventsAsync(HubConnection connection, CancellationToken cancellationToken)
    {
        while (true)
        {
            var batch = events.Batch(LongestBatch, LargestBatch);
            if (batch.Count == 0)
            {
                await events.WaitAsync(ReportInterval, cancellationToken);
                continue;
            }

            var stored = await connection.InvokeAsync<long>(nameof(IAgentHub.Events), batch, cancellationToken).WaitAsync(AnswerTimeout, time, cancellationToken);
            events.Acknowledge(stored);
            if (stored < batch[0].Sequence)
                await Task.Delay(ReportInterval, time, cancellationToken); // its database is away
        }
    }

    [LoggerMessage(LogLevel.Information, "connected to the portal {Portal}, cluster {Cluster}, as {Node}")]
    private partial void LogConnected(string portal, string cluster, string node);

    [LoggerMessage(LogLevel.Information, "the portal {Portal} confirmed its new TLS key; the pinned fingerprint is now {Fingerprint}")]
    private partial void LogNewKey(string portal, string fingerprint);

    [LoggerMessage(LogLevel.Warning, "the connection to the portal {Portal} was lost: {Reason}")]
    private partial void LogLost(string portal, string reason);

    [LoggerMessage(LogLevel.Error, "{Portal}: {Reason} Until then the node gets no changes from the portal.")]
    private partial void LogNotEnrolled(string portal, string reason);

    [LoggerMessage(LogLevel.Error, "the portal {Portal} refuses this agent: {Reason} Retrying.")]
    private partial void LogRefused(string portal, string reason);

    [LoggerMessage(LogLevel.Warning, "the portal {Portal} is unreachable: {Reason} Retrying; the cluster keeps running without it.")]
    private partial void LogAway(string portal, string reason);
}
