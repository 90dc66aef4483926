using System.Net;
using System.Net.NetworkInformation;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Linux.Gate;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Simulation.Hosts;

/// <summary>
/// The VIP filter of a simulated kernel, written by the agent's own <see cref="NftTransactions"/>, <see cref="VipCounters"/> and
/// <see cref="Linux.Gate.Dormancy"/>. As on Linux, every write also restores tables that a reload has flushed.
/// </summary>
internal sealed class SimulatedFilter(Machine machine) : IVipFilter
{
    private readonly Kernel _kernel = machine.Kernel;
    private readonly NftTransactions _transactions = new(machine.Kernel.Nftables, machine.Kernel.Open);
    private bool _installed;
    private bool _flushed;

    public bool Supported => _kernel.HasFilter;

    public bool IsComplete => _kernel is { HasFilter: true, HasEbpf: true };

    public TimeSpan ShortestLease => TimeSpan.FromMilliseconds(10);

    public bool RefusesNextRenewal { get; set; }

    private Dormancy Dormancy => field ??= new(SetHooks);

    public void Flush() => _flushed = true;

    public void Adopt(IPAddress address, Instant leaseEnd)
    {
        _kernel.Open.Add(address);
        _kernel.Until = leaseEnd;
    }

    public Sentence? Install(IReadOnlyDictionary<IPAddress, string?> vips, IReadOnlyList<PhysicalAddress> directors)
    {
        var stale = !_installed || _kernel.Flushed || !_kernel.Filtered.SetEquals(vips.Keys);
        _kernel.Filtered.Clear();
        _kernel.Filtered.UnionWith(vips.Keys);
        _kernel.Open.IntersectWith(_kernel.Filtered);
        if (stale)
            SetTimeout(NftChange.Rewrite);
        if (!_installed && IsComplete)
            _kernel.Ebpf = new SimulatedEbpf(); // each process brings its own maps
        _kernel.Ebpf?.Follow(_kernel.Filtered, _kernel.Open);
        _kernel.BareInterface = false;
        _installed = true;
        return null;
    }

    public Sentence? Remove() => Install(new Dictionary<IPAddress, string?>(), []);

    public void KeepAwake(bool isAdding) => Dormancy.KeepAwake(isAdding);

    public void Stage(IReadOnlyList<IPAddress> addresses)
    {
        if (_kernel.Open.Count > 0)
            return;
        var staged = addresses.Where(_kernel.Filtered.Contains).ToList();
        _kernel.Until = Instant.Past;
        _transactions.Stage(staged);
        if (!_kernel.Flushed)
            _transactions.Staged(staged);
        LayerChecker.Check(machine);
    }

    public bool Open(IReadOnlyList<IPAddress> addresses, Instant leaseEnd, out Sentence? refusal)
    {
        refusal = null;
        if (leaseEnd < machine.Now + ShortestLease || (_kernel.Open.Count > 0 && machine.Now >= _kernel.Until))
            return false;
        var first = _kernel.Open.Count == 0;
        var added = addresses.Where(address => _kernel.Filtered.Contains(address) && _kernel.Open.Add(address)).ToList();
        _kernel.Until = leaseEnd;
        added.ForEach(address => _kernel.Ebpf?.Write(address, open: true));
        var (change, unlisted) = _transactions.ToOpen(added, first);
        SetTimeout(change, unlisted);
        LayerChecker.Check(machine);
        return true;
    }

    public bool Renew(Instant leaseEnd, out Sentence? refusal)
    {
        refusal = RefusesNextRenewal ? Sentence.Verbatim("the kernel is out of memory") : null;
        RefusesNextRenewal = false;
        if (refusal is not null || machine.Now >= _kernel.Until)
            return false;
        _kernel.Until = leaseEnd;
        SetTimeout(NftChange.Renew);
        Dormancy.Review(EbpfSuffices(), machine.Now.Ticks); // the agent has a timer for this
        return true;
    }

    /// <summary>The agent's thread that clears the open sets afterwards never gets its turn here, which is the worst case.</summary>
    public void Close(IReadOnlyList<IPAddress> addresses)
    {
        var closed = addresses.Where(_kernel.Open.Remove).ToList();
        if (closed.Count == 0)
            return;
        Dormancy.Wake();
        closed.ForEach(address => _kernel.Ebpf?.Write(address, open: false));
        _transactions.Close(closed);
        if (_kernel.Flushed)
            SetTimeout(NftChange.Rewrite);
        LayerChecker.Check(machine);
    }

    public Sentence? Repair()
    {
        var reason = _flushed && _kernel.Filtered.Count > 0 ? Sentence.Verbatim("its nftables table was deleted") : null;
        if (_flushed || _kernel.Flushed)
            SetTimeout(NftChange.Rewrite);
        _flushed = false;
        return reason;
    }

    private bool EbpfSuffices()
    {
        if (_kernel.Ebpf is null || _kernel.Open.Count == 0)
            return false;
        return Dormancy.IsDormant || _kernel.ClosedButSet() is null;
    }

    private bool SetHooks(bool hooked)
    {
        _kernel.Dormant = !hooked;
        return true;
    }

    private void SetTimeout(NftChange change, List<IPAddress>? added = null)
    {
        _transactions.Prepare(change, added, _kernel.Filtered);
        if (_kernel.Flushed)
            (change, added, _kernel.Flushed) = (NftChange.Rewrite, null, false);
        var (now, end) = (machine.Now, _kernel.Until + _kernel.Lateness);
        _kernel.Nftables.Now = now;
        _transactions.SetLease(change, _kernel.Open.Count == 0 || end <= now ? TimeSpan.Zero : end - now, added);
        if (change != NftChange.Rewrite)
            return;
        _kernel.Dormant = false;
        Dormancy.NoteHooks();
    }
}
