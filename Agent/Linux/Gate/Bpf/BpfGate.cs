using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Text;
using ClusterPortal.Agent.Linux.Interop;

namespace ClusterPortal.Agent.Linux.Gate;

/// <summary>
/// The layer of the filter that no firewall reload touches: two programs and their maps, which live for as long as an interface uses
/// them. The lease's end is an absolute time in shared memory, so a renewal is one store and cannot come late. One thread at a time.
/// </summary>
internal sealed unsafe class BpfGate : IDisposable
{
    /// <summary>By this name an agent finds the tcx programs of its earlier processes.</summary>
    public const string ProgramName = "clusterportal";

    private const uint MostLinks = 1 << 16;

    /// <summary>VIPs and directors together.</summary>
    private const uint MostEntries = 16_384;

    private const int SharedBytes = GatePrograms.CountersOffset + (VipCounters.Count * sizeof(int));

    // linux/bpf.h enum bpf_cmd
    private const int MapCreate = 0;
    private const int MapUpdate = 2;
    private const int MapDelete = 3;
    private const int ProgramLoad = 5;

    private readonly long _clockOffset = ReadClockOffset();
    private readonly List<FileDescriptor> _descriptors = [];
    private readonly Dictionary<IPAddress, ulong> _entries = [];
    private readonly HashSet<int> _covered = [];
    private readonly int _vips;
    private readonly int _links;
    private readonly ProgramPair _anyDevice;
    private readonly ProgramPair _ethernet;
    private nint _deadline;

    /// <exception cref="KernelException">The kernel is older than 5.8, or the process may not use eBPF.</exception>
    public BpfGate()
    {
        const uint hash = 1, array = 2, noPreallocation = 1, mappable = 1 << 10, readWrite = 3, shared = 1;
        try
        {
            _vips = CreateMap(hash, GatePrograms.KeyLength, sizeof(ulong), MostEntries, noPreallocation);
            var deadline = CreateMap(array, sizeof(uint), SharedBytes, 1, mappable);
            var memory = BpfCall.Map(0, SharedBytes, (int)readWrite, (int)shared, _descriptors[^1], 0);
            _deadline = memory != -1 ? memory : throw new KernelException("map the memory of an eBPF map", Errno.Last);
            _links = CreateMap(hash, sizeof(int), sizeof(int), MostLinks, noPreallocation);
            var maps = new GateMaps(_vips, deadline, _links);
            _anyDevice = LoadPrograms(maps, ethernet: false);
            _ethernet = TryLoadEthernetPrograms(maps) ?? _anyDevice;
        }
        catch
        {
            Dispose();
            throw;
        }
    }

    /// <summary>The descriptor of the program for this hook.</summary>
    public int Program(HostLink link, TrafficHook hook) => ProgramFor(link, hook).Descriptor;

    public uint Id(HostLink link, TrafficHook hook) => ProgramFor(link, hook).Id;

    /// <summary>The programs drop packets on the interfaces with these indices, and on no others.</summary>
    public void Cover(IReadOnlySet<int> links)
    {
        foreach (var index in _covered.Except(links).ToList())
            WriteLink(index, covered: false);
        foreach (var index in links.Except(_covered).ToList())
            WriteLink(index, covered: true);
    }

    public void SetLeaseEnd(long ticks)
    {
        ObjectDisposedException.ThrowIf(_deadline == 0, this);
        const long latest = long.MaxValue / TimeSpan.NanosecondsPerTick / 2;
        Volatile.Write(ref *(long*)_deadline, Math.Max(0, (Math.Clamp(ticks, 0, latest) * TimeSpan.NanosecondsPerTick) - _clockOffset));
    }

    /// <summary>Writes the entries that differ.</summary>
    public void Follow(GateLayout layout, IReadOnlySet<IPAddress> open)
    {
        CoverLifetimes(layout.Vips.Keys.Count(address => address.AddressFamily == AddressFamily.InterNetworkV6));
        var directors = layout.Directors
            .Select(mac => new IPAddress([GatePrograms.DirectorMark, .. new byte[9], .. mac.GetAddressBytes()])).ToList();
        foreach (var key in _entries.Keys.Where(key => !layout.Vips.ContainsKey(key) && !directors.Contains(key)).ToList())
            Write(key, null);
        foreach (var key in directors)
            Write(key, 0);
        foreach (var (address, vip) in layout.Vips)
        {
            var flags = (open.Contains(address) ? GatePrograms.Open : 0) | (vip.Served ? GatePrograms.Served : 0)
                | (vip.Inlet is null ? 0 : GatePrograms.Routed);
            Write(address, BpfCall.Pair((uint)flags, (uint)((vip.Inlet ?? vip.Home)?.Index ?? 0)));
        }
    }

    public void SetOpen(List<IPAddress> addresses, bool open)
    {
        foreach (var address in addresses)
        {
            if (_entries.TryGetValue(address, out var value))
                Write(address, open ? value | GatePrograms.Open : value & ~(ulong)GatePrograms.Open);
        }
    }

    public void Dispose()
    {
        if (_deadline != 0)
            _ = BpfCall.Unmap(_deadline, SharedBytes);
        _deadline = 0;
        _descriptors.ForEach(descriptor => descriptor.Dispose());
    }

    /// <summary>The programs read the host's clock; in a time namespace the agent's is ahead by this many nanoseconds.</summary>
    private static long ReadClockOffset()
    {
        const string path = "/proc/self/timens_offsets";
        foreach (var line in File.Exists(path) ? File.ReadAllLines(path) : [])
        {
            if (line.Split(' ', StringSplitOptions.RemoveEmptyEntries) is ["boottime" or "7", var seconds, var nanoseconds])
                return (Number(seconds) * 1_000_000_000) + Number(nanoseconds);
        }

        return 0;

        static long Number(string text) => long.Parse(text, CultureInfo.InvariantCulture);
    }

    private static bool? IsOpen(ulong? entry) => entry is null ? null : (entry & GatePrograms.Open) != 0;

    // The linger time never shrinks: addresses keep the lifetimes that they were given when there were more of them.
    private void CoverLifetimes(int ipv6)
    {
        const long beyondRenewal = 4; // seconds: a late renewal, rounding, the kernel's own delay, and one to spare
        ObjectDisposedException.ThrowIf(_deadline == 0, this);
        ref var linger = ref *(long*)(_deadline + GatePrograms.LingerOffset);
        Volatile.Write(ref linger, Math.Max(linger, (GateLease.IPv6RenewalSeconds(ipv6) + beyondRenewal) * 1_000_000_000));
    }

    /// <param name="value">Null deletes the entry.</param>
    private void Write(IPAddress address, ulong? value)
    {
        ulong? former = _entries.TryGetValue(address, out var present) ? present : null;
        if (former == value)
            return;
        ObjectDisposedException.ThrowIf(_deadline == 0, this);
        var key = stackalloc byte[GatePrograms.KeyLength];
        address.MapToIPv6().TryWriteBytes(new Span<byte>(key, GatePrograms.KeyLength), out _);
        var bytes = value ?? 0;
        var answer = value is null
            ? BpfCall.Run(MapDelete, [(ulong)_vips, (ulong)key])
            : BpfCall.Run(MapUpdate, [(ulong)_vips, (ulong)key, (ulong)&bytes]);
        if (answer < 0 && Errno.Last is var errno)
            throw new KernelException($"write {address} into the eBPF map of the VIP filter", errno);
        // Until this store, a packet gets the verdict of the former entry or of the new one.
        var counters = new Span<int>((void*)(_deadline + GatePrograms.CountersOffset), VipCounters.Count);
        VipCounters.Update(counters, new ReadOnlySpan<byte>(key, GatePrograms.KeyLength), IsOpen(former), IsOpen(value));
        if (value is null)
            _entries.Remove(address);
        else
            _entries[address] = bytes;
    }

    private void WriteLink(int index, bool covered)
    {
        ObjectDisposedException.ThrowIf(_deadline == 0, this);
        var answer = covered
            ? BpfCall.Run(MapUpdate, [(ulong)_links, (ulong)&index, (ulong)&index])
            : BpfCall.Run(MapDelete, [(ulong)_links, (ulong)&index]);
        Errno.OrThrow(answer, "write an interface into the eBPF map of the VIP filter");
        if (covered)
            _covered.Add(index);
        else
            _covered.Remove(index);
    }

    private LoadedProgram ProgramFor(HostLink link, TrafficHook hook)
    {
        var programs = link.Ethernet ? _ethernet : _anyDevice;
        return hook == TrafficHook.Ingress ? programs.Ingress : programs.Egress;
    }

    private int CreateMap(uint type, uint keyLength, uint valueLength, uint entries, uint flags) =>
        Keep(BpfCall.Open(MapCreate, [BpfCall.Pair(type, keyLength), BpfCall.Pair(valueLength, entries), flags], "create an eBPF map"));

    private ProgramPair LoadPrograms(GateMaps maps, bool ethernet) =>
        new(Load(GatePrograms.Ingress(maps, ethernet)), Load(GatePrograms.Egress(maps, ethernet)));

    // Without CAP_PERFMON, the verifier can refuse to compare packet pointers.
    private ProgramPair? TryLoadEthernetPrograms(GateMaps maps)
    {
        try
        {
            return LoadPrograms(maps, ethernet: true);
        }
        catch (KernelException)
        {
            return null;
        }
    }

    private LoadedProgram Load(ulong[] code)
    {
        const uint classifier = 3; // BPF_PROG_TYPE_SCHED_CLS
        ulong noLicence = 0; // an empty string: none of the helpers used asks for one
        Span<ulong> name = [0, 0];
        Encoding.ASCII.GetBytes(ProgramName, MemoryMarshal.AsBytes(name));
        fixed (ulong* start = code)
        {
            ReadOnlySpan<ulong> attributes =
                [BpfCall.Pair(classifier, (uint)code.Length), (ulong)start, (ulong)&noLicence, 0, 0, 0, name[0], name[1]];
            var descriptor = Keep(BpfCall.Open(ProgramLoad, attributes, "load an eBPF program, which takes CAP_BPF and CAP_PERFMON"));
            return new LoadedProgram(descriptor, TcxHooks.IdOf(descriptor));
        }
    }

    private int Keep(FileDescriptor descriptor)
    {
        _descriptors.Add(descriptor);
        return (int)descriptor.DangerousGetHandle();
    }

    private readonly record struct LoadedProgram(int Descriptor, uint Id);

    private readonly record struct ProgramPair(LoadedProgram Ingress, LoadedProgram Egress);
}
