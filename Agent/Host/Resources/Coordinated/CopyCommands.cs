using System.Globalization;
using ClusterPortal.Agent.Core.Databases;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Control;
using ClusterPortal.Agent.Host.Resources.Databases;

namespace ClusterPortal.Agent.Host.Resources.Coordinated;

/// <summary>The agent's side of <c>accept-copy</c> and <c>rebuild</c>.</summary>
internal sealed class CopyCommands(CoordinatedCopy copy)
{
    public const string AcceptVerb = "accept-database";
    public const string RebuildVerb = "rebuild";

    private string Name => $"{copy.Clone.Name} on {copy.Client.Node}";

    public ControlResponse Accept()
    {
        var (watch, copies) = (copy.Watch, copy.Watch.Copies);
        if (copy.Agent.Server is null)
            return Refuse($"The cluster does not compare the copies of the {copy.Clone.Type} agent. Its promotion scores decide.");
        if (copy.Client.Access != AttributeAccess.Current)
            return NoQuorum();
        if (copies.Primary is { } primary)
            return Refuse($"{copy.Clone.Name} has a primary on {primary}, so nothing was changed. To switch over, use move.");
        if ((watch.Reading ?? watch.Hold.Reading) is not { IsRecovering: false } reading)
            return Refuse($"{Name} does not run, or is still starting. Bring the node online, and wait until status shows the copy.");
        return watch.Store(copies.Accept(copy.Client.Node, reading))
            ? new(Ok: true, $"{Name} will be the next primary. Writes that only other copies have are lost.\n")
            : NoQuorum();
    }

    /// <summary>The steps of the command, which does the copying. Each answers at once.</summary>
    public ControlResponse Rebuild(IReadOnlyList<string>? step) => step switch
    {
        _ when copy.Agent.Server is not PostgresServer => Refuse($"{Name} is not run by pgsqlms."),
        _ when copy.Client.Access != AttributeAccess.Current => NoQuorum(),
        ["check"] => Objection() ?? new(Ok: true, PositionOnThisHistory()),
        ["hold", var process] => Objection() ?? (copy.Watch.Hold.TryReserve((int)CopyState.Number(process))
            ? new(Ok: true, copy.IsIdle ? "stopped" : "")
            : Refuse($"{Name} is already being rebuilt.")),
        ["release"] => Release(),
        _ => new(Ok: true, copy.Watch.Phase == CopyPhase.Replicating ? "replicating" : ""),
    };

    private static ControlResponse Refuse(string why) => new(Ok: false, Error: why);

    private ControlResponse NoQuorum() => Refuse($"{copy.Client.Node} has no quorum. Bring the other nodes back first.");

    private ControlResponse? Objection() => copy.Watch switch
    {
        { Phase: CopyPhase.Primary } => Refuse($"{Name} is the primary. Run rebuild on the node whose copy is to be replaced."),
        { Copies.Primary: null } => Refuse($"{copy.Clone.Name} has no primary to copy from, so nothing was changed. See status."),
        { Phase: CopyPhase.Replicating, Hold.NeedsRebuild: false } =>
            Refuse($"{Name} is replicating, and needs no rebuild. To rebuild it anyway, run standby first."),
        _ => null,
    };

    /// <summary>An abandoned timeline can have the number of the primary's, and is not ahead of it for that.</summary>
    private string PositionOnThisHistory() =>
        (copy.Watch.Reading ?? copy.Watch.Hold.Reading ?? ((PostgresServer)copy.Agent.Server!).ReadControlFile()) is { } own
        && copy.Watch.Copies.FaultOf(copy.Client.Node, own) != CopyFault.Diverged
            ? string.Create(CultureInfo.InvariantCulture, $"{own.Database} {own.Position.History} {own.Position.Offset}")
            : "";

    private ControlResponse Release()
    {
        if (!copy.Watch.Store([copy.Watch.Copies.StartOf(copy.Client.Node)]))
            return NoQuorum();
        copy.Watch.Hold.Release();
        return new(Ok: true);
    }
}
