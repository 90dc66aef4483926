using ClusterPortal.Agent.Linux.Interop;
using ClusterPortal.Agent.Linux.Netlink;

namespace ClusterPortal.Agent.Linux.Gate;

/// <summary>
/// Keeps this process's eBPF programs on the host's interfaces, and those of earlier processes off them: their lease is never renewed.
/// It prefers tcx, which takes no place that another program needs. One thread at a time.
/// </summary>
internal sealed class GateAttachments : IDisposable
{
    private readonly NetworkNamespace _namespace = new();
    private readonly bool _hasTcx = TcxHooks.AreUsable();
    private readonly ClsactFilters _filters;
    private readonly NewVeths _newVeths;
    private readonly bool _prefersTcx;
    private Dictionary<int, Attached> _attached = [];
    private List<HostLink> _postponed = [];
    private bool _overtaken;

    /// <param name="tcx">False: tc filters alone, as before Linux 6.6.</param>
    public GateAttachments(NetlinkClient route, Func<long> clock, bool tcx)
    {
        _filters = new ClsactFilters(route);
        _newVeths = new NewVeths(clock);
        _prefersTcx = tcx && _hasTcx;
    }

    /// <summary>Why an interface is without the programs; null when none is.</summary>
    public string? Refusal { get; private set; }

    /// <summary>Each interface of the last <see cref="Follow"/> has the programs, and no other can let a packet skip them.</summary>
    public bool SeeEveryPacket()
    {
        if (Refusal is not null || _overtaken || _postponed.Count > 0)
            return false;
        return AllHooksSatisfy((ids, ours) => ids.FirstOrDefault() == ours, _attached.Values);
    }

    /// <summary>A <see cref="Follow"/> is due although the kernel has announced no change.</summary>
    public bool AreStale()
    {
        if (_postponed.Exists(link => !_newVeths.Has(link)))
            return true;
        return !AllHooksSatisfy((ids, ours) => ids.Contains(ours), _attached.Values.Where(attached => attached.UsesTcx));
    }

    /// <summary>With every survey of the host, also if <see cref="Follow"/> then gets only some of its interfaces.</summary>
    public void Notice(IReadOnlyList<HostLink> links) => _newVeths.Follow(links);

    /// <param name="homes">The interfaces of the VIPs, which never wait for their programs.</param>
    /// <param name="programs">Null takes them off every interface.</param>
    /// <returns>An interface from which another program had removed them, or null.</returns>
    public string? Follow(IReadOnlyList<HostLink> links, IReadOnlyCollection<HostLink> homes, BpfGate? programs)
    {
        using var entered = _namespace.Enter();
        _filters.Survey();
        programs?.Cover(links.Where(NeedsPrograms).Select(link => link.Index).ToHashSet());
        var before = _attached;
        string? restored = null;
        string? refusal = null;
        _attached = [];
        _postponed = [];
        _overtaken = false;
        foreach (var link in links)
        {
            try
            {
                if (programs is null || !NeedsPrograms(link))
                    Detach(link);
                else if (MustWait(link) && !homes.Contains(link))
                    Postpone(link);
                else if (Attach(link, programs) && before.ContainsKey(link.Index))
                    restored = link.Name;
            }
            catch (KernelException e)
            {
                refusal ??= e.Errno == Errno.NoDevice ? null : e.Message;
            }
        }

        Refusal = refusal;
        return restored;
    }

    public void Dispose() => _namespace.Dispose();

    private static bool NeedsPrograms(HostLink link) => !link.Loopback && !link.Port;

    private bool MustWait(HostLink link) => !_prefersTcx && _newVeths.Has(link) && !_filters.HasQueue(link);

    private void Postpone(HostLink link)
    {
        _postponed.Add(link);
        DetachFromTcx(link);
    }

    /// <summary>True: something was missing.</summary>
    private bool Attach(HostLink link, BpfGate programs)
    {
        // An earlier process's tc filters are replaced where they are, because the kernel drops packets while it deletes a qdisc.
        var usesTcx = _prefersTcx && !_filters.AreOn(link);
        return usesTcx ? AttachByTcx(link, programs) : AttachAsFilters(link, programs);
    }

    private bool AttachByTcx(HostLink link, BpfGate programs)
    {
        var missing = TrafficHooks.Both.Where(hook => !TcxHooks.Programs(link, hook).Contains(programs.Id(link, hook))).ToList();
        foreach (var hook in missing)
            TcxHooks.Set(link, hook, programs.Program(link, hook));
        _attached[link.Index] = new Attached(link, programs.Id(link, TrafficHook.Ingress), programs.Id(link, TrafficHook.Egress));
        return missing.Count > 0;
    }

    private bool AttachAsFilters(HostLink link, BpfGate programs)
    {
        try
        {
            var attachment = _filters.Attach(link, programs);
            _overtaken |= attachment.IsOvertaken;
            _attached[link.Index] = new Attached(link, Attached.NoTcx, Attached.NoTcx);
            return attachment.WasMissing;
        }
        finally
        {
            DetachFromTcx(link); // also if the filters were refused: nobody renews the lease of those programs
        }
    }

    private void Detach(HostLink link)
    {
        DetachFromTcx(link);
        _filters.Detach(link);
    }

    private void DetachFromTcx(HostLink link)
    {
        if (!_hasTcx)
            return;
        foreach (var hook in TrafficHooks.Both)
            TcxHooks.Remove(link, hook);
    }

    /// <param name="test">Gets the IDs of the tcx programs on a hook, and that of this process's.</param>
    /// <returns>Also false if the kernel refuses to tell.</returns>
    private bool AllHooksSatisfy(Func<uint[], uint, bool> test, IEnumerable<Attached> links)
    {
        using var entered = _namespace.Enter();
        try
        {
            return links.All(one => TrafficHooks.Both.All(hook => test(TcxHooks.Programs(one.Link, hook), one.IdOn(hook))));
        }
        catch (KernelException)
        {
            return false;
        }
    }

    /// <summary>An interface that has the programs, with their IDs if they are on its tcx hooks.</summary>
    private sealed record Attached(HostLink Link, uint IngressId, uint EgressId)
    {
        /// <summary>No program has this ID, and it is what an empty hook has as its first.</summary>
        public const uint NoTcx = 0;

        public bool UsesTcx => IngressId != NoTcx;

        public uint IdOn(TrafficHook hook) => hook == TrafficHook.Ingress ? IngressId : EgressId;
    }
}
