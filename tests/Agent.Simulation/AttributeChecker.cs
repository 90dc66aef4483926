using System.Globalization;
using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Simulation;

/// <summary>
/// Uses attributes as OCF agents do. Each node writes rising numbers, and no answer may have a lower one than was acknowledged or read
/// anywhere before its request.
/// </summary>
internal sealed class AttributeChecker(Cluster cluster, Prng random)
{
    private readonly Dictionary<string, ulong> _floor = new(StringComparer.Ordinal);
    private readonly Dictionary<ulong, (Dictionary<string, ulong> Floor, AttributeValue? Change)> _open = [];
    private readonly Dictionary<string, ulong> _lastRequest = new(StringComparer.Ordinal);
    private readonly Dictionary<string, ulong> _lastWritten = new(StringComparer.Ordinal);
    private readonly Dictionary<string, string> _lastOutcome = new(StringComparer.Ordinal);
    private readonly Dictionary<string, Hosts.Kernel> _writtenOn = new(StringComparer.Ordinal);

    /// <summary>Records of nodes without a vote that are later than any voter's after a loss.</summary>
    private readonly List<AttributeRecord> _orphans = [];

    /// <summary>By write: the orphans that outranked the view in which it was last read.</summary>
    private readonly Dictionary<ulong, List<AttributeRecord>> _outranked = [];
    private ulong _requests;

    private IEnumerable<Dictionary<string, ulong>> Floors => _open.Values.Select(open => open.Floor).Append(_floor);

    /// <summary>Of the node's last request: open, done, overlimit or unavailable.</summary>
    public string OutcomeOn(string node) => _lastOutcome.GetValueOrDefault(node, "open");

    /// <summary>In bursts, so that reads meet writes that are under way.</summary>
    public void KeepUsing() => cluster.Scheduler.After(
        TimeSpan.FromMilliseconds(random.Between(0, random.OneIn(2) ? 5 : 2L * cluster.Topology.Timing.DeadtimeMs)), () =>
        {
            var written = random.Pick<AttributeScope?>([null, null, AttributeScope.Permanent, AttributeScope.Transient]);
            Ask(random.Pick(cluster.Machines), written);
            KeepUsing();
        });

    /// <param name="written">Null for a read.</param>
    public void Ask(Machine machine, AttributeScope? written, string name = "number")
    {
        if (machine is not { Agent: { } agent, Outdated: false })
            return;
        var id = _lastRequest[machine.Name] = ++_requests;
        var change = written is { } scope ? new AttributeValue(new(scope, machine.Name, name), $"{id}") : null;
        (_open[id], _writtenOn[$"{id}"]) = ((new(_floor, StringComparer.Ordinal), change), machine.Kernel);
        _lastOutcome.Remove(machine.Name);
        agent.Enqueue(new AttributeRequest(id, change));
    }

    public void Take(Machine machine, AttributeStatus status)
    {
        foreach (var (id, outcome) in status.Answers)
        {
            if (!_open.Remove(id, out var asked))
                throw new InvariantException($"{machine.Name} answers a request for attributes twice");
            if (_lastRequest[machine.Name] == id)
                _lastOutcome[machine.Name] = outcome.ToString().ToLowerInvariant();
            if (outcome == AttributeOutcome.Done && asked.Change is not null)
                _lastWritten[machine.Name] = id;
            if (outcome == AttributeOutcome.Done)
                Check(machine, status.Table, asked.Floor, asked.Change);
        }
    }

    /// <summary>The protocol assumes that the voters which stored a write do not all lose their disks.</summary>
    public void DiskLost()
    {
        var voters = cluster.Machines.Where(machine => machine.StoredAttributes is not null && cluster.Voters.Votes(machine)).ToList();
        var known = _floor.Count;
        foreach (var floor in Floors)
        {
            foreach (var (node, number) in floor.Where(written => written.Value > 0))
            {
                if (!voters.Exists(voter => NumberOf(node, voter.StoredAttributes!.Table!) >= number))
                    floor.Remove(node);
            }
        }

        cluster.Exemptions.Excuse(Exemption.LostRecord, _floor.Count < known);
        _orphans.RemoveAll(orphan => !cluster.Machines.Any(machine => machine.StoredAttributes?.Term >= orphan.Term));
        _orphans.AddRange(cluster.Machines
            .Where(machine => machine.StoredAttributes is { } own && voters.TrueForAll(voter => voter.StoredAttributes!.Term < own.Term))
            .Select(machine => machine.StoredAttributes!));
    }

    /// <summary>An operator accepts the loss of what was written so far. Later writes must last.</summary>
    public void GiveUp()
    {
        foreach (var floor in Floors)
            floor.Clear();
    }

    /// <summary>Writes on some node of a whole cluster. Null: that succeeds within a second and a deadtime.</summary>
    public string? Unavailable()
    {
        if (cluster.Topology.Quorum.NoQuorum != Shared.Topology.NoQuorumPolicy.Stop)
            return null; // validation allows no coordinated clone there
        var (writer, before) = (random.Pick(cluster.Machines.Where(machine => machine.Declared).ToList()), _requests);
        Ask(writer, AttributeScope.Permanent);
        cluster.Run(TimeSpan.FromMilliseconds(1_000 + cluster.Topology.Timing.DeadtimeMs));
        return _lastWritten.GetValueOrDefault(writer.Name) > before ? null : $"{writer.Name} cannot write an attribute";
    }

    private static ulong NumberOf(string node, AttributeTable table) =>
        ulong.Parse(table.Find(new(AttributeScope.Permanent, node, "number"))?.Value ?? "0", CultureInfo.InvariantCulture);

    private void Check(Machine reader, AttributeTable table, Dictionary<string, ulong> floor, AttributeValue? change)
    {
        if (change is not null && table.Find(change.Key) != change)
            throw new InvariantException($"{reader.Name} acknowledges a write that its attributes lack");
        if (table.Find(new(AttributeScope.Transient, reader.Name, "number"))?.Value is { } own && _writtenOn[own] != reader.Kernel)
            throw new InvariantException($"{reader.Name} reads a transient attribute from before its reboot");
        var outranking = _orphans.FindAll(orphan => Outranks(orphan, reader));
        foreach (var node in cluster.Machines.Select(machine => machine.Name))
        {
            var number = NumberOf(node, table);
            if (number < floor.GetValueOrDefault(node) && !WasBroughtBack(node, number, floor[node]))
                throw InvariantException.Split($"{reader.Name} reads an older attribute of {node} than was acknowledged");
            _floor[node] = Math.Max(_floor.GetValueOrDefault(node), number);
            _outranked[number] = outranking;
        }
    }

    /// <summary>The voters have begun anew under the revision in which the orphan was written, which its term shows.</summary>
    private static bool Outranks(AttributeRecord orphan, Machine reader) =>
        (long)(orphan.Term >> 28) + 1 >= reader.StoredVotes?.Agreed.Revision && orphan.Term >= reader.Agent!.Core.AcceptedView.Id.Term;

    /// <summary>Only the orphan's own value may take the place of the lost write.</summary>
    private bool WasBroughtBack(string node, ulong number, ulong lost)
    {
        if (!cluster.Exemptions.Excuse(Exemption.OldRecord, _outranked[lost].Exists(orphan => NumberOf(node, orphan.Table!) == number)))
            return false;
        foreach (var floor in Floors.Where(floor => floor.GetValueOrDefault(node) == lost))
            floor[node] = number;
        return true;
    }
}
