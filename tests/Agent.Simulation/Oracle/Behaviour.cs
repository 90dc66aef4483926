namespace ClusterPortal.Agent.Simulation.Oracle;

/// <summary>What a cluster manager does with a drawn cluster.</summary>
internal sealed class Behaviour
{
    public const string Primary = "-primary";

    public static readonly string[] Steps = ["cold start", "standby", "online"];

    /// <value>After each step: which resource runs on which node. The primary role of r1 is the resource r1-primary.</value>
    public List<HashSet<(string Resource, string Node)>> Placements { get; } = [];

    /// <value>At the cold start, the second resource begins to start only after the first has started somewhere.</value>
    public HashSet<(string First, string Then)> Order { get; } = [];
}
