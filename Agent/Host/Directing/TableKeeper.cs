using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Directing;

/// <summary>What a look at the table found.</summary>
/// <param name="Drift">What others changed, field by field.</param>
/// <param name="Repaired">Of that, what was put right.</param>
/// <param name="Adopted">Of that, what holds from now on.</param>
/// <param name="Refused">New refusals of the kernel.</param>
public sealed record TableFindings(
    IpvsReading Reading, IReadOnlyList<Sentence> Drift, IReadOnlyList<Sentence> Repaired, IReadOnlyList<Sentence> Adopted,
    IReadOnlyList<IpvsRefusal> Refused);

/// <summary>
/// Keeps the services that are wanted in a table, and leaves all others alone. A change of what is wanted is written at once, as the difference to
/// what was wanted before, without reading the table: it costs the same however large that is. What others did is seen by <see cref="Look"/>.
/// For one thread.
/// </summary>
public sealed class TableKeeper(IIpvs ipvs, TableMemory memory, Func<Instant> clock)
{
    private const int SteadyAttempts = 5;

    private readonly Refusals _refusals = new();
    private readonly HashSet<IpvsOperation> _adopted = [];
    private readonly Dictionary<IpvsServiceKey, IpvsServiceEntry> _former = []; // wanted no more, but not deleted yet
    private Dictionary<IpvsServiceKey, IpvsServiceEntry>? _wanted;

    /// <value>Told of each change that is sent to the kernel.</value>
    internal Action<IReadOnlyList<IpvsOperation>, Instant>? Wrote { get; init; }

    /// <summary>What was wanted last, also by an earlier life of this agent.</summary>
    public IpvsServiceEntry? Wanted(IpvsServiceKey service) => Begun().GetValueOrDefault(service);

    public IReadOnlyList<Sentence> RefusedOf(IpvsServiceKey service) => _refusals.Of(service);

    /// <summary>Makes this the whole of what is wanted.</summary>
    public IReadOnlyList<IpvsRefusal> Want(IpvsTable table)
    {
        var before = Begun();
        _wanted = table.Services.ToDictionary(s => s.Service.Key);
        foreach (var (key, entry) in before)
            _former[key] = entry;
        var news = Write(IpvsDiff.Compute(new IpvsTable([.. before.Values]), table, before.Keys.ToHashSet()));
        ForgetFormer();
        return news;
    }

    /// <summary>Changes what is wanted of one service.</summary>
    public IReadOnlyList<IpvsRefusal> Want(IpvsServiceEntry entry)
    {
        var before = Wanted(entry.Service.Key);
        Begun()[entry.Service.Key] = entry;
        return Write(IpvsDiff.Compute(new IpvsTable(before is null ? [] : [before]), new IpvsTable([entry]), new HashSet<IpvsServiceKey>()));
    }

    /// <summary>Reads the table and puts right what the policy of its service does not leave to others.</summary>
    public TableFindings Look(Func<IpvsServiceKey, TableDrift> policy)
    {
        var (reading, differences) = ReadSteadily();
        var now = clock();
        _refusals.Keep(differences);
        var drift = differences.Where(o => !_refusals.Holds(o)).ToList();
        var foreign = drift.Where(o => policy(o.ServiceKey) is not TableDrift.Repair).ToHashSet();
        var due = differences.Where(o => !foreign.Contains(o) && _refusals.MayTry(o, now)).ToList();
        var news = due.Count == 0 ? [] : _refusals.Take(due, Apply(due), now);
        var adopted = foreign.Where(o => policy(o.ServiceKey) is TableDrift.Adopt).ToList();
        var newlyAdopted = adopted.Where(o => !_adopted.Contains(o)).ToList();
        _adopted.Clear();
        _adopted.UnionWith(adopted);
        ForgetFormer();
        IReadOnlyList<Sentence> Words(IEnumerable<IpvsOperation> operations) =>
            [.. operations.SelectMany(o => DriftText.Of(reading.Table, o))];
        return new TableFindings(reading, Words(drift.Except(adopted)), Words(drift.Where(o => !foreign.Contains(o))), Words(newlyAdopted), news);
    }

    /// <summary>Writes down what is ours now. Apart from the change itself, which does not wait for the disk.</summary>
    /// <exception cref="IOException">The disk refuses.</exception>
    public void Remember() => memory.Write(new IpvsTable([.. Begun().Values, .. _former.Values]));

    /// <summary>A service is ours until the kernel has deleted it, and what it refuses to delete is tried again.</summary>
    private void ForgetFormer()
    {
        foreach (var gone in _former.Keys.Where(k => Begun().ContainsKey(k) || !_refusals.Holds(new DeleteService(k))).ToList())
            _former.Remove(gone);
    }

    private IReadOnlyList<IpvsRefusal> Write(IReadOnlyList<IpvsOperation> operations)
    {
        if (operations.Count == 0)
            return [];
        foreach (var operation in operations)
            _refusals.Forget(operation);
        var refusals = Apply(operations);
        var surprising = Surprising(refusals);
        if (surprising.Count > 0)
        {
            var wanted = new IpvsTable([.. surprising.Where(Begun().ContainsKey).Select(s => Begun()[s])]);
            operations = [.. IpvsDiff.Compute(ipvs.Read().Table, wanted, surprising), .. operations.Where(o => !surprising.Contains(o.ServiceKey))];
            refusals = [.. Apply([.. operations.Where(o => surprising.Contains(o.ServiceKey))]), .. refusals.Where(r => !surprising.Contains(r.Operation.ServiceKey))];
        }

        return _refusals.Take(operations, refusals, clock());
    }

    /// <summary>Without an answer it is not known what became of the changes: they count as refused, and the next reading tells which are due.</summary>
    private IReadOnlyList<IpvsRefusal> Apply(IReadOnlyList<IpvsOperation> operations)
    {
        Wrote?.Invoke(operations, clock());
        try
        {
            return ipvs.Apply(operations);
        }
        catch (KernelException e)
        {
            return [.. operations.Select(o => new IpvsRefusal(o, e))];
        }
    }

    /// <summary>Services that are not as they were last wanted: others added or deleted something, or the kernel had refused it. They need a look at the table itself.</summary>
    private static HashSet<IpvsServiceKey> Surprising(IReadOnlyList<IpvsRefusal> refusals)
    {
        const int exists = 17, noEntry = 2, noProcess = 3; // asm-generic/errno-base.h
        var refused = refusals.Where(r => r.Operation is AddService && r.Reason.Errno != exists).Select(r => r.Operation.ServiceKey).ToHashSet();
        return [.. refusals.Where(r => r.Reason.Errno is exists or noProcess || (r.Reason.Errno == noEntry && r.Operation is EditDestination or DeleteDestination)).Select(r => r.Operation.ServiceKey).Except(refused)];
    }

    /// <summary>A dump counts places and is no picture of one moment: a difference counts when two readings in a row agree.</summary>
    private (IpvsReading Reading, IReadOnlyList<IpvsOperation> Differences) ReadSteadily()
    {
        IReadOnlyList<IpvsOperation>? before = null;
        for (var attempt = 1; ; attempt++)
        {
            var reading = ipvs.Read();
            var wanted = new IpvsTable([.. Begun().Values]);
            var differences = IpvsDiff.Compute(reading.Table, wanted, _former.Keys.Concat(Begun().Keys).ToHashSet());
            if (differences.Count == 0 || before?.SequenceEqual(differences) == true || attempt == SteadyAttempts)
                return (reading, differences);
            before = differences;
        }
    }

    /// <summary>
    /// At first an earlier life's table counts, unless none of it is left: then the machine was started anew, and what is missing is no drift.
    /// </summary>
    private Dictionary<IpvsServiceKey, IpvsServiceEntry> Begun()
    {
        if (_wanted is not null)
            return _wanted;
        var known = memory.Read()?.Services.ToDictionary(s => s.Service.Key) ?? [];
        var there = ipvs.Read().Table.Services.Any(s => known.ContainsKey(s.Service.Key));
        return _wanted = there ? known : [];
    }
}
