using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.CutOver;

/// <summary>What the preflight of a take-over needs of the portal or the command that leads it.</summary>
public sealed record TakeOverTerms
{
    /// <summary>How a finding begins, in English, that <see cref="IsStrict"/> would make a refusal.</summary>
    public const string WarningPrefix = "Take-over risk: ";

    /// <value>Refuse what is otherwise a warning.</value>
    public bool IsStrict { get; init; }

    /// <value>The first revision and the latest ones before the current, oldest first. They tell edits from unread files.</value>
    public IReadOnlyList<ClusterTopology> Earlier { get; init; } = [];

    /// <value>Stores a revision and returns its number, or throws <see cref="CutOverException"/>. Null: nothing is carried over.</value>
    public Func<ClusterTopology, Task<long>>? Commit { get; init; }

    /// <value>Called after warnings, before the predecessor is touched. It may throw <see cref="CutOverException"/>.</value>
    public Func<Task> Warned { get; init; } = static () => Task.CompletedTask;
}
