using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Shared.CutOver;

/// <summary>A step of a take-over or hand-back failed.</summary>
public sealed class CutOverException(Sentence reason) : Exception(Sentence.Text(reason))
{
    public Sentence Reason { get; } = reason;

    /// <value>The take-over was undone, and the predecessor runs again.</value>
    public bool HandedBack { get; init; }

    internal static void ThrowIfAny(IEnumerable<Sentence> problems)
    {
        if (problems.ToList() is [_, ..] found)
            throw new CutOverException(Sentence.Join(found));
    }
}
