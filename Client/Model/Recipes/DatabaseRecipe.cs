using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Model.Recipes;

/// <summary>examples/drbd-postgresql.yaml.</summary>
public sealed class DatabaseRecipe : Recipe
{
    private static readonly RecipeField Drbd = new("DrbdResource", "*/drbd_resource") { Default = "data" };
    private static readonly RecipeField Device = new("DrbdDevice", "*/device") { Default = "/dev/drbd0" };
    private static readonly RecipeField FsType = new("FsType", "*/fsType") { Default = "ext4" };
    private static readonly RecipeField Mount = new("MountPoint", "*/directory") { Default = "/srv/data" };
    private static readonly RecipeField Data = new("PgData", "*/pgdata") { Default = "/srv/data/pg" };
    private static readonly RecipeField Control = new("PgCtl", "*/pgctl") { Default = "/usr/lib/postgresql/15/bin/pg_ctl" };

    public override string Key => "Database";

    public override RecipeSketch Sketch => new("users", "database", "hard-drive", "hard-drive");

    public override bool ProtectsData => true;

    public override int MaxHosts => 2;

    protected override IEnumerable<RecipeField> Questions(RecipeAnswers answers) =>
        [RecipeField.Vip, Drbd, Device, FsType, Mount, Data, Control];

    protected override ClusterTopology AddService(RecipeAnswers answers, ClusterTopology cluster) =>
        cluster with { Groups = [new Group { Name = "disks", Resources = [Disk(answers)] }, Database(answers)] };

    private static OcfResource Disk(RecipeAnswers answers) => new()
    {
        Name = "disk",
        Provider = "linbit",
        Type = "drbd",
        OnEveryMember = true,
        Promotable = true,
        Parameters = new SortedDictionary<string, string>(StringComparer.Ordinal) { ["drbd_resource"] = answers.Get(Drbd) },
        StartTimeoutMs = 240_000,
        StopTimeoutMs = 100_000,
        MonitorTimeoutMs = 60_000,
        MonitorIntervalMs = 5_000,
    };

    private static Group Database(RecipeAnswers answers) => new()
    {
        Name = "database",
        Constraints = [new GroupConstraint(ConstraintKind.With, "disks")],
        ClientCheck = DefaultClientChecks.Connect with { Port = 5432 },
        Resources =
        [
            new PrimaryResource { Name = "disk-primary", Of = "disk", StartTimeoutMs = 90_000, StopTimeoutMs = 90_000 },
            new FilesystemResource
            {
                Name = "data",
                Device = answers.Get(Device),
                Directory = answers.Get(Mount),
                FsType = answers.Get(FsType),
                StopTimeoutMs = 60_000,
            },
            new OcfResource
            {
                Name = "postgresql",
                Type = "pgsql",
                Parameters = new SortedDictionary<string, string>(StringComparer.Ordinal)
                {
                    ["pgctl"] = answers.Get(Control),
                    ["pgdata"] = answers.Get(Data),
                    ["socketdir"] = "/var/run/postgresql",
                },
                StartTimeoutMs = 120_000,
                StopTimeoutMs = 120_000,
                MonitorTimeoutMs = 60_000,
            },
            Vip(answers),
        ],
    };
}
