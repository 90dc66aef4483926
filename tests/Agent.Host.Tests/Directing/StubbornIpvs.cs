using System.Collections.Concurrent;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Agent.Linux.Memory;
using ClusterPortal.Shared.Ipvs;

namespace ClusterPortal.Agent.Host.Tests.Directing;

/// <summary>A table in memory whose kernel refuses what the test says, or does not answer.</summary>
internal sealed class StubbornIpvs : IIpvs
{
    private readonly MemoryIpvs _table = new();

    /// <value>The errno for an operation; 0: it is made.</value>
    public Func<IpvsOperation, int> Refuses { get; set; } = _ => 0;

    public bool Silent { get; set; }

    /// <value>All that was ever asked for.</value>
    public ConcurrentQueue<IpvsOperation> Asked { get; } = [];

    public bool Available { get; set; } = true;

    public KernelException? Denial { get; set; }

    public bool HasFtpHelper { get; set; } = true;

    public int FtpHelperLoads { get; private set; }

    public void LoadFtpHelper() => FtpHelperLoads++;

    /// <value>Gives the text of the connection table.</value>
    public Func<Stream> ConnectionTable { get; set; } = () => Stream.Null;

    public Stream OpenConnections() => ConnectionTable();

    public IpvsReading Read() => _table.Read();

    public IReadOnlyList<IpvsRefusal> Apply(IReadOnlyList<IpvsOperation> operations)
    {
        if (Silent)
            throw new KernelException("change the IPVS table", 110, "the kernel did not answer");
        var refusals = new List<IpvsRefusal>();
        foreach (var operation in operations)
            Asked.Enqueue(operation);
        foreach (var operation in operations)
        {
            if (Refuses(operation) is not 0 and var errno)
                refusals.Add(new IpvsRefusal(operation, new KernelException($"{operation.GetType().Name}", errno)));
            else
                refusals.AddRange(_table.Apply([operation]));
        }

        return refusals;
    }

    public IpvsInfo Info() => _table.Info();

    public IpvsTimeouts Timeouts() => _table.Timeouts();

    public void SetTimeouts(IpvsTimeouts timeouts) => _table.SetTimeouts(timeouts);

    public IReadOnlyList<IpvsSyncDaemon> SyncDaemons() => _table.SyncDaemons();

    public void Start(IpvsSyncDaemon daemon) => _table.Start(daemon);

    public void Stop(IpvsSyncState daemon) => _table.Stop(daemon);

    public void Zero(IpvsServiceKey? service) => _table.Zero(service);

    public void Flush() => _table.Flush();

    public IReadOnlyList<IpvsConnection> Connections() => _table.Connections();
}
