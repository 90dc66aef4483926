using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Core.Databases;

/// <summary>A primary's part: it raises the record's floor, and marks the stopped copies whose writes lie below it.</summary>
internal sealed class RecordKeeper(string node)
{
    /// <summary>Every write of the floor is a disk write on every node.</summary>
    private static readonly TimeSpan FloorInterval = TimeSpan.FromSeconds(5);

    /// <summary>By copy that confirms no more commits: the end of this primary's log after that was seen.</summary>
    private Dictionary<CopyMark, ulong> _stoppedAt = [];
    private Instant _nextFloor = Instant.Past;

    /// <returns>To be stored in this order.</returns>
    public List<AttributeValue> Advance(CopyComparison copies, CopyReading reading, CommitDecision commits, bool hasLostVip, Instant now)
    {
        // Under the mark, a promotion is as safe as with a synchronous standby.
        var own = commits.IsAlone ? reading with { IsSynchronous = true } : reading;
        var others = copies.Nodes.Where(other => other != node).Select(copies.MarkOf).ToLookup(mark => IsConnected(mark, true));
        _stoppedAt = others[false].Where(mark => !mark.IsCovered && (copies.IsStopped(mark.Node) || IsConnected(mark, false)))
            .ToDictionary(mark => mark, mark => _stoppedAt.GetValueOrDefault(mark, own.Position.Offset));
        var last = copies.Record is { Stage: PrimaryStage.Promoted } known && known.Node == node
            && (known.Database, known.Floor.History, known.IsSynchronous) == (own.Database, own.Position.History, own.IsSynchronous)
            ? known
            : null;
        var floor = last is null ? own.Began : Math.Max(last.Floor.Offset, Acknowledged(copies, own, hasLostVip));
        // After a change to synchronous replication, no standby need have the earlier writes.
        if (last is null && copies.Record is { Stage: PrimaryStage.Promoted } before && before.Floor.History == own.Position.History)
            floor = Math.Max(before.Floor.Offset, own.Applied);
        var marks = _stoppedAt.Where(stop => stop.Value <= floor).Select(stop => stop.Key with { IsCovered = true })
            .Concat(others[true].Where(mark => mark.IsCovered).Select(mark => mark with { IsCovered = false })).ToList();
        var promoted = PrimaryRecord.Of(node, PrimaryStage.Promoted, own, floor) with { IsAlone = commits.IsAlone, Era = copies.Era };
        var record = promoted.ToValue(copies.Clone);
        var isUrgent = marks is not [] || last?.IsAlone != commits.IsAlone || commits.Change == SettingChange.Clear;
        if (last is not null && !isUrgent && (now < _nextFloor || record == last.ToValue(copies.Clone)))
            return [];
        _nextFloor = now + FloorInterval;
        return [record, .. marks.Select(mark => mark.ToValue())];

        bool IsConnected(CopyMark mark, bool mayConfirm) =>
            own.Followers.Any(one => (one.Node, one.MayConfirm) == (mark.Node, mayConfirm));
    }

    /// <summary>
    /// What the best standby has. Without one, an asynchronous primary holds writes that no failover may drop, unless it has lost its
    /// standbys together with its clients.
    /// </summary>
    private static ulong Acknowledged(CopyComparison copies, CopyReading own, bool hasLostVip)
    {
        var standbys = own.Followers.Where(one => one.Node is null || copies.Nodes.Contains(one.Node, StringComparer.Ordinal));
        var takesNoWrites = hasLostVip || own is { IsSynchronous: true, NeededStandbys: > 0 };
        return standbys.Max(one => one.Applied) ?? (takesNoWrites ? 0 : own.Applied);
    }
}
