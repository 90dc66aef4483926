using System.Runtime.InteropServices;
using ClusterPortal.Agent.Linux.Netlink;

namespace ClusterPortal.Agent.Linux.Gate;

/// <summary>The two hooks of a clsact qdisc: TC_H_MIN_INGRESS and TC_H_MIN_EGRESS below TC_H_CLSACT.</summary>
internal enum TrafficHook : uint
{
    Ingress = 0xffff_fff2,
    Egress = 0xffff_fff3,
}

internal static class TrafficHooks
{
    public static IReadOnlyList<TrafficHook> Both { get; } = [TrafficHook.Ingress, TrafficHook.Egress];
}

/// <param name="Name">Of an eBPF filter; null for other kinds.</param>
internal sealed record TrafficFilter(ushort Priority, uint Handle, string? Name);

/// <summary>clsact qdiscs and their eBPF filters, by rtnetlink (linux/pkt_sched.h, linux/pkt_cls.h).</summary>
internal sealed class TrafficControl(NetlinkClient route)
{
    public const string Clsact = "clsact";

    private const ushort NewQueue = 36; // RTM_NEWQDISC
    private const ushort DeleteQueue = 37;
    private const ushort GetQueue = 38;
    private const ushort NewFilter = 44; // RTM_NEWTFILTER
    private const ushort DeleteFilter = 45;
    private const ushort GetFilter = 46;
    private const ushort Kind = 1; // TCA_KIND
    private const ushort Options = 2; // TCA_OPTIONS
    private const ushort ProgramDescriptor = 6; // TCA_BPF_FD
    private const ushort ProgramName = 7; // TCA_BPF_NAME
    private const ushort ProgramFlags = 8; // TCA_BPF_FLAGS
    private const ushort FilterFlags = 9; // TCA_BPF_FLAGS_GEN
    private const uint DirectAction = 1; // TCA_BPF_FLAG_ACT_DIRECT
    private const uint NotInHardware = 1; // TCA_CLS_FLAGS_SKIP_HW
    private const uint QueueParent = 0xffff_fff1; // TC_H_CLSACT, the same as TC_H_INGRESS
    private const uint QueueHandle = 0xffff_0000;
    private const uint AllProtocols = 0x0300; // ETH_P_ALL in network order
    private const string Bpf = "bpf";

    private delegate void Attributes(NetlinkWriter writer);

    /// <summary>By interface index, the kind of qdisc in the place that clsact needs: that, or <c>ingress</c>.</summary>
    public Dictionary<int, string> Queues() =>
        Dump(GetQueue, default, ReadQueue, "list qdiscs").DistinctBy(queue => queue.Index)
            .ToDictionary(queue => queue.Index, queue => queue.Kind);

    public List<TrafficFilter> Filters(HostLink link, TrafficHook hook) =>
        Dump(GetFilter, new Header(0, link.Index, 0, (uint)hook, 0), ReadFilter, $"list the tc filters of {link.Name}");

    public void AddQueue(HostLink link) =>
        Ask(NewQueue, NetlinkConstants.Create | NetlinkConstants.Exclusive, QueueOf(link), writer => writer.Put(Kind, Clsact),
            $"add a clsact qdisc to {link.Name}");

    public void RemoveQueue(HostLink link) =>
        Ask(DeleteQueue, 0, QueueOf(link), writer => writer.Put(Kind, Clsact), $"remove the clsact qdisc of {link.Name}");

    /// <summary>Adds the filter, or replaces the one with its priority and handle without a gap.</summary>
    public void Set(HostLink link, TrafficHook hook, TrafficFilter filter, int program)
    {
        Ask(NewFilter, NetlinkConstants.Create | NetlinkConstants.Replace, FilterOf(link, hook, filter), Write,
            $"add a tc filter to {link.Name}");

        void Write(NetlinkWriter writer)
        {
            writer.Put(Kind, Bpf);
            using (writer.Nest(Options))
            {
                writer.Put(ProgramDescriptor, (uint)program);
                writer.Put(ProgramName, filter.Name ?? "");
                writer.Put(ProgramFlags, DirectAction);
                writer.Put(FilterFlags, NotInHardware);
            }
        }
    }

    public void Remove(HostLink link, TrafficHook hook, TrafficFilter filter) =>
        Ask(DeleteFilter, 0, FilterOf(link, hook, filter), writer => writer.Put(Kind, Bpf), $"remove a tc filter from {link.Name}");

    private static Header QueueOf(HostLink link) => new(0, link.Index, QueueHandle, QueueParent, 0);

    private static Header FilterOf(HostLink link, TrafficHook hook, TrafficFilter filter) =>
        new(0, link.Index, filter.Handle, (uint)hook, ((uint)filter.Priority << 16) | AllProtocols);

    private static unsafe Queue? ReadQueue(NetlinkMessage message)
    {
        var header = message.Header<Header>();
        foreach (var attribute in message.Attributes(sizeof(Header)))
        {
            if (attribute.Type == Kind && header.Parent == QueueParent && attribute.Text is Clsact or "ingress")
                return new Queue(header.Index, attribute.Text);
        }

        return null;
    }

    private static unsafe TrafficFilter ReadFilter(NetlinkMessage message)
    {
        var header = message.Header<Header>();
        var isBpf = false;
        string? name = null;
        foreach (var attribute in message.Attributes(sizeof(Header)))
        {
            isBpf |= attribute.Type == Kind && attribute.Text == Bpf;
            if (attribute.Type != Options || !isBpf)
                continue;
            foreach (var option in attribute.Nested)
                name = option.Type == ProgramName ? option.Text : name;
        }

        return new TrafficFilter((ushort)(header.Info >> 16), header.Handle, name);
    }

    private List<T> Dump<T>(ushort type, Header header, Reading<T> read, string asked)
        where T : class => route.Collect(Message(type, NetlinkConstants.Dump, header, _ => { }), read, asked);

    private void Ask(ushort type, ushort flags, Header header, Attributes attributes, string asked) =>
        route.Request(Message(type, (ushort)(flags | NetlinkConstants.Acknowledge), header, attributes), asked).OrThrow(asked);

    private static Action<NetlinkRequest, uint> Message(
        ushort type, ushort flags, Header header, Attributes attributes) => (request, sequence) =>
    {
        var writer = request.Writer();
        using (writer.Message(type, (ushort)(NetlinkConstants.Request | flags), sequence))
        {
            writer.Header(header);
            attributes(writer);
        }
    };

    /// <summary>struct tcmsg.</summary>
    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct Header(uint Family, int Index, uint Handle, uint Parent, uint Info);

    private sealed record Queue(int Index, string Kind);
}
