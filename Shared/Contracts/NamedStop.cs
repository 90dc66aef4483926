namespace ClusterPortal.Shared.Contracts;

/// <summary>The part that a request asks to stop or remove, as "stop GROUP" does. Its stop needs no further consent.</summary>
/// <param name="Kind">One of <see cref="ImpactKind"/>.</param>
/// <param name="Subject">As in an <see cref="Impact"/>.</param>
public sealed record NamedStop(string Kind, string Subject)
{
    /// <summary>A group stands for all that it holds, but not for other groups that depend on it.</summary>
    public bool Covers(Impact impact)
    {
        if (impact.Effect != ImpactEffect.Stop)
            return false;
        return Kind == ImpactKind.Group ? impact.Group == Subject : impact.Kind == Kind && impact.Subject == Subject;
    }
}
