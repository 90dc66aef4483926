using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Simulation.Hosts;

/// <summary>What an operator does to a copy's disk, and the decision to give up writes.</summary>
internal sealed partial class SimulatedDrbd
{
    private readonly Dictionary<Copy, Content> _snapshots = [];
    private readonly Dictionary<Copy, Content> _originals = [];
    private ulong _generations = 1;
    private ulong _acknowledgedIn = 1;
    private bool _givenUp;

    /// <summary>The writes that had been acknowledged when the last voter lost the latest record.</summary>
    private long? _unrecorded;

    /// <value>An operator keeps to the guide's limits, and accepts a copy after a loss unless the recorded data exists.</value>
    public bool IsLookedAfter { get; set; }

    /// <value>How often writes were given up for that reason.</value>
    public int LossesAccepted { get; private set; }

    public void Snapshot(Machine machine) => _snapshots[Of(machine)!] = Of(machine)!.Content;

    public void Replace(Machine machine) => Change(machine, _ => new Content(Writes: 0, Generation: 0, Earlier: [], IsWhole: false));

    public void PutBack(Machine machine) => Change(machine, copy => InvalidatedIfAlike(_originals.GetValueOrDefault(copy, copy.Content)));

    public void Invalidate(Machine machine) => Change(machine, copy => copy.Content with { IsWhole = false });

    public void Restore(Machine machine) => Change(machine, copy => InvalidatedIfAlike(_snapshots.GetValueOrDefault(copy, copy.Content)));

    /// <summary>Another copy was forced to be primary for a moment, and the operator ends the split-brain in its favour.</summary>
    public void Discard(Machine machine)
    {
        if (_copies.Exists(IsPrimary) || _copies.Find(copy => copy.Machine != machine && copy.Content.IsWhole) is not { } other)
            return;
        Change(machine, copy =>
        {
            BeginGeneration(other);
            return copy.Content with { IsWhole = false };
        });
    }

    /// <summary>An operator gives up the writes that this copy lacks, and forces a disk that DRBD will not use.</summary>
    public void Accept(Machine machine)
    {
        var copy = Of(machine)!;
        if (copy.Disk == DiskState.Unusable)
        {
            (copy.Disk, copy.Content) = (DiskState.UpToDate, copy.Content with { IsWhole = true });
            BeginGeneration(copy);
        }

        (Acknowledged, _givenUp) = (Math.Min(Acknowledged, copy.Content.Writes), true);
        machine.Agent!.Enqueue(Observation(copy, asksToWrite: false));
        machine.Agent.Enqueue(new ReplicaAccepted(_disk.Name));
    }

    public void RecordsLost(IReadOnlyList<ReplicaRecord> records)
    {
        var kept = _cluster.Machines.Where(_cluster.Voters.Votes).SelectMany(machine => machine.StoredReplicas);
        if (records is [var lost] && !kept.Any(record => (record.Term, record.Number).CompareTo((lost.Term, lost.Number)) >= 0))
            _unrecorded = Acknowledged;
    }

    private bool LacksWrites(Copy copy)
    {
        if (_cluster.Exemptions.Excuse(Exemption.LostRecord, copy.Writes < Acknowledged && Acknowledged == _unrecorded))
            Acknowledged = copy.Writes;
        return copy.Writes < Acknowledged;
    }

    /// <summary>Nothing tells a snapshot from later data of the same generation, so docs/guides/drbd.md says to discard it.</summary>
    private Content InvalidatedIfAlike(Content restored) =>
        _cluster.Exemptions.Excuse(Exemption.DrbdSnapshot, restored.Generation >= _acknowledgedIn && restored.Writes < Acknowledged)
            ? restored with { IsWhole = false }
            : restored;

    /// <summary>The guide's limits cover some changes of a disk before a majority has stored the latest generation.</summary>
    private void Change(Machine machine, Func<Copy, Content> content)
    {
        var copy = Of(machine)!;
        if (IsPrimary(copy) || _cluster.Exemptions.Excuse(Exemption.DrbdSnapshot, IsLookedAfter && (_givenUp || !IsRecorded())))
            return;
        var (before, after) = (copy.Content, content(copy));
        _cluster.Trace.Write(machine.Name, $"DRBD DISK CHANGED to generation {after.Generation} with {after.Writes} writes");
        TakeDown(copy);
        (copy.Content, copy.Disk) = (after, after.IsWhole ? DiskState.Consistent : DiskState.Unusable);
        _originals[copy] = before;
    }

    private bool IsRecorded()
    {
        var records = _cluster.Machines.SelectMany(machine => machine.StoredReplicas).ToList();
        return 2 * records.Count(record => record.Data?.Generations is [var named] && named >= _acknowledgedIn) > _cluster.Machines.Count;
    }

    private void BeginGeneration(Copy copy)
    {
        var earlier = copy.Content.Earlier.Prepend(copy.Content.Generation).Where(generation => generation > 0).Take(Remembered);
        copy.Content = copy.Content with { Generation = ++_generations, Earlier = [.. earlier] };
    }

    /// <summary>A loss that no agent reports, or that is none, stays unanswered, and the run then fails for want of service.</summary>
    private void AnswerLoss()
    {
        // Without a record the agents report no loss, and DRBD needs a first primary, as for a new resource.
        if (_cluster.Exemptions.Excuse(Exemption.LostRecord, IsLookedAfter && Acknowledged == _unrecorded && _copies.TrueForAll(copy =>
            copy is { Up: true, Disk: DiskState.Unusable, Machine.Agent.Replica: { Record.Term: 0, Obstacle: ReplicaObstacle.None } })))
            Accept(_copies.MaxBy(copy => copy.Content.Rank)!.Machine);
        if (!IsLookedAfter || !_copies.TrueForAll(copy => copy.Up && copy.Machine.Agent?.Replica?.Record.Data?.Lost == true))
            return;
        if (!_givenUp && _copies.Exists(copy => copy.Content.IsWhole && copy.Content.Generation == LatestRecorded(copy)))
            return;
        LossesAccepted += _givenUp ? 0 : 1;
        Accept(_copies.MaxBy(copy => copy.Content.Rank)!.Machine);

        static ulong? LatestRecorded(Copy copy) => copy.Machine.Agent!.Replica!.Record.Data!.Generations is [var named] ? named : null;
    }

    /// <param name="Writes">The last acknowledged write that it has.</param>
    /// <param name="Generation">Stands for DRBD's current UUID.</param>
    /// <param name="IsWhole">Otherwise DRBD calls it inconsistent.</param>
    private sealed record Content(long Writes, ulong Generation, IReadOnlyList<ulong> Earlier, bool IsWhole)
    {
        /// <summary>DRBD copies from the higher to the lower.</summary>
        public (bool, ulong, long) Rank => IsWhole ? (true, Generation, Writes) : default;

        public DataLineage Lineage => IsWhole ? new DataLineage([Generation], Earlier) : DataLineage.None;

        public bool IsBehind(Content other) => Rank.CompareTo(other.Rank) < 0;
    }
}
