using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Model.Recipes;

/// <summary>examples/postgresql-paf.yaml.</summary>
public sealed class StreamingRecipe : Recipe
{
    private const int TimeoutMs = 60_000;

    private static readonly RecipeField Programs = new("PgBin", "*/bindir") { Default = "/usr/lib/postgresql/15/bin" };
    private static readonly RecipeField Settings = new("PgConfig", "*/pgdata") { Default = "/etc/postgresql/15/main" };
    private static readonly RecipeField Data = new("PgDataDirectory", "*/datadir") { Default = "/var/lib/postgresql/15/main" };

    /// <summary>A crashed primary that restarts in place needs no rebuild.</summary>
    private static readonly Group Copies = new() { Name = "servers", MigrationThreshold = 3, FailureTimeoutMs = 600_000, Resources = [] };

    public override string Key => "Streaming";

    public override RecipeSketch Sketch => new("users", "database", "database");

    public override bool ProtectsData => true;

    protected override IEnumerable<RecipeField> Questions(RecipeAnswers answers) => [RecipeField.Vip, Programs, Settings, Data];

    protected override ClusterTopology AddService(RecipeAnswers answers, ClusterTopology cluster) => cluster with
    {
        Groups = [Copies with { Resources = [Server(answers)] }, Database(answers)],
    };

    private static OcfResource Server(RecipeAnswers answers) => new()
    {
        Name = "db",
        Type = "pgsqlms",
        OnEveryMember = true,
        Promotable = true,
        Coordinated = true,
        CommitAlone = true,
        Parameters = new SortedDictionary<string, string>(StringComparer.Ordinal)
        {
            ["bindir"] = answers.Get(Programs),
            ["pgdata"] = answers.Get(Settings),
            ["datadir"] = answers.Get(Data),
            ["pghost"] = "/var/run/postgresql",
        },
        StartTimeoutMs = TimeoutMs,
        StopTimeoutMs = TimeoutMs,
        MonitorIntervalMs = 4_000,
    };

    private static Group Database(RecipeAnswers answers) => Copies with
    {
        Name = "database",
        Constraints = [new GroupConstraint(ConstraintKind.With, Copies.Name)],
        ClientCheck = DefaultClientChecks.Connect with { Port = 5432 },
        Resources =
        [
            new PrimaryResource
            {
                Name = "db-primary", Of = "db", StartTimeoutMs = TimeoutMs, StopTimeoutMs = TimeoutMs, MonitorIntervalMs = 3_000,
            },
            Vip(answers),
        ],
    };
}
