namespace ClusterPortal.Agent.Core.Promotion;

/// <summary>Whether a group answers for a copy's primary role. The usual cycle is Free, Held, Resigning, Rejoining, Free.</summary>
internal sealed class RoleTenure(bool isHeld)
{
    private State _state = isHeld ? State.Held : State.Free;

    private enum State
    {
        /// <summary>No group holds the role, so a copy that is primary has failed.</summary>
        Free,

        /// <summary>A group has promoted the copy or found it promoted, and monitors it.</summary>
        Held,

        /// <summary>The group is ending the role, and still answers for it.</summary>
        Resigning,

        /// <summary>The group has given the role up, and is bringing the copy back as a secondary.</summary>
        Rejoining,
    }

    public bool IsHeld => _state is State.Held or State.Resigning;

    public bool IsLeaving => _state is State.Resigning or State.Rejoining;

    public void Claim() => _state = _state switch
    {
        State.Free => State.Held,
        State.Rejoining => State.Resigning,
        _ => _state,
    };

    public void BeginLeaving() => _state = _state switch
    {
        State.Held => State.Resigning,
        State.Free => State.Rejoining,
        _ => _state,
    };

    public void Release() => _state = _state switch
    {
        State.Resigning => State.Rejoining,
        State.Held => State.Free,
        _ => _state,
    };

    /// <summary>A role that was not released stays held, as after a demotion that DRBD has refused.</summary>
    public void EndLeaving() => _state = _state switch
    {
        State.Rejoining => State.Free,
        State.Resigning => State.Held,
        _ => _state,
    };
}
