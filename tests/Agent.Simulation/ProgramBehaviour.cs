namespace ClusterPortal.Agent.Simulation;

/// <summary>What a program does with one declaration, on any machine.</summary>
/// <param name="Start">How much longer than usual its start takes, whether it then succeeds or fails.</param>
public sealed record ProgramBehaviour(TimeSpan Start, TimeSpan Stop)
{
    public string? StartError { get; init; }

    /// <value>Its start succeeds, but it does not run.</value>
    public bool NeverRuns { get; init; }

    /// <value>It ends by itself so long after each start, and its next monitor finds that.</value>
    public TimeSpan? DiesAfter { get; init; }
}
