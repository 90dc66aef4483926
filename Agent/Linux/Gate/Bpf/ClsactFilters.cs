using ClusterPortal.Agent.Linux.Interop;
using ClusterPortal.Agent.Linux.Netlink;

namespace ClusterPortal.Agent.Linux.Gate;

/// <summary>What an interface was found like when the programs were attached.</summary>
/// <param name="WasMissing">One of this process's programs was not there.</param>
/// <param name="IsOvertaken">Another tc filter may come first, and let a packet skip them.</param>
internal readonly record struct Attachment(bool WasMissing, bool IsOvertaken);

/// <summary>The eBPF programs as tc filters on a clsact qdisc, which excludes an ingress qdisc. For hosts that cannot use tcx.</summary>
internal sealed class ClsactFilters(NetlinkClient route)
{
    private const string Prefix = GateTable.Name + ":";
    private const uint Handle = 0xc1;

    /// <summary>Leaves 1 and 2 to programs that insist on them, and precedes the round numbers and tc's default.</summary>
    private const int Priority = 7;

    private readonly TrafficControl _control = new(route);
    private readonly string _name = Prefix + Guid.NewGuid().ToString("N")[..8];
    private Dictionary<int, string> _queues = [];

    /// <summary>Reads the qdiscs, by which the other members go.</summary>
    public void Survey() => _queues = _control.Queues();

    public bool HasQueue(HostLink link) => _queues.GetValueOrDefault(link.Index) == TrafficControl.Clsact;

    /// <summary>The interface has a filter of any agent's process.</summary>
    public bool AreOn(HostLink link) => HasQueue(link) && TrafficHooks.Both.Any(hook => _control.Filters(link, hook).Exists(IsOurs));

    public Attachment Attach(HostLink link, BpfGate programs)
    {
        if (!_queues.ContainsKey(link.Index))
            _control.AddQueue(link);
        else if (!HasQueue(link))
            throw new KernelException($"add a clsact qdisc to {link.Name}", Errno.Exists, "it has an ingress qdisc");
        var missing = false;
        var overtaken = false;
        var name = link.Ethernet ? _name + ":eth" : _name; // a bond takes the type of its first port
        foreach (var hook in TrafficHooks.Both)
        {
            var filters = _control.Filters(link, hook);
            var ours = filters.Find(IsOurs);
            var priority = ours?.Priority ?? FreePriority(filters);
            overtaken |= filters.Exists(filter => MayPrecede(filter, priority));
            if (ours?.Name == name)
                continue;
            _control.Set(link, hook, new TrafficFilter(priority, Handle, name), programs.Program(link, hook));
            missing = true;
        }

        return new Attachment(missing, overtaken);
    }

    public void Detach(HostLink link)
    {
        if (!HasQueue(link))
            return;
        var ours = TrafficHooks.Both
            .SelectMany(hook => _control.Filters(link, hook).Where(IsOurs).Select(filter => (hook, filter))).ToList();
        foreach (var (hook, filter) in ours)
            _control.Remove(link, hook, filter);
        if (ours.Count > 0 && TrafficHooks.Both.All(hook => _control.Filters(link, hook).Count == 0))
            _control.RemoveQueue(link);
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
}
