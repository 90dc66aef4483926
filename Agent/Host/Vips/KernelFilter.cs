using System.Net;
using System.Net.NetworkInformation;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Agent.Linux.Gate;
using ClusterPortal.Shared.Contracts;
using Microsoft.Extensions.Logging;

namespace ClusterPortal.Agent.Host.Vips;

/// <summary>The kernel's VIP filter for the core: what the kernel refuses is logged and returned as a message.</summary>
public sealed partial class KernelFilter(IGate gate, ILogger<KernelFilter> log) : IVipFilter
{
    private bool _disobeyed;

    /// <value>Null: no other agent can share this kernel.</value>
    public FilterClaim? Claim { get; init; }

    public bool Supported => gate.Supported;

    public bool IsComplete => gate is { Supported: true, Limitation: null } && !_disobeyed;

    public TimeSpan ShortestLease => GateLease.Shortest;

    public void Adopt(IPAddress address, Instant leaseEnd) => gate.Adopt([address], leaseEnd.Ticks);

    public Sentence? Install(IReadOnlyDictionary<IPAddress, string?> vips, IReadOnlyList<PhysicalAddress> directors)
    {
        if (Claim?.TryTake() == false)
            return $"another agent on this host uses it; restart this agent, which then runs without the filter";
        return Try(() => gate.Install(new GatePlan(vips, directors)));
    }

    public Sentence? Remove()
    {
        if (Claim is { IsHeld: false } && Claim.IsHeldByAnother())
            return null; // that agent has replaced whatever this one had left
        var refusal = Try(gate.Remove);
        if (refusal is null)
            Claim?.Release();
        return refusal;
    }

    public void KeepAwake(bool isAdding) => _disobeyed |= Try(() => gate.KeepAwake(isAdding)) is not null;

    public void Stage(IReadOnlyList<IPAddress> addresses) => Try(() => gate.Stage(addresses));

    public bool Open(IReadOnlyList<IPAddress> addresses, Instant leaseEnd, out Sentence? refusal)
    {
        var opened = false;
        refusal = Try(() => opened = gate.Open(addresses, leaseEnd.Ticks));
        return opened;
    }

    // On the path of every heartbeat: no closure.
    public bool Renew(Instant leaseEnd, out Sentence? refusal)
    {
        refusal = null;
        try
        {
            return gate.Renew(leaseEnd.Ticks);
        }
        catch (KernelException e)
        {
            LogRefused(e.Message);
            refusal = e.Said;
            return false;
        }
    }

    public void Close(IReadOnlyList<IPAddress> addresses) => _disobeyed |= Try(() => gate.Close(addresses)) is not null;

    /// <exception cref="KernelException">For <see cref="GateWatch"/>, which tries again.</exception>
    public Sentence? Repair() => gate.Repair();

    private Sentence? Try(Action ask)
    {
        try
        {
            ask();
            return null;
        }
        catch (KernelException e)
        {
            LogRefused(e.Message);
            return e.Said;
        }
    }

    [LoggerMessage(LogLevel.Error, "the kernel rejected the VIP filter: {Refusal}")]
    private partial void LogRefused(string refusal);
}
