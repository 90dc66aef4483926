using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Shared.Topology.Effects;

/// <summary>A row of <see cref="FieldEffects"/>: when a field does not do what its author expects, and what to tell them.</summary>
/// <typeparam name="T">The part that has the field, with the surroundings that decide its effect.</typeparam>
/// <param name="Field">Its path within the part, as in <c>persistence/netmask</c>.</param>
internal sealed record FieldEffect<T>(string Field, Func<T, bool> Misleads, Func<T, Sentence> Warning)
{
    public string Code { get; init; } = MisleadingField.NoEffect;

    public Effect Effect { get; init; } = Effect.None;
}

/// <summary>What a misleading field still does. That decides whether a new one is refused.</summary>
internal enum Effect
{
    /// <summary>The cluster behaves the same without it.</summary>
    None,

    /// <summary>It is written to the IPVS table, where nothing reads it. An import keeps it, in order to reproduce that table.</summary>
    OnlyInTable,

    /// <summary>It works, but not as fully as its author may think.</summary>
    Partial,
}

/// <summary>The rows for one kind of part.</summary>
/// <param name="Always">Fields that have an effect with every value that the other rules accept.</param>
/// <param name="Rows">A field may have several. The first that fits gives the warning.</param>
internal sealed record FieldTable<T>(IReadOnlyList<string> Always, IReadOnlyList<FieldEffect<T>> Rows)
{
    public IReadOnlyList<FieldEffect<T>> Misleading(T part)
    {
        IReadOnlyList<FieldEffect<T>> found = [];
        for (var i = 0; i < Rows.Count; i++)
        {
            if (Rows[i].Misleads(part))
                found = [.. found.Append(Rows[i]).DistinctBy(row => row.Field, StringComparer.Ordinal)];
        }

        return found;
    }
}
