using System.Net;
using System.Net.NetworkInformation;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Host.State.Events;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Networking;
using Microsoft.Extensions.Logging;

namespace ClusterPortal.Agent.Host.Vips;

/// <summary>
/// Asks the neighbours, on a thread of its own, who else answers for an address that this node holds: a real server that is not quiet about
/// it, a machine outside of the cluster. Then the address is announced again, so that clients come back, and the finding is told.
/// The other half of a split would do the same, so it is left to <see cref="SharedVips"/>.
/// </summary>
public sealed partial class DuplicateWatch(IKernel kernel, AddressKeeper keeper, LeaseClock lease, EventLog events, ILogger<DuplicateWatch> log) : IDisposable
{
    /// <summary>Answers counted when they came within it: a neighbour's takes less than a millisecond.</summary>
    private static readonly TimeSpan AnswerWait = TimeSpan.FromMilliseconds(200);

    /// <summary>How often an address found alone is asked about, at most.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    /// <summary>A stranger must answer twice, this far apart: in a handover two nodes may answer one question, each at its time.</summary>
    private static readonly TimeSpan Confirmation = TimeSpan.FromSeconds(1);

    /// <summary>Addresses asked about in one of the <see cref="ArpSlots"/>. More take turns.</summary>
    private const int MostPerRound = 2;

    /// <summary>A node that has lost its peer asks every second, to notice a split and its end soon.</summary>
    private const int MostPerLoneRound = 64;

    /// <summary>After so long without a sign of the peer it is off, perhaps for days, and a few VIPs stand for all.</summary>
    private static readonly TimeSpan LoneSearch = TimeSpan.FromSeconds(40);

    private readonly Worker _worker = new("neighbours");
    private readonly Queue<InterfaceAddress> _turns = new();
    private readonly HashSet<InterfaceAddress> _suspects = [];
    private readonly Dictionary<InterfaceAddress, string> _told = [];
    private IReadOnlyList<string> _warnings = [];
    private Instant _turnAt = Instant.Past;
    private Instant _peerSeenAt = LeaseClock.Now;

    /// <summary>Words for the report, e.g. <c>duplicate-address 10.0.0.50: 02:00:00:00:00:07</c>. Readable from any thread.</summary>
    public IReadOnlyList<string> Warnings => [.. Volatile.Read(ref _warnings), .. Foreign?.Warnings ?? [], .. Networks?.Warnings ?? []];

    /// <summary>The duplicates on this host itself, which no probe finds.</summary>
    internal ForeignAddresses? Foreign { get; init; }

    /// <summary>Shares this thread, because it looks at the same addresses.</summary>
    internal VipNetworks? Networks { get; init; }

    internal SharedVips? Split { get; init; }

    internal Func<InterfaceAddress, bool> CanBeProbed { get; init; } = _ => true;

    public void Start()
    {
        _worker.Post(Ask);
        if (Foreign is { } foreign)
            _worker.PostAt(LeaseClock.Now + Confirmation, () => Look(foreign));
        if (Networks is { } networks)
            _worker.Post(() => Look(networks));
    }

    public void Dispose() => _worker.Dispose();

    private void Look(ForeignAddresses foreign)
    {
        foreign.Look();
        _worker.PostAt(LeaseClock.Now + (foreign.NeedsConfirmation ? Confirmation : Interval), () => Look(foreign));
    }

    private void Look(VipNetworks networks)
    {
        networks.Look();
        _worker.PostAt(LeaseClock.Now + Confirmation, () => Look(networks));
    }

    private void Ask()
    {
        if (Split is not { IsAlone: true, Claims: [] })
            _peerSeenAt = LeaseClock.Now;
        List<InterfaceAddress> round = _suspects.Count > 0 ? [.. _suspects]
            : Split is { IsAlone: true } ? NextTurn(LeaseClock.Now < _peerSeenAt + LoneSearch ? MostPerLoneRound : MostPerRound)
            : LeaseClock.Now >= _turnAt ? [.. NextTurn(MostPerRound).Union(_told.Keys.Take(MostPerLoneRound))] : [];
        foreach (var same in round.GroupBy(a => a.Interface, StringComparer.Ordinal))
        {
            var answers = Answers(same.Key, lease.Holds ? [.. same.Select(a => a.Address)] : []);
            var defended = Split?.Take([.. same], answers) ?? [.. same];
            Judge([.. same], defended.Select(a => a.Address).Distinct().Where(answers.Contains)
                .ToDictionary(address => address, address => AddressProbe.Describe(answers[address])));
        }

        Split?.EndRound();
        foreach (var gone in _told.Keys.Concat(_suspects).Where(a => !keeper.Serves(a)).ToList())
            Forget(gone);
        Volatile.Write(ref _warnings,
            [.. _told.Take(AddressEvents.MostListed)
                .Select(told => NodeWarning.Of(NodeWarning.DuplicateAddress, $"{told.Key.Address}: {told.Value}"))]);
        var next = LeaseClock.Now + Confirmation;
        _worker.PostAt(_suspects.Count > 0 || Split is { IsAlone: true } ? next : Instant.Min(next, _turnAt), Ask);
    }

    private List<InterfaceAddress> NextTurn(int most)
    {
        if (_turns.Count == 0)
        {
            foreach (var address in keeper.Held.Where(CanBeProbed))
                _turns.Enqueue(address);
        }

        var round = new List<InterfaceAddress>();
        while (round.Count < most && _turns.TryDequeue(out var address))
        {
            if (keeper.Serves(address))
                round.Add(address);
        }

        _turnAt = ArpSlots.NextSearch(_turns.Count > 0 ? LeaseClock.Now : LeaseClock.Now + (Interval / 2));
        return round;
    }

    private void Judge(List<InterfaceAddress> asked, Dictionary<IPAddress, string> strangers)
    {
        var confirmed = new List<InterfaceAddress>();
        foreach (var address in asked)
        {
            // Handed over while the neighbours were asked: then the new owner's answer is as it should be.
            if (!strangers.ContainsKey(address.Address) || !lease.Holds || !keeper.Serves(address))
                Forget(address);
            else if (_suspects.Remove(address) || _told.ContainsKey(address))
                confirmed.Add(address);
            else
                _suspects.Add(address);
        }

        if (confirmed.Count > 0)
            keeper.AnnounceOnce(confirmed);
        var news = confirmed.FindAll(a => _told.GetValueOrDefault(a) != strangers[a.Address]);
        foreach (var address in news)
            _told[address] = strangers[address.Address];
        foreach (var same in news.GroupBy(a => strangers[a.Address], StringComparer.Ordinal))
            AddressEvents.Emit(events, EventKind.DuplicateAddress, EventSeverity.Error, same, ("hardware", same.Key));
    }

    private void Forget(InterfaceAddress address)
    {
        _suspects.Remove(address);
        _told.Remove(address);
    }

    /// <summary>For each address that others answer for, their hardware addresses.</summary>
    private ILookup<IPAddress, PhysicalAddress> Answers(string name, IReadOnlyList<IPAddress> addresses)
    {
        try
        {
            return kernel.Announcer.LookUp(name, addresses, AnswerWait);
        }
        catch (KernelException e)
        {
            LogRefused(e.Message); // its cable is out, or it has just gone
            return Array.Empty<IPAddress>().ToLookup(address => address, _ => PhysicalAddress.None);
        }
    }

    [LoggerMessage(LogLevel.Debug, "cannot check for duplicate addresses: {Reason}")]
    private partial void LogRefused(string reason);
}
