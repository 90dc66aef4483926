using ClusterPortal.Agent.Linux.Interop;
using ClusterPortal.Agent.Linux.Netlink;
using ClusterPortal.Shared.Ipvs;

namespace ClusterPortal.Agent.Linux.Ipvs;

/// <summary>The kernel's IPVS table by generic netlink.</summary>
internal sealed class LinuxIpvs : IIpvs, IDisposable
{
    /// <summary>Changes in one send: an edit then costs the kernel a third of what it costs alone. Each takes less than 200 bytes.</summary>
    internal const int BatchLength = 256;

    /// <summary>Of the thread's namespace: /proc/net is that of the process.</summary>
    internal const string ConnectionsFile = "/proc/thread-self/net/ip_vs_conn";

    /// <summary>Protocol, port, number of users and name of each helper (ip_vs_app.c).</summary>
    private const string HelpersFile = "/proc/thread-self/net/ip_vs_app";

    private readonly NetlinkClient _generic = new(NetlinkConstants.Generic, capacity: 64 * 1024);
    private ushort? _family;
    private volatile bool _isAvailable;
    private volatile KernelException? _denial;

    public LinuxIpvs()
    {
        _family = GenericNetlink.Find(_generic, IpvsConstants.Family);
    }

    /// <summary>Looked for again while it is missing: the module may come later.</summary>
    public bool Available
    {
        get
        {
            if (!_isAvailable && FindFamily() is not null)
                CheckAccess();
            return _isAvailable;
        }
    }

    public KernelException? Denial => _denial;

    public IpvsReading Read()
    {
        var services = new Dictionary<IpvsServiceKey, IpvsStatistics>();
        var destinations = new Dictionary<(IpvsServiceKey Service, IpvsDestinationKey Destination), IpvsDestinationCounters>();
        var entries = new List<IpvsServiceEntry>();
        foreach (var service in Dump(IpvsConstants.GetService, ReadService, "read the IPVS table"))
        {
            // A dump counts places, so a change under way may repeat an entry.
            var key = service.Service.Key;
            if (services.TryAdd(key, service.Statistics))
                entries.Add(new IpvsServiceEntry(service.Service, ReadDestinations(key, destinations)));
        }

        return new IpvsReading(new IpvsTable(entries), services, destinations);
    }

    public IReadOnlyList<IpvsDestination> Destinations(IpvsServiceKey service) => ReadDestinations(service, []);

    public IReadOnlyList<IpvsRefusal> Apply(IReadOnlyList<IpvsOperation> operations)
    {
        const string asked = "change the IPVS table";
        var family = FamilyOrThrow(asked);
        var refusals = new List<IpvsRefusal>();
        for (var start = 0; start < operations.Count; start += BatchLength)
        {
            var first = start;
            var count = Math.Min(BatchLength, operations.Count - first);
            _generic.Exchange(count, (request, sequence) => WriteBatch(request, family, sequence, operations, first, count), Refused, asked);

            void Refused(int at, NetlinkAnswer answer) => refusals.Add(Refusal(operations[first + at], answer));
        }

        refusals.AddRange(Unknown(operations, refusals));
        return refusals;
    }

    public IpvsInfo Info() => Get(IpvsConstants.GetInfo, IpvsInfoMessage.ReadInfo, "ask for the version of IPVS");

    public IpvsTimeouts Timeouts() => Get(IpvsConstants.GetTimeouts, IpvsInfoMessage.ReadTimeouts, "read the timeouts of IPVS");

    public void SetTimeouts(IpvsTimeouts timeouts)
    {
        Change((request, family, sequence) => IpvsRequest.WriteTimeouts(request, family, sequence, timeouts), "set the timeouts of IPVS");
    }

    public bool HasFtpHelper => File.Exists(HelpersFile) && File.ReadLines(HelpersFile)
        .Any(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries) is ["TCP", "21", _, "ftp"]);

    public void LoadFtpHelper() => KernelModules.TryLoad("ip_vs_ftp");

    public IReadOnlyList<IpvsSyncDaemon> SyncDaemons() => Dump(IpvsConstants.GetDaemon, ReadDaemon, "list the sync daemons");

    public void Start(IpvsSyncDaemon daemon)
    {
        Change(
            (request, family, sequence) => IpvsRequest.WriteStart(request, family, sequence, daemon),
            $"start the {daemon.State.ToString().ToLowerInvariant()} sync daemon on {daemon.Interface}");
    }

    public void Stop(IpvsSyncState daemon)
    {
        var asked = $"stop the {daemon.ToString().ToLowerInvariant()} sync daemon";
        var family = FamilyOrThrow(asked);
        var refusal = NetlinkAnswer.Done;
        _generic.Exchange(2, (request, sequence) => IpvsRequest.WriteStop(request, family, sequence, sequence + 1, daemon), (_, answer) => refusal = answer, asked);
        refusal.OrThrow(asked);
    }

    public void Zero(IpvsServiceKey? service) => Change(
        (request, family, sequence) => IpvsRequest.WriteChange(request, family, sequence, IpvsConstants.Zero, service),
        service is { } key ? $"zero the counters of {IpvsText.Of(key)}" : "zero all counters");

    public void Flush() => Change((request, family, sequence) => IpvsRequest.WriteChange(request, family, sequence, IpvsConstants.Flush), "clear the IPVS table");

    public IReadOnlyList<IpvsConnection> Connections() => [.. EnumerateConnections()];

    public Stream OpenConnections() => new FileStream(ConnectionsFile, FileMode.Open, FileAccess.Read, FileShare.ReadWrite, bufferSize: 0);

    public IEnumerable<IpvsConnection> EnumerateConnections()
    {
        try
        {
            return File.ReadLines(ConnectionsFile).Select(IpvsConnection.Parse).OfType<IpvsConnection>();
        }
        catch (IOException e)
        {
            throw new KernelException($"read {ConnectionsFile}", Errno.NoEntry, e.Message);
        }
    }

    public void Dispose() => _generic.Dispose();

    internal static unsafe IpvsServiceMessage.Found? ReadService(NetlinkMessage message)
    {
        foreach (var attribute in message.Attributes(sizeof(GenericHeader)))
        {
            if (attribute.Type == IpvsConstants.Service)
                return IpvsServiceMessage.Read(attribute.Nested);
        }

        return null;
    }

    internal static unsafe IpvsDestinationMessage.Found? ReadDestination(NetlinkMessage message, bool serviceIpv6)
    {
        foreach (var attribute in message.Attributes(sizeof(GenericHeader)))
        {
            if (attribute.Type == IpvsConstants.Destination)
                return IpvsDestinationMessage.Read(attribute.Nested, serviceIpv6);
        }

        return null;
    }

    internal static unsafe IpvsSyncDaemon? ReadDaemon(NetlinkMessage message)
    {
        foreach (var attribute in message.Attributes(sizeof(GenericHeader)))
        {
            if (attribute.Type == IpvsConstants.Daemon)
                return IpvsDaemonMessage.Read(attribute.Nested);
        }

        return null;
    }

    internal static void WriteBatch(NetlinkRequest request, ushort family, uint sequence, IReadOnlyList<IpvsOperation> operations, int first, int count)
    {
        request.Writer();
        var last = 0;
        for (var i = 0; i < count; i++)
        {
            last = request.Length;
            IpvsRequest.Write(request, family, sequence + (uint)i, operations[first + i], NetlinkConstants.Request);
        }

        request.AddFlags(last, NetlinkConstants.Acknowledge);
    }

    private static IpvsRefusal Refusal(IpvsOperation operation, NetlinkAnswer answer) =>
        new(operation, answer.Explanation is { } explanation
            ? new KernelException(IpvsText.Of(operation), answer.Errno, explanation)
            : new KernelException(IpvsText.Of(operation), IpvsText.Why(operation, answer.Errno), answer.Errno));

    /// <summary>Kernels before 5.3 pass over the attributes of a tunnel that they do not know: what was written is read again, and said.</summary>
    private IEnumerable<IpvsRefusal> Unknown(IReadOnlyList<IpvsOperation> operations, List<IpvsRefusal> refused)
    {
        var tunnels = operations.Where(o => Written(o) is { TunnelType: not IpvsTunnelType.Ipip }).Except(refused.Select(r => r.Operation));
        foreach (var service in tunnels.GroupBy(o => o.ServiceKey))
        {
            var found = ReadDestinations(service.Key, []).ToDictionary(d => d.Key, d => d.TunnelType);
            foreach (var operation in service)
            {
                var wanted = Written(operation)!;
                if (found.TryGetValue(wanted.Key, out var type) && type != wanted.TunnelType)
                    yield return new IpvsRefusal(operation, new KernelException(IpvsText.Of(operation), Errno.NotSupported, $"this kernel's IPVS knows no {wanted.TunnelType.ToString().ToLowerInvariant()} tunnels"));
            }
        }
    }

    private static IpvsDestination? Written(IpvsOperation operation) => operation switch
    {
        AddDestination add => add.Destination,
        EditDestination edit => edit.Destination,
        _ => null,
    };

    private List<IpvsDestination> ReadDestinations(IpvsServiceKey service, Dictionary<(IpvsServiceKey Service, IpvsDestinationKey Destination), IpvsDestinationCounters> counters)
    {
        const string asked = "read the destinations of an IPVS service";
        var family = FamilyOrThrow(asked);
        var found = _generic.Collect(
            (request, sequence) => IpvsRequest.WriteDestinationDump(request, family, sequence, service), message => ReadDestination(message, service.Ipv6), asked);
        var destinations = new List<IpvsDestination>(found.Count);
        foreach (var destination in found)
        {
            if (counters.TryAdd((service, destination.Destination.Key), destination.Counters))
                destinations.Add(destination.Destination);
        }

        return destinations;
    }

    private List<T> Dump<T>(byte command, Reading<T> read, string asked)
        where T : class
    {
        var family = FamilyOrThrow(asked);
        return _generic.Collect((request, sequence) => IpvsRequest.WriteDump(request, family, sequence, command), read, asked);
    }

    private T Get<T>(byte command, Reading<T> read, string asked)
        where T : class
    {
        var family = FamilyOrThrow(asked);
        return _generic.Collect((request, sequence) => IpvsRequest.WriteGet(request, family, sequence, command), read, asked)[0];
    }

    private void Change(Action<NetlinkRequest, ushort, uint> write, string asked)
    {
        var family = FamilyOrThrow(asked);
        _generic.Request((request, sequence) => write(request, family, sequence), asked).OrThrow(asked);
    }

    /// <summary>Any process finds the family, but the kernel takes its commands only with CAP_NET_ADMIN outside a user namespace.</summary>
    private void CheckAccess()
    {
        try
        {
            Get(IpvsConstants.GetInfo, IpvsInfoMessage.ReadInfo, "read the IPVS table");
        }
        catch (KernelException e) when (e.Errno is Errno.NotPermitted or Errno.AccessDenied)
        {
            _denial = e;
            return;
        }
        catch (KernelException)
        {
            // A passing failure, such as a lack of memory, must not take the groups from a director that restarts in place.
        }

        _isAvailable = true;
        _denial = null;
    }

    private ushort? FindFamily() => _family ??= GenericNetlink.Find(_generic, IpvsConstants.Family);

    private ushort FamilyOrThrow(string asked) => FindFamily()
        ?? throw new KernelException(asked, Errno.NoEntry, "this kernel has no ip_vs: modprobe ip_vs loads it where it is installed");
}
