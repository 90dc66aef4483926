using ClusterPortal.Server.Live.Failovers;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Failovers;

/// <summary>The record of a group's start beside what its client had. Times are milliseconds of the simulation.</summary>
internal sealed class ComparedMove
{
    /// <summary>A node's clock may be a hundredth off.</summary>
    private const double ClockRate = 1.02;

    private readonly GroupClient _client;
    private readonly ClusterEvent? _stop;
    private readonly bool _wasWitnessed;
    private readonly double _endMs;
    private readonly double _keepaliveMs;
    private readonly double _deadtimeMs;

    /// <param name="record">Null if the start is not recorded as a move, which books no downtime.</param>
    /// <param name="events">From the group's previous start to this one.</param>
    public ComparedMove(FailoverStory? record, GroupClient client, List<ClusterEvent> events, Timing timing)
    {
        Record = record;
        _client = client;
        _keepaliveMs = timing.KeepaliveMs;
        _deadtimeMs = timing.DeadtimeMs;
        _endMs = events[^1].Order / 1_000.0;
        _stop = Reboots.Among(events.Where(IsOwners)).FirstOrDefault() is { } reboot
            ? events.Find(e => IsStop(e) && e.Id < reboot.Id)
            : events.Find(IsStop);
        _wasWitnessed = events.Exists(e => e.Is(EventKind.NodeDead, "peer", client.Owner.Name)
            && Math.Abs((Silence.HeardAt(e) / 1_000.0) - Ms(client.LostAt)) <= _keepaliveMs);
        var startingMs = _endMs - (events[^1].Number("tookMs")!.Value * ClockRate) - 1;
        ClientMs = client.GapMs(TimeSpan.FromMilliseconds(startingMs).Ticks);
        Agreement = Judge();
        if (Agreement == Agreement.Wrong)
            Details = $"{record?.Cause} of {record?.DowntimeMs:0} ms, client {ClientMs:0} ms from {Ms(client.LostAt):0}"
                + Tell(events, client.Group.Name);
    }

    public FailoverStory? Record { get; }

    public double ClientMs { get; }

    public Agreement Agreement { get; }

    public string Details { get; } = "";

    private bool WasHardToHear => Ms(_client.ServedUnheardAt) >= Ms(_client.OwnerServedAt) - _keepaliveMs;

    /// <summary>The events that matter to a group, for a failed test.</summary>
    public static string Tell(List<ClusterEvent> events, string group) => string.Concat(events
        .Where(e => e.Said("group") == group || e.Kind is EventKind.NodeDead or EventKind.AgentStarted or EventKind.NodeFenced)
        .Select(e => $"; {e.Order / 1_000} {e.Node} {e.Kind} {string.Join(' ', e.Data.Values)}"));

    private static double Ms(long ticks) => TimeSpan.FromTicks(ticks).TotalMilliseconds;

    private bool IsOwners(ClusterEvent e) => e.Node == _client.Owner.Name;

    private bool IsStop(ClusterEvent e) =>
        IsOwners(e) && e.Kind is EventKind.GroupStopping or EventKind.GroupRestarting && e.Said("group") == _client.Group.Name;

    private Agreement Judge()
    {
        var recordedMs = Record?.DowntimeMs ?? 0;
        if (Record is { DowntimeMs: null })
            return WhyUnknown(Record);
        if (Math.Abs(recordedMs - ClientMs) <= _keepaliveMs)
            return Agreement.WithinKeepalive;
        var reason = recordedMs > ClientMs ? WhyLonger(_endMs - recordedMs) : WhyShorter();
        return reason == Agreement.Wrong && _client.WasEdited ? Agreement.Edited : reason;
    }

    private Agreement WhyUnknown(FailoverStory record)
    {
        if (Downtime.IsPlanned(record.Cause))
            return Agreement.OnPurpose;
        if (_stop is not null)
            return Agreement.Wrong;
        if (!_wasWitnessed)
            return Agreement.NoWitness;
        return WasHardToHear ? Agreement.UnheardBefore : Agreement.Wrong;
    }

    private Agreement WhyLonger(double recordedFromMs)
    {
        if (Ms(_client.ServedWithoutAgentAt) >= recordedFromMs)
            return Agreement.AgentOnly;
        if (Ms(_client.OtherServedAt) < _endMs - (_keepaliveMs / 2))
            return Agreement.OtherCopy;
        if (_stop is null)
            return Ms(_client.ServedUnheardAt) >= recordedFromMs ? Agreement.UnheardBefore : Agreement.Wrong;
        var stopMs = _stop.Order / 1_000.0;
        return stopMs - recordedFromMs <= _keepaliveMs && Ms(_client.OwnerServedAt) > stopMs ? Agreement.SlowStop : Agreement.Wrong;
    }

    private Agreement WhyShorter()
    {
        var lostMs = Ms(_client.LostAt);
        if (Ms(_client.ServedWithoutAgentAt) >= lostMs - _keepaliveMs)
            return Agreement.AgentOnly;
        if (_client.WasPowerLoss && WasHardToHear)
            return Agreement.UnheardBefore;
        if (_client.WasPowerLoss && ClientMs - Record?.DowntimeMs < _deadtimeMs && !_wasWitnessed)
            return Agreement.QuickReboot;
        var isBeforeStop = _stop is null || lostMs < _stop.Order / 1_000.0;
        return isBeforeStop && !_client.WasPowerLoss && !_client.WasEdited ? Agreement.NoticedLate : Agreement.Wrong;
    }
}
