using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Simulation.Histories;

/// <summary>What a seed is to be run with; what is left open the seed draws.</summary>
public sealed record Plan(ulong Seed)
{
    /// <value>Null: two to sixteen.</value>
    public int? Nodes { get; init; }

    public QuorumPolicy? Policy { get; init; }

    public NoQuorumPolicy? NoQuorum { get; init; }

    /// <value>Every group is a virtual machine that migrates live.</value>
    public bool Guests { get; init; }

    /// <value>The first group is the primary of a DRBD resource with two or three copies, and a client writes to it.</value>
    public bool Drbd { get; init; }

    /// <value>See <see cref="DatabaseDraw"/>.</value>
    public bool Database { get; init; }

    /// <value>Only the end of the seed's run: see <see cref="PauseDraw"/> and <see cref="PortDraw"/>.</value>
    public bool Pauses { get; init; }

    /// <value>Storms begin until then; the last one is told to its end.</value>
    public TimeSpan Length { get; init; } = TimeSpan.FromMinutes(5);

    /// <value>The one command that runs it again.</value>
    public string Command =>
        $"./portal simulate --seed {Seed}{(Nodes is { } nodes ? $" --nodes {nodes}" : "")}{(Policy is { } policy ? $" --policy {policy}" : "")}"
        + (Guests ? " --guests" : "") + (Drbd ? " --drbd" : "") + (Database ? " --database" : "") + (Pauses ? " --pauses" : "")
        + $"{(NoQuorum is { } then ? $" --without-quorum {then}" : "")}{(Length == TimeSpan.FromMinutes(5) ? "" : $" --minutes {Length.TotalMinutes:0}")}";
}

public enum Verdict
{
    Held,

    /// <summary>An invariant broke: two owners, a gate open beyond the lease, a view twice.</summary>
    Unsafe,

    /// <summary>Nothing unsafe, but a stable cluster did not come to rest where it should.</summary>
    Unsettled,

    /// <summary>The code itself failed.</summary>
    Crashed,
}

/// <summary>What came of a seed.</summary>
/// <param name="Moves">Addresses that began to answer on another machine than before.</param>
/// <param name="Failure">Null: every invariant held.</param>
public sealed record Outcome(Plan Plan, ulong Hash, TimeSpan Simulated, long Events, long Openings, long Moves, Verdict Verdict, string? Failure)
{
    /// <value>The violation with which a second quorum ended the run.</value>
    public string? Excused { get; init; }

    public int LiveMigrations { get; init; }

    public int PromotionsAlone { get; init; }

    public int LossesAccepted { get; init; }

    /// <value>How often each applied, by its name.</value>
    public IReadOnlyDictionary<string, long> Exemptions { get; init; } = new Dictionary<string, long>(StringComparer.Ordinal);

    /// <value>How often each thing happened, by its sentence.</value>
    public IReadOnlyDictionary<string, int> Faults { get; init; } = new Dictionary<string, int>(StringComparer.Ordinal);
}
