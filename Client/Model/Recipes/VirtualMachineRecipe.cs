using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Model.Recipes;

/// <summary>examples/kvm-ocfs2.yaml.</summary>
public sealed class VirtualMachineRecipe : Recipe
{
    private static readonly RecipeField Guest = new("Guest", "/groups/*/name") { Default = "vm1" };
    private static readonly RecipeField Config = new("GuestConfig", "*/config") { Default = "/srv/images/vm1.xml" };
    private static readonly RecipeField Device = new("Ocfs2Device", "*/device") { Default = "LABEL=images" };
    private static readonly RecipeField Mount = new("MountPoint", "*/directory") { Default = "/srv/images" };

    public override string Key => "VirtualMachine";

    public override RecipeSketch Sketch => new("users", "monitor", "hard-drive");

    public override bool ProtectsData => true;

    protected override IEnumerable<RecipeField> Questions(RecipeAnswers answers) => [Guest, Config, Device, Mount];

    protected override ClusterTopology AddService(RecipeAnswers answers, ClusterTopology cluster) =>
        cluster with { Groups = [Storage(answers), Machine(answers)] };

    private static Group Storage(RecipeAnswers answers) => new()
    {
        Name = "storage",
        Resources =
        [
            new SystemdResource { Name = "o2cb", OnEveryMember = true, Unit = "o2cb", StartTimeoutMs = 90_000, StopTimeoutMs = 90_000 },
            // After the loss of a host, OCFS2 waits about a minute for its disk heartbeat before it mounts or unmounts.
            new FilesystemResource
            {
                Name = "images",
                OnEveryMember = true,
                Device = answers.Get(Device),
                Directory = answers.Get(Mount),
                FsType = "ocfs2",
                StartTimeoutMs = 180_000,
                StopTimeoutMs = 180_000,
            },
        ],
    };

    private static Group Machine(RecipeAnswers answers) => new()
    {
        Name = answers.Get(Guest),
        Constraints = [new GroupConstraint(ConstraintKind.With, "storage")],
        MigrationThreshold = 3,
        FailureTimeoutMs = 600_000,
        Resources =
        [
            new VmResource
            {
                Name = answers.Get(Guest),
                Config = answers.Get(Config),
                AllowMigrate = true,
                MigrateTimeoutMs = 240_000,
                StartTimeoutMs = 180_000,
                StopTimeoutMs = 180_000,
                MonitorTimeoutMs = 60_000,
            },
        ],
    };
}
