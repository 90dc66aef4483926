using System.Globalization;
using System.Net;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Host.State.Events;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Contracts;
using Microsoft.Extensions.Logging;

namespace ClusterPortal.Agent.Host.Vips;

/// <summary>
/// When gratuitous ARP and neighbour advertisements are sent: a burst, then repeats at growing intervals, then periodically.
/// Used by the keeper's thread alone.
/// </summary>
internal sealed partial class AddressAnnouncements(IKernel kernel, LeaseClock lease, EventLog events, Worker worker, ILogger log)
{
    /// <summary>Repeats are paced: this many addresses every <see cref="Pace"/>. The first announcement of a series is not.</summary>
    private const int PacedAddresses = 32;

    private static readonly TimeSpan Pace = TimeSpan.FromMilliseconds(10);


    /// <summary>With the wait for its slot, this makes 20 s.</summary>
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(18);

    /// <summary>Between the packets of a burst (ms): neighbours that were busy hear one of them.</summary>
    private static readonly int[] BurstDelays = [5, 10, 20, 50, 100, 200, 500, 1_000];

    /// <summary>Between the repeats (s). They outlast the 30 s for which classic spanning tree blocks a port that has come up.</summary>
    private static readonly int[] RepeatDelays = [1, 1, 1, 1, 1, 2, 3, 5, 5, 5, 5, 5];

    /// <summary>An entry whose address has another time by now is dropped when it is due, within <see cref="Period"/>.</summary>
    private readonly PriorityQueue<HeldAddress, long> _due = new();

    /// <summary>Those whose periodic announcement is due. One is sent in each of the <see cref="ArpSlots"/>.</summary>
    private readonly Queue<(HeldAddress Address, Instant At)> _waiting = new();
    private Instant _wakeAt = Instant.Never;
    private Instant _pausedUntil = Instant.Past;

    /// <value>The VIPs whose series go on without packets.</value>
    public IReadOnlySet<IPAddress> Quiet { get; set; } = new HashSet<IPAddress>();

    /// <summary>Announces at once and starts a new series.</summary>
    public void Begin(IReadOnlyList<HeldAddress> addresses)
    {
        foreach (var address in addresses)
            address.Announced = 0;
        Report(Advance(addresses), address => address.Service?.Burst ?? 1);
    }

    /// <summary>One announcement beside the series.</summary>
    public void Once(IReadOnlyList<HeldAddress> addresses) => Report(Send(addresses), _ => 1);

    /// <summary>Goes on with the periodic announcements of another process.</summary>
    public void Resume(IReadOnlyList<HeldAddress> addresses)
    {
        foreach (var address in addresses)
        {
            address.Announced = (address.Service?.Burst ?? 1) + RepeatDelays.Length;
            Schedule(address, LeaseClock.Now + Period);
        }

        Wake();
    }

    private static TimeSpan Delay(int sent, int burst) =>
        sent < burst ? TimeSpan.FromMilliseconds(BurstDelays[Math.Min(sent, BurstDelays.Length) - 1])
        : sent - burst < RepeatDelays.Length ? TimeSpan.FromSeconds(RepeatDelays[sent - burst])
        : Period;

    private List<HeldAddress> Advance(IReadOnlyList<HeldAddress> addresses)
    {
        var sent = Send(addresses);
        var now = LeaseClock.Now;
        foreach (var address in addresses)
        {
            if (address.Service is { } service)
                Schedule(address, now + Delay(++address.Announced, service.Burst));
        }

        if (addresses.Count >= PacedAddresses)
            _pausedUntil = now + Pace;
        Wake();
        return sent;
    }

    private void Schedule(HeldAddress address, Instant at)
    {
        address.AnnounceAt = at;
        _due.Enqueue(address, at.Ticks);
    }

    private void Wake()
    {
        if (!_due.TryPeek(out _, out var next))
            return;
        var at = Instant.Max(new Instant(next), _pausedUntil);
        if (at >= _wakeAt)
            return;
        _wakeAt = at;
        worker.PostAt(at, () =>
        {
            if (_wakeAt == at) // else an earlier wake-up has replaced this one
                Repeat();
        });
    }

    private void Repeat()
    {
        _wakeAt = Instant.Never;
        var now = LeaseClock.Now;
        var due = new List<HeldAddress>();
        while (due.Count < PacedAddresses && _due.TryPeek(out var address, out var at) && at <= now.Ticks)
        {
            _due.Dequeue();
            if (address.AnnounceAt.Ticks != at || address.Service is not { } service)
                continue;
            if (Delay(address.Announced, service.Burst) < Period)
                due.Add(address);
            else
                Enqueue(address);
        }

        Advance(due);
    }

    private void Enqueue(HeldAddress address)
    {
        _waiting.Enqueue((address, address.AnnounceAt));
        if (_waiting.Count == 1)
            worker.PostAt(ArpSlots.NextAnnouncement(LeaseClock.Now), Refresh);
    }

    private void Refresh()
    {
        while (_waiting.TryDequeue(out var next))
        {
            if (next.Address.AnnounceAt != next.At || next.Address.Service is null)
                continue;
            Advance([next.Address]);
            break;
        }

        if (_waiting.Count > 0)
            worker.PostAt(ArpSlots.NextAnnouncement(LeaseClock.Now), Refresh);
    }

    private List<HeldAddress> Send(IReadOnlyList<HeldAddress> addresses)
    {
        var sent = new List<HeldAddress>();
        foreach (var same in addresses.Where(Allowed).GroupBy(a => a.Address.Interface, StringComparer.Ordinal))
        {
            var byAddress = same.DistinctBy(a => a.Address.Address).ToDictionary(a => a.Address.Address);
            try
            {
                kernel.Announcer.Announce(same.Key, [.. byAddress.Keys], address => Allowed(byAddress[address]));
                sent.AddRange(same);
            }
            catch (KernelException e)
            {
                LogRefused(log, e.Message); // the next repeat makes up for it
            }
        }

        return sent;
    }

    // Asked before each packet: a thread that was held up must not announce an address that may be elsewhere by now.
    private bool Allowed(HeldAddress address) =>
        address is { Service: not null, MissingSince: null } && !RouteClaims.IsRouted(address.Address) && lease.Holds
        && !Quiet.Contains(address.Address.Address);

    private void Report(List<HeldAddress> sent, Func<HeldAddress, int> count)
    {
        foreach (var same in sent.GroupBy(count, a => a.Address))
            AddressEvents.Emit(events, EventKind.ArpSent, EventSeverity.Info, same,
                ("count", same.Key.ToString(CultureInfo.InvariantCulture)));
    }

    [LoggerMessage(LogLevel.Warning, "the kernel refused: {Refusal}")]
    private static partial void LogRefused(ILogger log, string refusal);
}
