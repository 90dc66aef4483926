using System.Collections.Immutable;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Shared.CutOver;

/// <summary>What a resumed take-over or hand-back cannot read from the nodes: its direction, and what ran where before it.</summary>
public sealed record CutOverCheckpoint
{
    public CutOverStage Stage { get; init; }

    /// <value>See <see cref="TakeOverTerms.IsStrict"/>.</value>
    public bool IsStrict { get; init; }

    /// <value>What each node reported before this stage changed anything.</value>
    public IReadOnlyDictionary<string, CutOverReport> Before { get; init; } = ImmutableDictionary<string, CutOverReport>.Empty;

    /// <value>For an undo: agents may have joined the cluster, and must leave it first.</value>
    public bool Joined { get; init; }

    /// <value>For an undo: why the take-over failed.</value>
    public string? Failure { get; init; }

    public KeyedMessage? KeyedFailure { get => KeyedText.Of(Failure); init => Failure = KeyedText.Link(Failure, value); }

    internal static CutOverCheckpoint Of(CutOverStage stage, Dictionary<string, CutOverAnswer> answers) => new()
    {
        Stage = stage,
        Before = answers.ToDictionary(a => a.Key, a => a.Value.Report! with { Differences = [], Obstacles = [] }, StringComparer.Ordinal),
    };

    /// <summary>For the nodes of the present topology. One that was added since had nothing.</summary>
    internal Dictionary<string, CutOverAnswer> Answers(IEnumerable<string> nodes) => nodes.ToDictionary(
        node => node, node => new CutOverAnswer(Before.GetValueOrDefault(node) ?? new CutOverReport()), StringComparer.Ordinal);
}

/// <summary>The numbers are stored.</summary>
public enum CutOverStage
{
    /// <summary>Begun by 0.2.0, which stored no checkpoint. Only the nodes show how far it came.</summary>
    Unknown = 0,

    /// <summary>Nothing has been changed.</summary>
    Preflight = 1,

    /// <summary>The preflight has passed, and any of the steps may have run.</summary>
    Changing = 2,

    /// <summary>The take-over has failed and is being handed back.</summary>
    Undoing = 3,
}
