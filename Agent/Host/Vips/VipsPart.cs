using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Vips;

/// <summary>Probes, adds, announces and watches the VIPs, and keeps the VIP filter in the kernel.</summary>
internal sealed class VipsPart : IReportSource, IDisposable
{
    private readonly StatePart _state;
    private readonly FilterClaim? _claim;

    public VipsPart(StatePart state)
    {
        var (host, kernel) = (state.Host, state.Host.Kernel);
        Keeper = new(kernel, state.Lease, state.Events, state.Log<AddressKeeper>());
        _claim = host.FilterClaim;
        _state = state;
        Inheritance = new(new KernelFilter(kernel.Gate, state.Log<KernelFilter>()) { Claim = _claim }, kernel, Keeper);
        Filter = new(Inheritance, state.Lease, state.Events);
        var accepted = new AcceptedVips(host.State, state.Disk);
        Pair = new(state, Keeper, accepted);
        Delivery = new(state, Keeper);
        New = new(state.Node, kernel, Keeper, accepted, state.Conditions.RaiseSoon)
        {
            Probes = host.ProbesVips,
        };
        Keeper.Veto = New.Refusal;
        Duplicates = new(kernel, Keeper, state.Lease, state.Events, state.Log<DuplicateWatch>())
        {
            Split = Pair.SharedVips,
            CanBeProbed = Delivery.CanBeProbed,
            Networks = new(kernel, () => Keeper.Held),
            Foreign = new(kernel, Keeper,
                () => state.Topology() is { } now && !Inheritance.IsPending ? VipFilterControl.VipsOf(now, state.Node) : [],
                state.Log<ForeignAddresses>()),
        };
    }

    public AddressKeeper Keeper { get; }

    public Inheritance Inheritance { get; }

    public VipFilterControl Filter { get; }

    public PairEvidence Pair { get; }

    public VipDelivery Delivery { get; }

    public NewVips New { get; }

    public DuplicateWatch Duplicates { get; }

    /// <summary>Call it before the conditions and the loop get the topology.</summary>
    public void Follow(ClusterTopology topology)
    {
        Keeper.Ownership.AllowFor(TimeSpan.FromMilliseconds(topology.Timing.DeadtimeMs));
        Delivery.Follow(topology);
        New.Follow(topology);
    }

    public NodeReport AddTo(NodeReport report) => Delivery.AddTo(report with
    {
        Warnings = [.. report.Warnings, .. Duplicates.Warnings, .. Pair.Warnings(New.InUse), .. FilterWarnings()],
    });

    public void Dispose()
    {
        New.Dispose();
        Pair.Dispose();
        Delivery.Dispose();
        Duplicates.Dispose();
        Keeper.Dispose();
    }

    private bool MayHoldVips() => _state.Topology() is { } topology && VipFilterControl.VipsOf(topology, _state.Node).Count > 0;

    private IEnumerable<string> FilterWarnings()
    {
        var isShared = _claim is { IsLost: true };
        if (!Filter.Supported && !isShared)
            yield return NodeWarning.NoGate;
        if (isShared && MayHoldVips())
            yield return NodeWarning.GateShared;
        if (Filter.Trouble is { } trouble)
            yield return NodeWarning.Of(NodeWarning.GateRefused, $"{trouble}");
    }
}
