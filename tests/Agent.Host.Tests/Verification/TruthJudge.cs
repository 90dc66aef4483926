using System.Diagnostics;
using System.Net;
using System.Net.Sockets;

namespace ClusterPortal.Agent.Host.Tests.Verification;

/// <summary>
/// Compares a cluster's status with what a client gets. The client has its own host and shares no code with the agent.
/// </summary>
internal sealed class TruthJudge(TruthCluster cluster, bool hasCheck) : IDisposable
{
    /// <summary>The time within which the status must follow the client, in either direction.</summary>
    public static readonly TimeSpan Detection = TimeSpan.FromMilliseconds(TruthCluster.DeadtimeMs + 5_000);

    private static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(700);

    private readonly NamespaceThread _client = new(cluster.Network.Host(cluster.Network.Client));
    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private bool _answered = true;
    private TimeSpan _changedAt = -Detection;
    private TimeSpan _lookedAt;

    /// <summary>Causes the fault, keeps it beyond the detection time, ends it, and waits until client and status have recovered.</summary>
    public TruthScore Try(TruthFault fault)
    {
        var score = new TruthScore();
        var end = fault.Begin(cluster);
        var began = _lookedAt = _clock.Elapsed;
        Wait.Until(() => Look(score) is var _ && _lookedAt - began > Detection + TimeSpan.FromSeconds(1.5), () => "", pauseMs: 200);
        end();
        cluster.ForgetNeighbours();
        Wait.Until(() => Look(score), () => $"no recovery from \"{fault.Name}\"\n{cluster.Status()}\n{cluster.Logs()}", pauseMs: 200);

        // Client and status agree again, so the next fault cannot use this one's detection time.
        _changedAt = _clock.Elapsed - Detection;
        return score;
    }

    public void Dispose() => _client.Dispose();

    /// <summary>True: the client is answered, and the status has no critical problem.</summary>
    private bool Look(TruthScore score)
    {
        var asked = _clock.Elapsed;
        var answered = _client.Run(() => Get(cluster.Vip));
        if (answered != _answered)
            (_answered, _changedAt) = (answered, asked);
        var now = _clock.Elapsed;
        var status = cluster.Status();
        var (isCritical, span) = (status.Contains("critical:", StringComparison.Ordinal), now - _lookedAt);

        // Without a client check, an outage that spares ARP looks like a firewall that only drops ping, which is a warning.
        isCritical |= !hasCheck && status.Contains($"{cluster.Vip} may not be served", StringComparison.Ordinal);
        _lookedAt = now;
        score.Outage += answered ? TimeSpan.Zero : span;
        if (status.Length == 0 || isCritical != answered)
            return answered && status.Length > 0;
        var late = TimeSpan.FromTicks(Math.Clamp((now - _changedAt - Detection).Ticks, 0, span.Ticks));
        if (answered)
            (score.FalseAlarm, score.LateFalseAlarm) = (score.FalseAlarm + span, score.LateFalseAlarm + late);
        else
            (score.Unreported, score.LateUnreported) = (score.Unreported + span, score.LateUnreported + late);
        score.WrongStatus ??= late > TimeSpan.Zero ? status : null;
        return false;
    }

    private static bool Get(IPAddress vip)
    {
        using var socket = new Socket(vip.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { Blocking = false };
        try
        {
            try
            {
                socket.Connect(vip, 80);
            }
            catch (SocketException e) when (e.SocketErrorCode is SocketError.WouldBlock or SocketError.InProgress)
            {
                if (!socket.Poll(Patience, SelectMode.SelectWrite))
                    return false;
            }

            socket.Send("GET / HTTP/1.0\r\n\r\n"u8);
            var (page, length) = (new byte[1_024], 0);
            while (socket.Poll(Patience, SelectMode.SelectRead) && socket.Receive(page.AsSpan(length)) is > 0 and var got)
                length += got;
            return page.AsSpan(0, length).EndsWith("served\n"u8);
        }
        catch (SocketException)
        {
            return false;
        }
    }
}

/// <summary>How long the status was wrong during one fault. The late parts are those beyond the detection time.</summary>
internal sealed class TruthScore
{
    public TimeSpan Outage { get; set; }

    public TimeSpan Unreported { get; set; }

    public TimeSpan LateUnreported { get; set; }

    public TimeSpan FalseAlarm { get; set; }

    public TimeSpan LateFalseAlarm { get; set; }

    /// <value>The first one that was late.</value>
    public string? WrongStatus { get; set; }
}
