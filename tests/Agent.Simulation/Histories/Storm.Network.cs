namespace ClusterPortal.Agent.Simulation.Histories;

/// <summary>What befalls packets.</summary>
internal sealed partial class Storm
{
    private void Foul()
    {
        var delay = _random.OneIn(2) ? 1 : 1 + _random.Below(_cluster.Deadtime * (_random.OneIn(4) ? 2 : 1) / 3);
        _tale.Say($"the network loses {Sometimes(25)} %, doubles {Sometimes(10)} %, repeats {Sometimes(5)} % and takes up to {delay} ms");
    }

    private int Sometimes(int percent) => _random.OneIn(2) ? 0 : _random.Below(percent + 1);

    private void CutOneWay() => Between((a, b) => _tale.Say($"cut {a} to {b} one way"));

    private void CutPair() => Between((a, b) => _tale.Say($"cut {a} from {b}"));

    private void CutPath() => Between((a, b) => _tale.Say($"cut path 1 between {a} and {b}"));

    private void Isolate()
    {
        var alone = Anyone;
        _tale.Say($"cut {alone} from {List(_cluster.Nodes.Where(other => other != alone))}");
    }

    /// <summary>A node loses the LAN, perhaps with its ping group, and keeps a direct link to one peer.</summary>
    private void CrossOver() => Between((alone, peer) =>
    {
        if (_cluster.Nodes.Length > 2)
            _tale.Say($"cut {alone} from {List(_cluster.Nodes.Where(other => other != alone && other != peer))}");
        if (_random.OneIn(2))
            return;
        _tale.Say($"{alone} loses the gateway");
        _tale.Later(UpTo(60), $"{alone} reaches 0 ping groups");
    });

    /// <summary>A node receives nothing, and its peers still receive its heartbeats.</summary>
    private void Deafen()
    {
        var deaf = Anyone;
        foreach (var other in _cluster.Nodes.Where(other => other != deaf))
            _tale.Say($"cut {other} to {deaf} one way");
    }

    private void Heal() => _tale.Say("heal the network");

    private void Split() => Split(_random.Next(), bridge: -1);

    /// <summary>Two halves that one node reaches both of.</summary>
    private void Bridge() => Split(_random.Next(), _random.Below(_cluster.Nodes.Length));

    private void Split(ulong side, int bridge)
    {
        Heal();
        var nodes = _cluster.Nodes;
        for (var a = 0; a < nodes.Length; a++)
        {
            var others = nodes.Where((_, b) => b > a && a != bridge && b != bridge && (side >> a & 1) != (side >> b & 1)).ToList();
            if (others.Count > 0)
                _tale.Say($"cut {nodes[a]} from {List(others)}");
        }
    }

    private void Flap() => Between((a, b) =>
    {
        for (var i = 0; i < _random.Below(10) + 2; i++)
            _tale.Later(UpTo(60), $"{(i % 2 == 0 ? "cut" : "join")} {a} to {b} one way");
    });

    private void Between(Action<string, string> action)
    {
        var (a, b) = (_random.Below(_cluster.Nodes.Length), _random.Below(_cluster.Nodes.Length - 1));
        action(_cluster.Nodes[a], _cluster.Nodes[b < a ? b : b + 1]);
    }

    private static string List(IEnumerable<string> nodes) => string.Join(", ", nodes);
}
