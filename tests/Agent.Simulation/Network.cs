using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Wire;

namespace ClusterPortal.Agent.Simulation;

/// <summary>How the network treats packets for now.</summary>
public sealed record Weather
{
    public Ratio Loss { get; init; } = Ratio.Never;

    public Ratio Duplicate { get; init; } = Ratio.Never;

    /// <value>A packet that was seen before is sent once more, long after.</value>
    public Ratio Replay { get; init; } = Ratio.Never;

    public TimeSpan DelayMin { get; init; } = TimeSpan.FromMicroseconds(50);

    public TimeSpan DelayMax { get; init; } = TimeSpan.FromMicroseconds(500);
}

/// <summary>Datagrams between nodes: each direction of each pair can be cut by itself, on each path or on all.</summary>
public sealed class Network
{
    private const int Remembered = 64;

    private readonly Scheduler _scheduler;
    private readonly Prng _random;
    private readonly Trace _trace;
    private readonly int _nodes;
    private readonly int _paths;
    private readonly bool[] _cut;
    private readonly bool[] _detached;
    private readonly List<(int From, int To, int Path, Datagram Packet)> _seen = [];
    private readonly Stack<Parcel> _idle = new();
    private readonly Dictionary<string, HeartbeatReader> _readers = new(StringComparer.Ordinal);

    public Network(Scheduler scheduler, Prng random, Trace trace, int nodes, int paths)
    {
        (_scheduler, _random, _trace, _nodes, _paths) = (scheduler, random, trace, nodes, paths);
        _cut = new bool[nodes * nodes * paths];
        _detached = new bool[nodes];
    }

    public Weather Weather { get; set; } = new();

    /// <value>Receiver, path, packet.</value>
    public required Action<int, int, Datagram> Deliver { get; init; }

    public long Sent { get; private set; }

    public void Set(int from, int to, bool open)
    {
        for (var path = 0; path < _paths; path++)
            Set(from, to, path, open);
    }

    public void Set(int from, int to, int path, bool open)
    {
        _cut[Place(from, to, path)] = !open;
        _trace.Add(1, from << 16 | to << 8 | path, open ? 1 : 0);
    }

    /// <summary>The node's switch ports pass nothing, whatever else is cut or healed.</summary>
    public void Detach(int node, bool detached) => _detached[node] = detached;

    /// <summary>One for all whose rosters are alike at this moment.</summary>
    public HeartbeatReader ReaderFor(Roster roster)
    {
        var names = Enumerable.Range(0, roster.Count).Select(node => roster[node]).ToList();
        var key = string.Join(' ', names);
        if (_readers.TryGetValue(key, out var reader))
            return reader;
        var copy = new Roster();
        names.ForEach(name => copy.Add(name));
        return _readers[key] = new HeartbeatReader(copy);
    }

    public void HealAll()
    {
        Array.Clear(_cut);
        _trace.Add(2);
        _trace.Write("network", $"everything is connected");
    }

    public bool Open(int from, int to, int path) => !_cut[Place(from, to, path)] && !_detached[from] && !_detached[to];

    /// <summary>On any path.</summary>
    public bool Open(int from, int to)
    {
        for (var path = 0; path < _paths; path++)
        {
            if (Open(from, to, path))
                return true;
        }

        return false;
    }

    public void Send(int from, int to, int path, Datagram packet)
    {
        Sent++;
        Remember(from, to, path, packet);
        if (_random.Chance(Weather.Replay))
        {
            var (oldFrom, oldTo, oldPath, old) = _random.Pick(_seen);
            Carry(oldFrom, oldTo, oldPath, old);
        }

        if (_random.Chance(Weather.Loss))
            return;
        Carry(from, to, path, packet);
        if (_random.Chance(Weather.Duplicate))
            Carry(from, to, path, packet);
    }

    private void Carry(int from, int to, int path, Datagram packet)
    {
        if (!_idle.TryPop(out var parcel))
            parcel = new Parcel(this);
        (parcel.From, parcel.To, parcel.Path, parcel.Packet) = (from, to, path, packet);
        _scheduler.After(_random.Between(Weather.DelayMin, Weather.DelayMax), parcel.Arrive);
    }

    /// <summary>A cut takes what is on its way too.</summary>
    private void Arrived(Parcel parcel)
    {
        var (to, path, packet) = (parcel.To, parcel.Path, parcel.Packet!);
        var cut = !Open(parcel.From, to, path);
        parcel.Packet = null;
        _idle.Push(parcel);
        if (!cut)
            Deliver(to, path, packet);
    }

    private void Remember(int from, int to, int path, Datagram packet)
    {
        if (Weather.Replay.Of == 0)
            return;
        if (_seen.Count < Remembered)
            _seen.Add((from, to, path, packet));
        else if (_random.OneIn(20))
            _seen[_random.Below(Remembered)] = (from, to, path, packet);
    }

    private int Place(int from, int to, int path) => (from * _nodes + to) * _paths + path;

    /// <summary>A packet on its way. Most of what happens is the arrival of packets, so these are used again.</summary>
    private sealed class Parcel
    {
        public Parcel(Network network) => Arrive = () => network.Arrived(this);

        public Action Arrive { get; }

        public int From { get; set; }

        public int To { get; set; }

        public int Path { get; set; }

        public Datagram? Packet { get; set; }
    }
}
