using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Simulation.Databases;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Simulation;

/// <summary>The promotable copies on this machine, and how good their data is.</summary>
public sealed partial class Machine
{
    /// <summary>What DRBD's agent gives an up-to-date disk.</summary>
    private const int BestScore = 10_000;

    private readonly Dictionary<string, int?> _scores = new(StringComparer.Ordinal);

    private IEnumerable<Resource> Promotables =>
        Topology.Groups.SelectMany(group => group.Resources).Where(resource => resource is OcfResource { Promotable: true });

    /// <value>Its agent skips the data of replica records, as that of 0.3.0 does.</value>
    public bool SkipsReplicaData { get; set; }

    public IReadOnlyList<ConditionReport> PromotionReports => [.. PromotionScores.Of(Topology.Groups, Rate), .. Copy?.Obstacles ?? []];

    /// <value>Of the current agent process, in a cluster with a simulated database.</value>
    internal SimulatedCopy? Copy { get; private set; }

    public bool Runs(string clone) => Promotables.Any(resource => resource.Name == clone && Kernel.Services.Contains(resource.Identity));

    /// <param name="score">What the copy reports while it runs; null: nothing.</param>
    public void SetScore(string clone, int? score)
    {
        _scores[clone] = score;
        TellConditions();
    }

    private CopyRating Rate(string clone) => cluster.Drbd is { } drbd
        ? CopyRating.Of(drbd.ScoreOf(this), name, Agent?.Replica, drbd.DiskOf(this))
        : Copy?.Rating ?? new CopyRating(ScoreOf(clone), []);

    private SimulatedCopy? NewCopy() => cluster.Database is null ? null : new(cluster, this);

    private int? ScoreOf(string clone) => Runs(clone) ? _scores.GetValueOrDefault(clone, BestScore) : null;
}
