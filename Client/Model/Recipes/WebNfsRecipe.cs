using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Model.Recipes;

/// <summary>examples/web-nfs.yaml.</summary>
public sealed class WebNfsRecipe : Recipe
{
    public override string Key => "WebNfs";

    public override RecipeSketch Sketch => new("users", "globe", "folder");

    public override bool OffersFencing => true;

    internal static Resource[] WebServer(RecipeAnswers answers) =>
    [
        new FilesystemResource
        {
            Name = "docroot",
            Device = answers.Get(RecipeField.Export),
            Directory = answers.Get(RecipeField.DocumentRoot),
            FsType = "nfs",
            MustAnswer = true,
            Exclusive = false,
            StartTimeoutMs = 60_000,
            StopTimeoutMs = 30_000,
        },
        // Longer than the 90 s after which systemd kills a server that hangs on NFS.
        new SystemdResource { Name = "httpd", Unit = answers.Get(RecipeField.Unit), StartTimeoutMs = 60_000, StopTimeoutMs = 120_000 },
    ];

    protected override IEnumerable<RecipeField> Questions(RecipeAnswers answers) =>
        [RecipeField.Vip, RecipeField.Export, RecipeField.DocumentRoot, RecipeField.Unit];

    protected override ClusterTopology AddService(RecipeAnswers answers, ClusterTopology cluster)
    {
        var web = new Group
        {
            Name = "web",
            // A second web server without the VIP rarely does harm. The checklist says when it would.
            Takeover = cluster.FenceDevices.Count == 0 ? TakeoverPolicy.Timeout : null,
            MigrationThreshold = 3,
            FailureTimeoutMs = 600_000,
            Resources = [Vip(answers), .. WebServer(answers)],
            ClientCheck = PageCheck("/"),
        };
        return cluster with { Groups = [web] };
    }
}
