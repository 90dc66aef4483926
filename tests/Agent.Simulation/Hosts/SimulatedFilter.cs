using System.Net;
using System.Net.NetworkInformation;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Simulation.Hosts;

/// <summary>The VIP filter of a simulated kernel. As on Linux, every write also restores tables that a reload has flushed.</summary>
internal sealed class SimulatedFilter(Machine machine) : IVipFilter
{
    private readonly Kernel _kernel = machine.Kernel;
    private bool _flushed;

    public bool Supported => _kernel.HasFilter;

    public bool IsComplete => _kernel is { HasFilter: true, HasEbpf: true };

    public TimeSpan ShortestLease => TimeSpan.FromMilliseconds(10);

    public bool RefusesNextRenewal { get; set; }

    public void Flush() => _flushed = true;

    public void Adopt(IPAddress address, Instant leaseEnd)
    {
        _kernel.Open.Add(address);
        _kernel.Until = leaseEnd;
    }

    public Sentence? Install(IReadOnlyDictionary<IPAddress, string?> vips, IReadOnlyList<PhysicalAddress> directors)
    {
        _kernel.Filtered.Clear();
        _kernel.Filtered.UnionWith(vips.Keys);
        _kernel.Open.IntersectWith(_kernel.Filtered);
        _kernel.Staged.Clear();
        _kernel.Flushed = false;
        return null;
    }

    public Sentence? Remove() => Install(new Dictionary<IPAddress, string?>(), []);

    public void Stage(IReadOnlyList<IPAddress> addresses)
    {
        if (_kernel.Open.Count > 0)
            return;
        _kernel.Staged.Clear();
        _kernel.Staged.UnionWith(addresses.Where(_kernel.Filtered.Contains));
        _kernel.Until = Instant.Past;
    }

    public bool Open(IReadOnlyList<IPAddress> addresses, Instant leaseEnd, out Sentence? refusal)
    {
        refusal = null;
        if (leaseEnd < machine.Now + ShortestLease || (_kernel.Open.Count > 0 && machine.Now >= _kernel.Until))
            return false;
        _kernel.Staged.Clear();
        _kernel.Open.UnionWith(addresses.Where(_kernel.Filtered.Contains));
        (_kernel.Until, _kernel.Flushed) = (leaseEnd, false);
        return true;
    }

    public bool Renew(Instant leaseEnd, out Sentence? refusal)
    {
        refusal = RefusesNextRenewal ? Sentence.Verbatim("the kernel is out of memory") : null;
        RefusesNextRenewal = false;
        if (refusal is not null || machine.Now >= _kernel.Until)
            return false;
        (_kernel.Until, _kernel.Flushed) = (leaseEnd, false);
        return true;
    }

    public void Close(IReadOnlyList<IPAddress> addresses)
    {
        foreach (var address in addresses)
            _kernel.Flushed &= !_kernel.Open.Remove(address);
    }

    public Sentence? Repair()
    {
        var reason = _flushed && _kernel.Filtered.Count > 0 ? Sentence.Verbatim("its nftables table was deleted") : null;
        _flushed = _kernel.Flushed = false;
        return reason;
    }
}
