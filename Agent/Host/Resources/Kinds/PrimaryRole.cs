using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Resources.Kinds;

/// <summary>Starts by promoting this node's copy of a clone and stops by demoting it. A secondary counts as stopped.</summary>
internal sealed class PrimaryRole(PrimaryResource role, KindSurroundings around, PromotableCopies copies) : IResourceKind
{
    /// <summary>Null: the clone is neither configured nor recorded as started here.</summary>
    private readonly PromotableCopy? _copy = copies.Find(role.Of) is { } clone ? new PromotableCopy(clone, around, copies) : null;

    private Sentence NoClone => $"There is no promotable ocf resource named {role.Of}.";

    public ActionResult Start(TimeSpan longest)
    {
        if (_copy is null)
            return ActionResult.Failed(NoClone) with { DidNothing = true };
        if (copies.Verify(role.Of).Objection(role.Of) is { } objection && !IsPrimary(_copy))
            return ActionResult.Failed(objection);
        copies.Hold(role.Of, held: true);
        var promotion = _copy.Change("promote", longest, CancellationToken.None);
        copies.Doubt(role.Of, promotion.Interrupted);
        // Only the failure: a promotion that could not run does not prove that the copy is secondary.
        return ActionResult.Of(promotion.Failure);
    }

    /// <summary>A failed primary may refuse the demotion. Stopping the copy ends the role too, as its monitor will notice.</summary>
    public ActionResult Stop(TimeSpan longest, CancellationToken cancellation)
    {
        if (_copy is null || Ask(TimeSpan.FromMilliseconds(role.MonitorTimeoutMs), TimeSpan.Zero, cancellation) is
            { Condition: ResourceCondition.Stopped })
            return ActionResult.Done;
        if (copies.IsInDoubt(role.Of))
            return _copy.Restart(cancellation);
        var failed = _copy.IsFailedPrimary;
        var demotion = _copy.Change("demote", longest, cancellation);
        return !demotion.Ok && failed ? _copy.Stop(longest, cancellation) : demotion;
    }

    public ResourceWord? Ask(TimeSpan longest, TimeSpan interval, CancellationToken cancellation)
    {
        if (_copy is null)
            return ResourceWord.Stopped(NoClone);
        var word = _copy.Status(longest, interval, cancellation);
        if (word is not { Condition: ResourceCondition.Running or ResourceCondition.Stopped })
            return word;
        if (word.Condition == ResourceCondition.Stopped)
            copies.Doubt(role.Of, inDoubt: false);
        if (copies.IsInDoubt(role.Of))
            return ResourceWord.Unknown($"the failed promotion of {role.Of} may still take effect");
        copies.Hold(role.Of, _copy.IsPrimary);
        return word.Condition == ResourceCondition.Running && !_copy.IsPrimary ? ResourceWord.Stopped($"{role.Of} is secondary") : word;
    }

    private bool IsPrimary(PromotableCopy copy) =>
        copy.Status(TimeSpan.FromMilliseconds(role.MonitorTimeoutMs), TimeSpan.Zero, CancellationToken.None) is not null && copy.IsPrimary;
}
