namespace ClusterPortal.Agent.Simulation;

/// <summary>
/// A pause of all links in which no machine fails. It may cost clients only its own length: no service stops, starts or changes its role,
/// nobody is fenced, no connection is reset, and each VIP returns to its owner (invariant 9).
/// </summary>
internal sealed class NetworkPause
{
    private readonly Cluster _cluster;
    private readonly List<string> _owners;
    private readonly long _moves;
    private readonly List<Machine> _back = [];
    private readonly List<string> _harms = [];

    public NetworkPause(Cluster cluster, bool dropsCarriers)
    {
        _cluster = cluster;
        _owners = Owners();
        _moves = cluster.Gates.Moves;
        foreach (var machine in cluster.Machines)
        {
            foreach (var other in cluster.Machines.Take(machine.Index))
                cluster.Cut(machine.Name, other.Name);
            if (dropsCarriers)
                machine.PullCables();
        }
    }

    public void EndFor(Machine machine)
    {
        machine.PlugCables(forwardsAfter: TimeSpan.Zero);
        foreach (var other in _back)
            _cluster.Join(machine.Name, other.Name);
        _back.Add(machine);
    }

    public void NoteHarm(string harm) => _harms.Add(harm);

    public void Check()
    {
        if (_harms is [var harm, ..])
            throw new InvariantException($"in a pause of the network, {harm} (invariant 9)");
        if (_cluster.Gates.Moves != _moves)
            throw new InvariantException("in a pause of the network, a VIP moves (invariant 9)");
        if (_owners.Except(Owners(), StringComparer.Ordinal).FirstOrDefault() is { } missing)
            throw new InvariantException($"after a pause of the network, {missing} is not back (invariant 9)");
    }

    private List<string> Owners() =>
        [.. _cluster.Topology.Groups.Select(group => $"{group.Name} on {string.Join(", ", _cluster.Owners(group.Name))}")];
}
