using ClusterPortal.Agent.Core.Execution;

namespace ClusterPortal.Agent.Core.Promotion;

/// <summary>How far a copy's <see cref="CopyStage"/> can be trusted. Only a proven one shows that the copy is not primary.</summary>
internal sealed class RoleProof(bool isProven)
{
    private State _state = isProven ? State.Proven : State.Doubted;

    private enum State
    {
        Proven,

        /// <summary>The copy may be primary now. Any clear answer of a monitor settles that.</summary>
        Doubted,

        /// <summary>A killed promotion may make the copy primary later. Only the copy's end settles that.</summary>
        PromotionLingers,

        /// <summary>The copy may be primary now, or become so later.</summary>
        DoubtedWhilePromotionLingers,
    }

    public bool IsInDoubt => _state is State.Doubted or State.DoubtedWhilePromotionLingers;

    public bool HasKilledPromotion => _state is State.PromotionLingers or State.DoubtedWhilePromotionLingers;

    public void Doubt() => _state = _state switch
    {
        State.Proven => State.Doubted,
        State.PromotionLingers => State.DoubtedWhilePromotionLingers,
        _ => _state,
    };

    public void OnPromotionKilled() => _state = _state switch
    {
        State.Proven => State.PromotionLingers,
        State.Doubted => State.DoubtedWhilePromotionLingers,
        _ => _state,
    };

    public void OnSeen(ResourceCondition condition) => _state = condition switch
    {
        ResourceCondition.Unknown => _state,
        ResourceCondition.Stopped => State.Proven,
        _ when HasKilledPromotion => State.PromotionLingers,
        _ => State.Proven,
    };
}
