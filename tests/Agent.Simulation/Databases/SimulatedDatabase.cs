using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Simulation.Databases;

/// <summary>
/// PostgreSQL with one synchronous standby, and a client's ledger. Standbys and the client reach the primary through its VIP. A clone that
/// is not coordinated has the same servers, but nothing compares them, so only the single primary is checked.
/// </summary>
internal sealed class SimulatedDatabase
{
    public const string AgentType = "ledger";

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(200);

    private readonly Cluster _cluster;
    private readonly IpResource _vip;
    private readonly List<int> _acknowledged = [0];
    private readonly Dictionary<(SimulatedServer, string), Action> _triggers = [];

    /// <summary>Acknowledged rows that a failover has lost, as it was allowed to.</summary>
    private readonly HashSet<int> _givenUp = [];
    private int _rows;

    private SimulatedDatabase(Cluster cluster, OcfResource clone, List<Resource> resources)
    {
        (_cluster, Clone) = (cluster, clone);
        (Role, _vip) = (resources.OfType<PrimaryResource>().Single(), resources.OfType<IpResource>().First());
        Servers = [.. cluster.Machines.Select(machine => new SimulatedServer(machine, this))];
        cluster.Scheduler.After(Interval, Tick);
    }

    public OcfResource Clone { get; }

    public PrimaryResource Role { get; }

    public List<SimulatedServer> Servers { get; }

    public SimulatedServer? Primary => Servers.Find(server => server.IsPrimary);

    /// <value>Those that are connected to the primary.</value>
    public IEnumerable<SimulatedServer> Standbys => Primary is { } primary && primary.Machine.Serves(_vip) ? InReachOf(primary) : [];

    /// <value>True: commits wait for no standby, so a failover may lose the rows that the standbys have not received.</value>
    public bool MayLoseRows { get; set; }

    /// <value>The client writes nothing.</value>
    public bool IsIdle { get; set; }

    public int Acknowledged { get; private set; }

    public static SimulatedDatabase? In(Cluster cluster)
    {
        var resources = cluster.Topology.Groups.SelectMany(group => group.Resources).ToList();
        return resources.Find(one => one is OcfResource { Type: AgentType }) is OcfResource clone ? new(cluster, clone, resources) : null;
    }

    public void Write(SimulatedServer primary)
    {
        primary.Log.Add(++_rows);
        primary.LogWrittenAt = primary.Machine.Now;
    }

    /// <summary>A primary that shuts down writes a last checkpoint, and sends the rest of its log to those that its VIP reaches.</summary>
    public void Flush()
    {
        if (Clone.Coordinated != true)
            return;
        Write(Primary!);
        foreach (var standby in Standbys.ToList())
            standby.Follow(Primary!);
    }

    public void CheckPromotion(SimulatedServer server)
    {
        if (Primary is { } other)
            throw new InvariantException($"{Clone.Name} is primary on {other.Machine.Name} and on {server.Machine.Name} (invariant 1)");
        if (MayLoseRows)
        {
            _givenUp.UnionWith(_acknowledged.Except(server.Log));
            _acknowledged.RemoveAll(_givenUp.Contains);
        }

        if (!server.Has(_acknowledged))
            throw new InvariantException(
                $"{server.Machine.Name} is promoted without {_acknowledged.Except(server.Log).Count()} acknowledged rows");
    }

    public void CheckRewind(SimulatedServer server)
    {
        var dropped = server.Log.Except(Primary!.Log).ToList();
        if (_givenUp.Overlaps(dropped) || _acknowledged.Intersect(dropped).Any())
            throw new InvariantException($"{server.Machine.Name} rewinds acknowledged rows");
    }

    /// <summary>The primary, if that server's node reaches it.</summary>
    public SimulatedServer? SourceOf(SimulatedServer server) =>
        Primary is { } primary && primary.Machine.Serves(_vip) && Reaches(server, primary) ? primary : null;

    public void Repair()
    {
        _triggers.Clear();
        Servers.ForEach(server => server.Repair());
    }

    /// <summary>For a fault at the worst moment: it happens once, right after the server's next step of that name.</summary>
    public void After(SimulatedServer server, string step, Action fault) => _triggers[(server, step)] = fault;

    public void Announce(SimulatedServer server, string step)
    {
        if (_triggers.Remove((server, step), out var fault))
            _cluster.Scheduler.After(TimeSpan.Zero, fault);
    }

    /// <summary>A primary that waits for no standby releases all commits.</summary>
    public void AcknowledgeLoneWrites()
    {
        if (Primary is not { Setting.IsBinding: false } primary || !primary.Machine.Serves(_vip))
            return;
        _acknowledged.AddRange(primary.Log.Skip(_acknowledged.Count));
        Acknowledged = _acknowledged.Count;
    }

    private IEnumerable<SimulatedServer> InReachOf(SimulatedServer primary) => Servers.Where(one =>
        one is { Runs: true, IsPrimary: false, IsFull: false, Hangs: false } && one.Identifier == primary.Identifier
        && Reaches(one, primary));

    private bool Reaches(SimulatedServer one, SimulatedServer primary) => !one.IsCutOff && primary is { IsCutOff: false, Hangs: false }
        && one.Machine.Link == LinkState.Up && _cluster.Network.Open(one.Machine.Index, primary.Machine.Index)
        && _cluster.Network.Open(primary.Machine.Index, one.Machine.Index);

    private void Tick()
    {
        _cluster.Scheduler.After(Interval, Tick);
        if (Primary is not { } primary || !primary.Machine.Serves(_vip))
            return;
        if (Clone.Coordinated != true)
        {
            Acknowledged += primary.IsFull ? 0 : 1;
            return;
        }

        foreach (var standby in Standbys.Where(_ => !_cluster.HostRandom.OneIn(3)))
        {
            standby.Follow(primary, standby.Lag);
            // As in PostgreSQL, a standby confirms an offset, whatever it has there.
            _acknowledged.AddRange(primary.Log.Take(standby.Log.Count).Skip(_acknowledged.Count));
        }

        AcknowledgeLoneWrites();
        Acknowledged = _acknowledged.Count;
        if (!IsIdle && primary is { IsFull: false, Hangs: false, HasHungDisk: false } && primary.Log.Count < Acknowledged + 3)
            Write(primary);
    }
}
