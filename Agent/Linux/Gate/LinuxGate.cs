using System.Net;
using ClusterPortal.Agent.Linux.Interop;
using ClusterPortal.Agent.Linux.Netlink;
using ClusterPortal.Agent.Linux.Time;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Linux.Gate;

/// <summary>
/// The VIP filter in two layers, either of which drops a packet: nftables covers every interface, and eBPF outlasts a firewall reload.
/// Where eBPF suffices, nftables sees only ARP (<see cref="Dormancy"/>). This class holds the state from which both are written.
/// </summary>
internal sealed class LinuxGate : IGate, IDisposable
{
    // Taken in this order. The first is held while waiting for the kernel's network lock, the second while waiting for other programs'
    // nftables transactions. The third guards the lease's end alone, and is the only one that a renewal takes.
    private readonly Lock _hostLock = new();
    private readonly Lock _stateLock = new();
    private readonly Lock _leaseLock = new();
    private readonly Func<long> _clock;
    private readonly HashSet<IPAddress> _open = [];
    private readonly NetlinkClient _route = new(NetlinkConstants.Route);
    private readonly IpsecPolicies _ipsec = new();
    private readonly GateAttachments _attachments;
    private readonly NftRenewer _renewer;
    private readonly Dormancy _dormancy;
    private readonly NetlinkSocket? _socket;
    private readonly NftGate? _nft;
    private readonly GateNotices? _notices;
    private readonly BpfGate? _bpf;
    private readonly string? _bpfRefusal;
    private volatile GatePlan? _plan;
    private HostSurvey _host = HostSurvey.Empty;
    private GateLayout _layout = GateLayout.Empty;
    private IReadOnlyList<int> _ports = [];
    private long _end;
    private volatile bool _anyOpen;
    private volatile KernelException? _renewalRefused;
    private bool _listsClosed;
    private bool _tablesStale;
    private bool _hostStale;
    private bool _removed;
    private int _loadsSeen;
    private long _nextBlindRemoval;

    /// <param name="clock">Stands in for <see cref="BootClock.Ticks"/>.</param>
    /// <param name="bpf">False: nftables alone, as where eBPF is refused.</param>
    /// <param name="tcx">False: tc filters, as before Linux 6.6.</param>
    /// <param name="isTaken">Another agent has the filter. This one then acts as on a kernel without it.</param>
    public LinuxGate(Func<long>? clock = null, bool bpf = true, bool tcx = true, bool isTaken = false)
    {
        _clock = clock ?? (() => BootClock.Ticks);
        _attachments = new GateAttachments(_route, _clock, tcx);
        _renewer = new NftRenewer(RenewTables);
        _dormancy = new Dormancy(hooked => _plan is not null && Nft.SetHooks(hooked, End));
        if (isTaken)
        {
            _bpfRefusal = "another agent on this host uses it";
            return;
        }

        try
        {
            var wire = new NetlinkWire(NetlinkConstants.Netfilter, groups: 0);
            _socket = new NetlinkSocket(wire);
            var nft = new NftGate(_socket, _clock, _open, _dormancy.NoteHooks);
            if (!nft.Probe())
                return;
            (_notices, _nft) = (new GateNotices(wire.Port), nft);
            _bpf = bpf ? new BpfGate() : null;
        }
        catch (KernelException e) when (Supported || e.Errno == Errno.ProtocolNotSupported)
        {
            _bpfRefusal = e.Message;
        }
    }

    public bool Supported => _nft is not null;

    public string? Limitation => _bpfRefusal ?? _attachments.Refusal;

    private long End => Volatile.Read(ref _end);

    private NftGate Nft => _nft ?? throw new KernelException("install the VIP filter", Errno.NotSupported);

    public void Adopt(IReadOnlyList<IPAddress> addresses, long leaseEnd)
    {
        lock (_stateLock)
        {
            _open.UnionWith(addresses);
            _anyOpen = _open.Count > 0;
            SetEnd(leaseEnd);
        }
    }

    public void Install(GatePlan plan)
    {
        if (_plan is not null)
        {
            Apply(plan, null, rewrite: false);
            return;
        }

        lock (_hostLock)
        {
            _ = Nft;
            _notices!.TakeTableChange(); // by the process before this one
            _hostStale = true;
            _renewer.Start();
            try
            {
                FollowHost(plan, rewrite: true);
            }
            catch (KernelException)
            {
                _notices.Wake(); // the next repair tries again
                throw;
            }
        }
    }

    public void GuardPorts(IReadOnlyList<int> ports)
    {
        lock (_stateLock)
        {
            _ports = ports;
            if (_plan is not null)
                Apply(null, null, rewrite: false);
        }
    }

    public void KeepAwake(bool isAdding)
    {
        lock (_stateLock)
            _dormancy.KeepAwake(isAdding);
    }

    public void Stage(IReadOnlyList<IPAddress> addresses)
    {
        lock (_stateLock)
        {
            if (_plan is not null && !_anyOpen)
                Nft.Stage([.. addresses.Where(_layout.Vips.ContainsKey)]);
        }
    }

    public bool Open(IReadOnlyList<IPAddress> addresses, long leaseEnd)
    {
        lock (_stateLock)
        {
            var now = _clock();
            var first = _open.Count == 0;
            if (leaseEnd < now + GateLease.Shortest.Ticks || (!first && now >= End))
                return false;
            var added = addresses.Where(address => _layout.Vips.ContainsKey(address) && _open.Add(address)).ToList();
            _anyOpen = _open.Count > 0;
            SetEnd(leaseEnd);
            _bpf?.SetOpen(added, open: true);
            Nft.Open(added, first, leaseEnd);
            _renewalRefused = null;
            return _clock() < leaseEnd;
        }
    }

    public bool Renew(long leaseEnd)
    {
        if (!_anyOpen)
            return true;
        if (_renewalRefused is { } refusal)
            throw new KernelException(refusal.Asked, refusal.Errno, refusal.Explanation);
        if (_clock() >= End)
            return false;
        SetEnd(leaseEnd);
        _renewer.Ask();
        return true;
    }

    public void Close(IReadOnlyList<IPAddress> addresses)
    {
        lock (_stateLock)
        {
            try
            {
                if (addresses.Any(_open.Contains))
                    _dormancy.Wake(); // first, because the agent may hang between the two
            }
            finally
            {
                CloseInBothLayers(addresses);
            }
        }
    }

    public void WaitForChange(CancellationToken cancellationToken)
    {
        if (_notices is null)
            cancellationToken.WaitHandle.WaitOne();
        else
            _notices.Wait(BootClock.Ticks + Dormancy.Interval.Ticks, cancellationToken);
    }

    public Sentence? Repair()
    {
        if (_notices is null)
            return null;
        lock (_hostLock)
        {
            var change = _notices.TakeTableChange();
            _hostStale |= _notices.TakeHostChange();
            if (_plan is null)
            {
                if (_removed)
                    RemoveLoadedTables();
                return null;
            }

            if (change != TableChange.None || Volatile.Read(ref _tablesStale))
                Apply(null, null, rewrite: true);
            var bared = ReviewHost();
            return change switch
            {
                TableChange.Deleted => (Sentence)$"its nftables table was deleted",
                TableChange.Changed => (Sentence)$"its nftables table was changed",
                _ => bared is null ? null : (Sentence)$"its tc filter on {bared} was removed",
            };
        }
    }

    public void Remove()
    {
        lock (_hostLock)
        {
            lock (_stateLock)
            {
                (_plan, _layout, _anyOpen) = (null, GateLayout.Empty, false);
                (_removed, _loadsSeen) = (true, _notices?.Loads ?? 0);
                _open.Clear();
                Nft.Remove();
                Nft.RemoveFormerTable();
            }

            _attachments.Follow(HostSurvey.Read(_route).Links, homes: [], programs: null);
        }
    }

    public void Release()
    {
        lock (_hostLock)
        {
            lock (_stateLock)
            {
                WakeForNextProcess();
                RenewTables(); // the last renewal has to last until the next process makes one
                (_plan, _anyOpen, _removed) = (null, false, false);
            }
        }
    }

    public void Dispose()
    {
        _anyOpen = false;
        _renewer.Dispose();
        lock (_hostLock)
        {
            (_plan, _removed) = (null, false);
            lock (_stateLock)
            {
                lock (_leaseLock)
                    _bpf?.Dispose(); // unmaps the memory that is written under either lock
            }

            _notices?.Dispose();
            _socket?.Dispose();
            _route.Dispose();
            _ipsec.Dispose();
            _attachments.Dispose();
        }
    }

    private void CloseInBothLayers(IReadOnlyList<IPAddress> addresses)
    {
        var closed = addresses.Where(_open.Remove).ToList();
        _anyOpen = _open.Count > 0;
        if (closed.Count == 0)
            return;
        try
        {
            _bpf?.SetOpen(closed, open: false);
        }
        finally
        {
            if (Nft.Close(closed, End))
            {
                _listsClosed = true;
                _renewer.Ask();
            }
        }
    }

    // Until that process has attached programs of its own, it can close a VIP only in nftables.
    private void WakeForNextProcess()
    {
        try
        {
            _dormancy.Wake();
        }
        catch (KernelException)
        {
            // The handover goes on: the next process writes new tables, and reports it if the kernel refuses those too.
        }
    }

    private void SetEnd(long end)
    {
        lock (_leaseLock)
        {
            Volatile.Write(ref _end, end);
            _bpf?.SetLeaseEnd(end);
        }
    }

    private void RenewTables()
    {
        lock (_stateLock)
        {
            try
            {
                if (_plan is not null && _anyOpen)
                    Nft.Renew(End);
                else if (_plan is not null && _listsClosed)
                    Nft.ClearOpenSets();
                _listsClosed = false;
                _renewalRefused = null;
            }
            catch (KernelException e)
            {
                _renewalRefused = e;
            }
        }
    }

    // A saved rule set would block the VIPs for good on a node that no longer filters them. Tables that nft(8) did not write may be those
    // of another cluster's agent, and the two must not fight: hence the pause where notifications were lost and the author is unknown.
    private void RemoveLoadedTables()
    {
        var loads = _notices!.Loads;
        if (loads == _loadsSeen && (!_notices.Overflowed || _clock() < _nextBlindRemoval))
            return;
        lock (_stateLock)
            Nft.Remove();
        if (loads == _loadsSeen)
            _nextBlindRemoval = _clock() + TimeSpan.TicksPerMinute;
        _loadsSeen = loads;
    }

    /// <summary>Follows the host if it has changed, and decides whether the table is dormant. Any error wakes it.</summary>
    /// <returns>As <see cref="FollowHost"/>.</returns>
    private string? ReviewHost()
    {
        var suffices = false;
        try
        {
            var changed = _hostStale || _attachments.AreStale();
            var bared = changed ? FollowHost(null, rewrite: false) : null;
            suffices = EbpfSuffices(changed);
            return bared;
        }
        finally
        {
            lock (_stateLock)
                _dormancy.Review(suffices, _clock());
        }
    }

    // A node without an open VIP stays awake, so that a takeover has nothing to wake. So does one on which a closed VIP is set:
    // the eBPF programs take that VIP's packets on other interfaces than its own for traffic that the host only routes.
    private bool EbpfSuffices(bool hostChanged)
    {
        HashSet<IPAddress> mayBeSet = [];
        lock (_stateLock)
        {
            if (_bpf is null || !_anyOpen || _layout.NeedsBothLayers)
                return false;
            if (hostChanged || !_dormancy.IsDormant)
                mayBeSet.UnionWith(_layout.Vips.Keys.Where(vip => !_open.Contains(vip)));
        }

        return _attachments.SeeEveryPacket() && !_ipsec.MayExist() && !HostSurvey.IsAnySet(_route, mayBeSet);
    }

    /// <param name="plan">Null in a repair.</param>
    /// <returns>An interface from which another program had removed the eBPF programs.</returns>
    private string? FollowHost(GatePlan? plan, bool rewrite)
    {
        var host = _host;
        try
        {
            host = HostSurvey.Read(_route);
        }
        finally
        {
            Apply(plan, host, rewrite); // also by what was known before: any filter is better than none
        }

        _attachments.Notice(host.Links);
        var links = plan is null ? host.Links : FirstLinks(host);
        var bared = _attachments.Follow(links, Homes(), _bpf);
        _hostStale = links.Count < host.Links.Count;
        if (_hostStale)
            _notices!.Wake();
        return bared;
    }

    // An installation holds up the heartbeats, so on a host with many interfaces it leaves most of them to the repair that follows.
    private List<HostLink> FirstLinks(HostSurvey host)
    {
        const int mostBesideHomes = 16;
        return [.. Homes().Union(host.Links.Take(mostBesideHomes))];
    }

    private HashSet<HostLink> Homes()
    {
        lock (_stateLock)
            return [.. _layout.Vips.Values.Select(vip => vip.Home).OfType<HostLink>()];
    }

    /// <summary>Brings both layers up to date with a new plan or survey; null keeps the last one.</summary>
    private void Apply(GatePlan? plan, HostSurvey? host, bool rewrite)
    {
        lock (_stateLock)
        {
            var current = _plan = plan ?? _plan!;
            _host = host ?? _host;
            var layout = GateLayout.Of(current, _host) with { Ports = _ports };
            _tablesStale |= rewrite || !layout.SameRules(_layout);
            _layout = layout;
            _open.RemoveWhere(address => !layout.Vips.ContainsKey(address));
            _anyOpen = _open.Count > 0;
            if (_tablesStale)
                Nft.Rewrite(layout, End);
            if (rewrite)
                Nft.RemoveFormerTable();
            _tablesStale = false;
            _bpf?.Follow(layout, _open);
        }
    }
}
