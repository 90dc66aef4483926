using ClusterPortal.Agent.Linux.Interop;
using ClusterPortal.Agent.Linux.Netlink;

namespace ClusterPortal.Agent.Linux.Gate;

/// <summary>
/// Keeps this process's eBPF programs on the host's interfaces, and those of earlier processes off them: their lease is never renewed.
/// One thread at a time.
/// </summary>
internal sealed class GateAttachments(NetlinkClient route)
{
    private const string Prefix = GateTable.Name + ":";
    private const uint Handle = 0xc1;

    /// <summary>Leaves 1 and 2 to programs that insist on them, and precedes the round numbers and tc's default.</summary>
    private const int Priority = 7;

    private static readonly TrafficHook[] Hooks = [TrafficHook.Ingress, TrafficHook.Egress];

    private readonly TrafficControl _control = new(route);
    private readonly string _name = Prefix + Guid.NewGuid().ToString("N")[..8];
    private HashSet<int> _attached = [];
    private bool _overtaken;

    /// <summary>Why an interface is without the programs; null when none is.</summary>
    public string? Refusal { get; private set; }

    /// <summary>Each interface of the last <see cref="Follow"/> has the programs, and no other can let a packet skip them.</summary>
    public bool SeeEveryPacket() => Refusal is null && !_overtaken && !_attached.Any(TcxPrograms.MayBeOn);

    /// <param name="programs">Null takes them off every interface.</param>
    /// <returns>An interface from which another program had removed them, or null.</returns>
    public string? Follow(IReadOnlyList<HostLink> links, BpfGate? programs)
    {
        var queues = _control.Queues();
        var attached = new HashSet<int>();
        string? restored = null, refusal = null;
        _overtaken = false;
        foreach (var link in links)
        {
            try
            {
                var queue = queues.GetValueOrDefault(link.Index);
                if (programs is null || link.Loopback || link.Port)
                {
                    if (queue == TrafficControl.Clsact)
                        Detach(link);
                    continue;
                }

                if (Attach(link, queue, programs) && _attached.Contains(link.Index))
                    restored = link.Name;
                attached.Add(link.Index);
            }
            catch (KernelException e)
            {
                refusal ??= e.Errno == Errno.NoDevice ? null : e.Message;
            }
        }

        (_attached, Refusal) = (attached, refusal);
        return restored;
    }

    private static bool IsOurs(TrafficFilter filter) => filter.Name?.StartsWith(Prefix, StringComparison.Ordinal) == true;

    // A dump also has an entry without a handle for each priority in use.
    private static bool MayPrecede(TrafficFilter filter, ushort priority) =>
        filter.Handle != 0 && filter.Priority <= priority && !IsOurs(filter);

    // Ahead of the others where there is room, as a final verdict of theirs would skip ours. Different kinds cannot share a priority.
    private static ushort FreePriority(List<TrafficFilter> filters)
    {
        var ahead = filters.Select(filter => filter.Priority - 1).Append(Priority).Min();
        return (ushort)(ahead > 0 ? ahead : Enumerable.Range(Priority, ushort.MaxValue).First(p => !filters.Exists(f => f.Priority == p)));
    }

    /// <summary>True: something was missing.</summary>
    private bool Attach(HostLink link, string? queue, BpfGate programs)
    {
        if (queue is null)
            _control.AddQueue(link);
        else if (queue != TrafficControl.Clsact)
            throw new KernelException($"add a clsact qdisc to {link.Name}", Errno.Exists, "it has an ingress qdisc");
        var missing = false;
        var name = link.Ethernet ? _name + ":eth" : _name; // a bond takes the type of its first port
        foreach (var hook in Hooks)
        {
            var filters = _control.Filters(link, hook);
            var ours = filters.Find(IsOurs);
            var priority = ours?.Priority ?? FreePriority(filters);
            _overtaken |= filters.Exists(filter => MayPrecede(filter, priority));
            if (ours?.Name == name)
                continue;
            _control.Set(link, hook, new TrafficFilter(priority, Handle, name), programs.Program(link, hook));
            missing = true;
        }

        return missing;
    }

    private void Detach(HostLink link)
    {
        var ours = Hooks.SelectMany(hook => _control.Filters(link, hook).Where(IsOurs).Select(filter => (hook, filter))).ToList();
        foreach (var (hook, filter) in ours)
            _control.Remove(link, hook, filter);
        if (ours.Count > 0 && Array.TrueForAll(Hooks, hook => _control.Filters(link, hook).Count == 0))
            _control.RemoveQueue(link);
    }
}
