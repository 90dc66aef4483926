using System.Globalization;
using ClusterPortal.Agent.Core.Databases;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Routines;

namespace ClusterPortal.Agent.Core.Promotion;

/// <param name="Text">Why not, or what the command goes on with.</param>
public sealed record RepairAnswer(bool Ok, string Text = "");

/// <summary>The agent's side of <c>accept-copy</c> and <c>rebuild</c>.</summary>
public sealed class CopyRepairs
{
    private readonly LocalCopy _copy;
    private string? _rebuilder;

    internal CopyRepairs(LocalCopy copy) => _copy = copy;

    private CopyWatch Watch => _copy.Watch;

    private string Node => _copy.Session.Node;

    private string Name => $"{_copy.Clone.Name} on {Node}";

    public async Routine<RepairAnswer> Accept()
    {
        if (_copy.Host.Database is null)
            return Refuse($"The cluster does not compare the copies of the {_copy.Clone.Type} agent. Its promotion scores decide.");
        if (_copy.Session.Access != AttributeAccess.Current)
            return NoQuorum();
        if (Watch.Copies.Primary is { } primary)
            return Refuse($"{_copy.Clone.Name} has a primary on {primary}, so nothing was changed. To switch over, use move.");
        if ((Watch.Reading ?? Watch.Hold.Reading) is not { IsRecovering: false } reading)
            return Refuse($"{Name} does not run, or is still starting. Bring the node online, and wait until status shows the copy.");
        if (reading.IsEmpty && Watch.Copies.FilledCopies is [_, ..] filled)
            return Refuse($"{Name} is empty, and would erase the data on {string.Join(", ", filled)}. Nothing was changed. "
                + "Run accept-copy there, or delete that data first.");
        return await _copy.Session.Store(Watch.Copies.Accept(Node, reading))
            ? new(Ok: true, $"{Name} will be the next primary. Writes that only other copies have are lost.\n")
            : NoQuorum();
    }

    /// <summary>The steps of the command, which does the copying. Each answers at once.</summary>
    /// <param name="runs">Whether the process with that ID still runs. Its hold ends with it.</param>
    public async Routine<RepairAnswer> Rebuild(IReadOnlyList<string>? step, Func<string, bool> runs) =>
        _copy.Host.Database is not IDiskDatabase disk ? Refuse($"{Name} is not run by pgsqlms.") : step switch
        {
            _ when _copy.Session.Access != AttributeAccess.Current => NoQuorum(),
            ["check"] => Objection() ?? new(Ok: true, await PositionOnThisHistory(disk)),
            ["hold", var process] => Objection() ?? Reserve(process, runs),
            ["release"] => await Release(),
            _ => new(Ok: true, Watch.Phase == CopyPhase.Replicating ? "replicating" : ""),
        };

    private static RepairAnswer Refuse(string why) => new(Ok: false, why);

    private RepairAnswer NoQuorum() => Refuse($"{Node} has no quorum. Bring the other nodes back first.");

    private RepairAnswer? Objection() => Watch switch
    {
        { Phase: CopyPhase.Primary } => Refuse($"{Name} is the primary. Run rebuild on the node whose copy is to be replaced."),
        { Copies.Primary: null } => Refuse($"{_copy.Clone.Name} has no primary to copy from, so nothing was changed. See status."),
        { Phase: CopyPhase.Replicating, Hold.NeedsRebuild: false } =>
            Refuse($"{Name} is replicating, and needs no rebuild. To rebuild it anyway, run standby first."),
        _ => null,
    };

    private RepairAnswer Reserve(string process, Func<string, bool> runs)
    {
        if (Watch.Hold.Rebuilder is not null && _rebuilder != process)
            return Refuse($"{Name} is already being rebuilt.");
        _rebuilder = process;
        Watch.Hold.Reserve(() => runs(process));
        return new(Ok: true, _copy.State is { Role: CopyRole.Stopped, Wants: CopyAction.None } && !Watch.IsPaused ? "stopped" : "");
    }

    /// <summary>An abandoned timeline can have the number of the primary's, and is not ahead of it for that.</summary>
    private async Routine<string> PositionOnThisHistory(IDiskDatabase disk) =>
        (Watch.Reading ?? Watch.Hold.Reading ?? (await disk.ReadControlFile()).Reading) is { } own
        && Watch.Copies.FaultOf(Node, own) != CopyFault.Diverged
            ? string.Create(CultureInfo.InvariantCulture, $"{own.Database} {own.Position.History} {own.Position.Offset}")
            : "";

    private async Routine<RepairAnswer> Release()
    {
        if (!await _copy.Session.Store([Watch.Copies.StartOf(Node)]))
            return NoQuorum();
        Watch.Hold.Release();
        return new(Ok: true);
    }
}
